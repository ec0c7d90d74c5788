package failover

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/internal/harness/system"
	"github.com/raftmark/raftmark/loadgen"
)

// routedCluster is a fake three-node cluster that runs in the virtual time of testing/synctest. All nodes serve reads.
type routedCluster struct {
	*Target

	mu     sync.Mutex
	leader uint64
	write  map[int]func(context.Context) error // write handler per node; nodes without one acknowledge writes
	acked  map[int]int                         // number of acknowledged writes per node
}

func (c *routedCluster) observeNodes(context.Context) (seen []system.Seen) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, node := range system.Numbered(3) {
		seen = append(seen, system.Seen{Node: node, Leads: node == c.leader})
	}
	return seen
}

func (c *routedCluster) set(leader uint64, write map[int]func(context.Context) error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leader, c.write = leader, write
}

type routedConn struct {
	*routedCluster
	node int
}

func (routedConn) Close() error { return nil }

func (c routedConn) Do(ctx context.Context, op *loadgen.Op) error {
	if !op.Kind.Writes() {
		return nil
	}
	c.mu.Lock()
	write := c.write[c.node]
	if write == nil {
		c.acked[c.node]++
		write = serves
	}
	c.mu.Unlock()
	return write(ctx)
}

// startRouted starts a cluster with node 3 as the leader, and routes writes with the given routing mode.
func startRouted(t *testing.T, routing string) *routedCluster {
	c := &routedCluster{leader: 3, acked: map[int]int{}}
	nodes := []product.Node{{ID: 1}, {ID: 2}, {ID: 3}}
	c.Target = New(nodes, func(_ context.Context, n product.Node) (product.Conn, error) {
		return routedConn{c, n.ID}, nil
	}, loadgen.NewClock())
	t.Cleanup(func() { _ = c.Close() })
	if err := errors.Join(c.WaitReady(t.Context()), Route(t.Context(), c.Target, routing, c.observeNodes)); err != nil {
		t.Fatal(err)
	}
	c.load()
	return c
}

// load submits 60 writes and 60 reads in 1.2 s, and returns the number of writes that each node acknowledged.
func (c *routedCluster) load() map[int]int {
	c.mu.Lock()
	clear(c.acked)
	c.mu.Unlock()
	for seq := range uint64(60) {
		for _, kind := range []loadgen.OpKind{loadgen.Set, loadgen.Get} {
			c.Submit(&loadgen.Op{Seq: seq, Kind: kind, Deadline: c.clock.Now() + time.Minute}, func(*loadgen.Op) {})
			<-time.After(10 * time.Millisecond)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.acked)
}

func TestRoutingFollowsTheLeader(t *testing.T) {
	for routing, want := range map[string][2]map[int]int{
		product.RouteLeader:   {{3: 60}, {1: 60}},
		product.RouteFollower: {{1: 30, 2: 30}, {2: 30, 3: 30}},
		product.RouteAll:      {{1: 20, 2: 20, 3: 20}, {1: 20, 2: 20, 3: 20}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := startRouted(t, routing)
			check := func(when string, want map[int]int) {
				if got := c.load(); !maps.Equal(got, want) {
					t.Errorf("routing %s, %s: got writes per node %v, want %v", routing, when, got, want)
				}
			}
			check("before the election", want[0])
			c.set(3, map[int]func(context.Context) error{1: hangs, 2: hangs, 3: hangs})
			c.load() // these writes stay pending
			c.set(1, nil)
			c.load()
			check("after an election", want[1])
			c.RouteFinalReads(true)
			check("after RouteFinalReads", map[int]int{1: 60})
		})
	}
}

func TestWritesFailOverFromReadOnlyLeader(t *testing.T) {
	fails := func(context.Context) error { return errors.New("no quorum") }
	for name, write := range map[string]func(context.Context) error{"hangs": hangs, "refuses": refuses, "fails": fails} {
		for _, routing := range []string{product.RouteLeader, product.RouteAny} {
			synctest.Test(t, func(t *testing.T) {
				c := startRouted(t, routing)
				c.set(3, map[int]func(context.Context) error{1: refuses, 2: refuses})
				c.load()
				c.set(3, map[int]func(context.Context) error{1: refuses, 3: write}) // node 3 still claims to be the leader
				c.load()
				if got := c.load(); got[2] < 58 {
					t.Errorf("routing %s, the old leader %s: got writes per node %v, want at least 58 on node 2", routing, name, got)
				}
			})
		}
	}
}

// RouteFinalReads routes all requests to the leader, for the reads that verify the data at the end of a run.
func TestRouteFinalReadsRetriesOnlyAtLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRouted(t, product.RouteAll)
		c.RouteFinalReads(true)
		c.set(3, map[int]func(context.Context) error{3: refuses})
		if got := c.load(); len(got) != 0 {
			t.Errorf("got acknowledged writes per node %v while the leader refuses writes, want none", got)
		}
	})
}

func TestRoutingToAllSkipsANodeThatDoesNotServe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := []system.Seen{{Node: 1}, {Node: 3, Leads: true}}
		c := startRouted(t, product.RouteAll)
		if got := c.routesOf(product.RouteAll, 3, seen).chosen; !slices.Equal(got, []int{0, 2}) {
			t.Errorf("got the node indexes %v, want 0 and 2", got)
		}
	})
}
