package loadcommand

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/bench/system/space"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen"
)

// cache is a server of 40 MiB that evicts a key for each operation.
type cache struct {
	evicted    atomic.Int64
	clientsMax int64
	pools      []int // the size to which each opened pool may grow
}

func (c *cache) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	c.evicted.Add(1)
	go done(op)
}

func (c *cache) inspect(context.Context, Reach) ([]space.Server, func() error, error) {
	read := func(context.Context) (space.Reading, error) {
		return space.Reading{Limit: 40 << 20, ClientsMax: c.clientsMax, Evicted: c.evicted.Load()}, nil
	}
	return []space.Server{{Address: "a:1", Read: read, InMemory: true}}, c.Close, nil
}

func (*cache) WaitReady(context.Context) error { return nil }
func (*cache) Close() error                    { return nil }
func (*cache) Leader() string                  { return "" }
func (*cache) Settings() any                   { return nil }

// read runs a short read-only load with the given further flags, and returns its output.
func (c *cache) read(t *testing.T, flags string) (string, error) {
	cmd := New(Destination{
		AddressFlag: "targets",
		Check:       func(Reach, loadgen.Options) error { return nil },
		Inspect:     c.inspect,
		Open: func(reach Reach) (Target, error) {
			c.pools = append(c.pools, reach.Pool.Largest())
			return c, nil
		},
	})

	var out strings.Builder
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(strings.Fields("--targets 127.0.0.1:1 -w 0s -d 50ms -r max --read-share 1 --preload=false " + flags))
	err := cmd.ExecuteContext(t.Context())
	return out.String(), err
}

func TestLargePoolIsOpenedOnlyIfItFits(t *testing.T) {
	var c cache
	if _, err := c.read(t, "--conns 1000"); !errors.Is(err, space.ErrLimit) || slices.Contains(c.pools, 1000) {
		t.Errorf("got error %v and pools of %v connections, want a refusal before the pool opens", err, c.pools)
	}

	if _, err := c.read(t, "--conns 10"); !slices.Contains(c.pools, 10) {
		t.Errorf("got error %v and pools of %v connections, want one of 10", err, c.pools)
	}
}

func TestAutomaticPoolLeavesHalfOfTheConnections(t *testing.T) {
	c := cache{clientsMax: 40}
	if _, err := c.read(t, "-c 1"); !slices.Equal(c.pools, []int{20}) {
		t.Errorf("got error %v and pools of %v connections, want one of 20", err, c.pools)
	}
}

func TestEvictionAfterTheLastReadingMakesTheLoadInvalid(t *testing.T) {
	out, err := new(cache).read(t, "-c 1")
	if c := exit.Of(err); c != exit.Invalid || !strings.Contains(out, "evicted") {
		t.Errorf("got exit code %d and error %v, want an invalid result that names the evictions:\n%s", c, err, out)
	}
}
