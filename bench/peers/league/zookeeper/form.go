package zookeeper

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// The warm-up load, which triggers JIT compilation of the write path: writes per server, and concurrent writers.
const (
	warmWrites  = 4000
	warmWriters = 32
)

// Form prepares a new ensemble to behave like a long-running one: it warms up the JVMs and syncs the initial snapshots
// to disk. ZooKeeper does not sync those snapshots itself, but cannot restart without one.
func (c *cluster) Form(ctx context.Context) error {
	errs := make([]error, len(c.place.Nodes))
	var all sync.WaitGroup
	for i, n := range c.place.Nodes {
		all.Go(func() { errs[i] = errors.Join(c.warm(ctx, n), syncFiles(n.Path("data", "version-2"))) })
	}
	all.Wait()
	return errors.Join(errs...)
}

func (c *cluster) warm(ctx context.Context, n product.Node) error {
	var conn product.Conn
	if err := product.Until(ctx, func() (err error) {
		conn, err = c.Dial(ctx, n)
		return err
	}); err != nil {
		return err
	}
	var writers sync.WaitGroup
	for range warmWriters {
		writers.Go(func() {
			for range warmWrites / warmWriters {
				op := &loadgen.Op{Kind: loadgen.Set, Key: []byte("raftmark:warm"), Value: make([]byte, 128)}
				if conn.Do(ctx, op) != nil {
					return // not fatal: an incomplete warm-up shows in the steady-state results
				}
			}
		})
	}
	writers.Wait()
	return conn.Close()
}

func syncFiles(dir string) error {
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	for _, name := range files {
		file, openErr := os.Open(name)
		if openErr != nil {
			return openErr
		}
		err = errors.Join(err, file.Sync(), file.Close())
	}
	return err
}
