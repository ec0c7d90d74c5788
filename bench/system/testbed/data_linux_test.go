package testbed

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/system/failover"
	"github.com/raftmark/raftmark/bench/system/product"
)

// fileHolder is a cluster whose node keeps a file open for writing, and then creates the file "ready".
type fileHolder struct {
	product.Cluster
	path string
}

func (h fileHolder) Commands(n product.Node) ([]product.Command, error) {
	const script = `exec 3>>"$1"; : >"$2/ready"; exec sleep 600`
	return []product.Command{{Program: "sh", Args: []string{"-c", script, "sh", h.path, n.Dir}}}, nil
}

func (fileHolder) State(_ context.Context, n product.Node) (product.State, error) {
	_, err := os.Stat(filepath.Join(n.Dir, "ready"))
	return product.State{Leads: true}, err
}

func (fileHolder) Form(context.Context) error { return nil }
func (fileHolder) Close() error               { return nil }

func TestDataThatMissesTheDiskIsFound(t *testing.T) {
	if hostinfo.PlaceOf("/dev/shm").Unstable == "" {
		t.Skip("/dev/shm is not in memory")
	}

	for name, c := range map[string]struct {
		inMemory                      string // the content of the open file on tmpfs
		durable, writesDisk, volatile bool
	}{
		"data in memory":                  {inMemory: failover.ProbeValue, volatile: true},
		"only the write-ahead log":        {inMemory: failover.ProbeValue, durable: true, writesDisk: true, volatile: true},
		"encrypted data":                  {inMemory: "c2VjcmV0", durable: true, volatile: true},
		"log file":                        {inMemory: "PUT raftmark:probe", durable: true, writesDisk: true},
		"log file of an in-memory system": {inMemory: "PUT raftmark:probe"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			memory, err := os.MkdirTemp("/dev/shm", "raftmark-test-")
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = os.RemoveAll(memory) }()

			holder := fileHolder{path: filepath.Join(memory, "file")}
			cluster, err := Start(t.Context(), Options{Dir: t.TempDir(), Product: product.Product{
				Nodes:   1,
				Ports:   1,
				Durable: c.durable,
				Version: func(context.Context) (string, error) { return "1.0", nil },
				New:     func(product.Place) (product.Cluster, error) { return holder, nil },
			}})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = cluster.Close() }()

			write := func(context.Context) error {
				if c.writesDisk {
					if err := os.WriteFile(filepath.Join(cluster.nodes[0].at.Dir, "db"), []byte("x"), 0o600); err != nil {
						return err
					}
				}
				return os.WriteFile(holder.path, []byte(c.inMemory), 0o600)
			}
			if err := write(t.Context()); err != nil {
				t.Fatal(err)
			}

			err = cluster.CheckData(t.Context(), write)
			if _, volatile := errors.AsType[*VolatileError](err); volatile != c.volatile || (err != nil && !volatile) {
				t.Errorf("got %v, want volatile = %t", err, c.volatile)
			}
		})
	}
}
