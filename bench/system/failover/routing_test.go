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

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// routedCluster is a fake three-node cluster that runs in the virtual time of testing/synctest. All nodes serve reads.
type routedCluster struct {
	*Target

	mu            sync.Mutex
	leader        uint64
	writeHandlers map[int]func(context.Context) error // write handler per node; nodes without one acknowledge writes
	ackedWrites   map[int]int                         // number of acknowledged writes per node
}

func (c *routedCluster) observeNodes(context.Context) (nodeStates []system.Seen) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, node := range system.Numbered(3) {
		nodeStates = append(nodeStates, system.Seen{Node: node, Leads: node == c.leader})
	}
	return nodeStates
}

func (c *routedCluster) setLeaderAndHandlers(leader uint64, writeHandlers map[int]func(context.Context) error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leader = leader
	c.writeHandlers = writeHandlers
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
	handler := c.writeHandlers[c.node]
	if handler == nil {
		handler = serveRequest
		if string(op.Key) != leader.ProbeKey {
			c.ackedWrites[c.node]++
		}
	}
	c.mu.Unlock()
	return handler(ctx)
}

// startRoutedCluster starts a cluster with node 3 as the leader, and routes writes with the given routing mode.
func startRoutedCluster(t *testing.T, routing string) *routedCluster {
	c := &routedCluster{leader: 3, ackedWrites: map[int]int{}}
	nodes := []product.Node{{ID: 1}, {ID: 2}, {ID: 3}}
	c.Target = New(nodes, func(_ context.Context, n product.Node) (product.Conn, error) {
		return routedConn{c, n.ID}, nil
	}, loadgen.NewClock())
	t.Cleanup(func() { _ = c.Close() })
	if err := errors.Join(c.WaitReady(t.Context()), Route(t.Context(), c.Target, routing, c.observeNodes)); err != nil {
		t.Fatal(err)
	}
	c.runLoad()
	return c
}

// runLoad submits 60 writes and 60 reads in 1.2 s, and returns the number of writes that each node acknowledged.
func (c *routedCluster) runLoad() map[int]int {
	c.mu.Lock()
	clear(c.ackedWrites)
	c.mu.Unlock()
	for seq := range uint64(60) {
		for _, kind := range []loadgen.OpKind{loadgen.Set, loadgen.Get} {
			c.Submit(&loadgen.Op{Seq: seq, Kind: kind, Deadline: c.clock.Now() + time.Minute}, func(*loadgen.Op) {})
			<-time.After(10 * time.Millisecond)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.ackedWrites)
}

func TestRoutingFollowsTheLeader(t *testing.T) {
	for routing, want := range map[string][2]map[int]int{
		product.RouteLeader:   {{3: 60}, {1: 60}},
		product.RouteFollower: {{1: 30, 2: 30}, {2: 30, 3: 30}},
		product.RouteAll:      {{1: 20, 2: 20, 3: 20}, {1: 20, 2: 20, 3: 20}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := startRoutedCluster(t, routing)
			check := func(when string, want map[int]int) {
				if got := c.runLoad(); !maps.Equal(got, want) {
					t.Errorf("routing %s, %s: got writes per node %v, want %v", routing, when, got, want)
				}
			}
			check("before the election", want[0])
			c.setLeaderAndHandlers(3, map[int]func(context.Context) error{
				1: hangUntilCanceled,
				2: hangUntilCanceled,
				3: hangUntilCanceled,
			})
			c.runLoad() // these writes stay pending
			c.setLeaderAndHandlers(1, nil)
			c.runLoad()
			check("after the election", want[1])
			c.RouteFinalReads(true)
			check("after RouteFinalReads", map[int]int{1: 60})
		})
	}
}

type wrappedClient struct{ system.Client }

func (w wrappedClient) Unwrap() system.Client { return w.Client }

// The guard of a running cluster's space wraps its client.
func TestRoutingReachesAWrappedTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteAny)
		if err := Route(t.Context(), wrappedClient{c.Target}, product.RouteFollower, c.observeNodes); err != nil {
			t.Fatal(err)
		}
		if got := c.runLoad(); got[1] != 30 || got[2] != 30 {
			t.Errorf("got writes per node %v, want 30 at each follower", got)
		}
	})
}

func TestWritesFailOverFromReadOnlyLeader(t *testing.T) {
	failRequest := func(context.Context) error { return errors.New("no quorum") }
	for name, oldLeaderHandler := range map[string]func(context.Context) error{
		"hangs":   hangUntilCanceled,
		"refuses": refuseRequest,
		"fails":   failRequest,
	} {
		for _, routing := range []string{product.RouteLeader, product.RouteAny} {
			synctest.Test(t, func(t *testing.T) {
				c := startRoutedCluster(t, routing)
				c.setLeaderAndHandlers(3, map[int]func(context.Context) error{1: refuseRequest, 2: refuseRequest})
				c.runLoad()
				c.setLeaderAndHandlers(3, map[int]func(context.Context) error{
					1: refuseRequest,
					3: oldLeaderHandler,
				}) // node 3 still claims to be the leader
				c.runLoad()
				if got := c.runLoad(); got[2] < 58 {
					t.Errorf("routing %s, write on the old leader %s: got writes per node %v, want at least 58 on node 2", routing,
						name, got)
				}
			})
		}
	}
}

// RouteFinalReads routes all requests to the leader, for the reads that verify the data at the end of a run.
func TestRouteFinalReadsRetriesOnlyAtLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteAll)
		c.RouteFinalReads(true)
		c.setLeaderAndHandlers(3, map[int]func(context.Context) error{3: refuseRequest})
		if got := c.runLoad(); len(got) != 0 {
			t.Errorf("got acknowledged writes per node %v while the leader refuses writes, want none", got)
		}
	})
}

func TestRoutingToAllNodesSkipsUnavailableNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodeStates := []system.Seen{{Node: 1}, {Node: 3, Leads: true}}
		c := startRoutedCluster(t, product.RouteAll)
		if got := c.routesOf(product.RouteAll, nodeStates).chosen; !slices.Equal(got, []int{0, 2}) {
			t.Errorf("got the node indexes %v, want 0 and 2", got)
		}
	})
}

func TestPreferLeaderKeepsTheIncumbentAndFollowsAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteAny)
		var claims sync.Map // the IDs of the nodes that report that they lead
		claims.Store(2, true)
		err := c.PreferLeader(t.Context(), func(_ context.Context, n product.Node) (product.State, error) {
			_, leads := claims.Load(n.ID)
			return product.State{Leads: leads, Follows: !leads}, nil
		})
		if err != nil {
			t.Fatal(err)
		}

		check := func(when string, leader int) {
			c.runLoad() // the roles are queried again meanwhile
			if got := c.runLoad(); got[leader] != 60 || !c.KnowsLeader() {
				t.Errorf("%s: got writes per node %v, want all at node %d", when, got, leader)
			}
		}

		check("at the start", 2)
		claims.Store(3, true)
		check("with a second claim", 2)
		claims.Delete(2)
		check("after the election", 3)

		claims.Clear()
		if got := c.runLoad(); got[3] != 60 || c.KnowsLeader() {
			t.Errorf("without a leader: got writes per node %v and KnowsLeader %v, want all at node 3 and false", got,
				c.KnowsLeader())
		}
	})
}

func TestPreferLeaderReturnsTheErrorOfAFailedQuery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteAny)
		want := errors.New("no monitor port")
		err := c.PreferLeader(t.Context(), func(context.Context, product.Node) (product.State, error) {
			return product.State{}, want
		})
		if !errors.Is(err, want) || c.KnowsLeader() {
			t.Errorf("got error %v and KnowsLeader %v, want %v and false", err, c.KnowsLeader(), want)
		}
	})
}

func TestPreferLeaderRepeatsAQueryThatTimedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startRoutedCluster(t, product.RouteAny)
		pauseEnd := time.Now().Add(lookEvery / 2)

		err := c.PreferLeader(t.Context(), func(ctx context.Context, n product.Node) (product.State, error) {
			if time.Now().Before(pauseEnd) {
				<-ctx.Done()
				return product.State{}, ctx.Err()
			}
			return product.State{Leads: n.ID == 2}, nil
		})

		if err != nil || !c.KnowsLeader() {
			t.Errorf("got error %v and KnowsLeader %v, want nil and true", err, c.KnowsLeader())
		}
	})
}
