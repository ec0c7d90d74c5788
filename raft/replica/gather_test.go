package replica

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// yieldingLoop is the event loop of a single node, which the test steps manually. Before draining the inbox, a leader
// yields the CPU so that more requests can join the batch (see loop.gather). In these tests, each yield takes
// yieldTime.
type yieldingLoop struct {
	loop
	yieldTime time.Duration
	yields    int
}

func newYieldingLoop(t *testing.T) *yieldingLoop {
	t.Helper()
	core, err := raft.New(raft.Config{ID: 1, Voters: []raft.NodeID{1}}, raft.Boot{})
	if err != nil {
		t.Fatal(err)
	}
	g := &yieldingLoop{Replica: &Replica{started: time.Now(), inbox: newInbox(1000, 1<<20)}, core: core}
	g.gathering.yield = func() { g.yields++; time.Sleep(g.yieldTime) }
	return g
}

// becomeLeader ticks the Raft core until the node is the leader, and returns g.
func (g *yieldingLoop) becomeLeader(t *testing.T) *yieldingLoop {
	t.Helper()
	for range 1000 {
		if g.core.Role() == raft.Leader {
			return g
		}
		g.core.Tick()
		for g.core.Ready(&g.ready) {
			if g.ready.Write != 0 {
				g.core.Synced(g.ready.Write)
			}
		}
	}
	t.Fatal("a single server did not become leader")
	return nil
}

// iterate queues one proposal, and calls addWork (if not nil) to queue more work. It then runs one iteration of the
// loop, and reports whether the loop yielded.
func (g *yieldingLoop) iterate(t *testing.T, addWork func(*work)) bool {
	t.Helper()
	yieldsBefore := g.yields
	if _, err := g.inbox.propose([]*Proposal{{}}); err != nil {
		t.Fatal(err)
	}
	if addWork != nil {
		g.inbox.post(addWork)
	}
	g.gather()
	g.inbox.take(&g.work)
	return g.yields > yieldsBefore
}

func TestLeaderYieldsOnlyIfRequestsAreQueued(t *testing.T) {
	g := newYieldingLoop(t)
	if g.iterate(t, nil) {
		t.Error("the node yielded as a follower, want no yield because followers reject proposals")
	}

	g.becomeLeader(t)
	addHeartbeat := func(w *work) { w.messages = append(w.messages, raft.Message{Kind: raft.MsgHeartbeat}) }
	if !g.iterate(t, nil) || !g.iterate(t, addHeartbeat) {
		t.Error("the leader did not yield with a proposal queued")
	}

	yieldsBefore := g.yields
	g.inbox.post(addHeartbeat)
	g.gather()
	if g.yields > yieldsBefore {
		t.Error("the leader yielded with only a message queued")
	}

	g.inbox.read(&Read{})
	g.gather()
	if g.yields == yieldsBefore {
		t.Error("the leader did not yield with a read queued")
	}
}

// If other goroutines are CPU-bound, a yield lasts until their time slices end. The loop must then yield only rarely.
func TestLoopYieldsLessOftenAfterLongYields(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newYieldingLoop(t).becomeLeader(t)
		g.yieldTime = 20 * time.Millisecond
		if !g.iterate(t, nil) || g.iterate(t, nil) {
			t.Error("want a yield in the first iteration, and no yield in the iteration that follows a long yield")
		}
		time.Sleep(gatherPauseMin)
		if !g.iterate(t, nil) {
			t.Errorf("the loop did not yield again %v after a long yield", gatherPauseMin)
		}
		for start := time.Now(); time.Since(start) < time.Minute; time.Sleep(time.Millisecond) {
			g.iterate(t, nil)
		}
		if limit := 2 + 5 + int(time.Minute/gatherPauseMax); g.yields > limit {
			t.Errorf("got %d yields (%v each) in a minute, want at most %d", g.yields, g.yieldTime, limit)
		}
	})
}

// If only one yield in 500 is long, the loop must keep yielding in most iterations.
func TestLoopKeepsYieldingIfLongYieldsAreRare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newYieldingLoop(t).becomeLeader(t)
		const iterations = 20000
		for i := range iterations {
			g.yieldTime = 100 * time.Microsecond
			if i%500 == 0 {
				g.yieldTime = gatherLong + 1
			}
			g.iterate(t, nil)
			time.Sleep(time.Millisecond)
		}
		if g.yields < iterations*8/10 {
			t.Errorf("got %d yields in %d iterations, want a yield in at least 80%% of the iterations", g.yields, iterations)
		}
	})
}

// Many proposers make a yield long, and that is when yielding saves the most.
func TestArrivalsExtendTheYield(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		arrivals []int // in each yield, of which only the last takes time
		took     time.Duration
		pauses   bool
	}{
		{[]int{1}, 10 * ms, true},
		{[]int{1000}, 10 * ms, false},
		{[]int{1000, 0}, 10 * ms, false},
		{[]int{1000, 0, 0}, 10 * ms, true},
		{[]int{1000}, 20 * ms, true},
		{[]int{60000}, 30 * ms, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newYieldingLoop(t).becomeLeader(t)
			g.pending = make([]*Proposal, 5000) // neither these nor the queued reads count
			for i, n := range c.arrivals {
				g.gathering.yield = func() {
					g.inbox.post(func(w *work) { w.reads = append(w.reads, make([]*Read, n)...) })
					if i == len(c.arrivals)-1 {
						time.Sleep(c.took)
					}
				}
				g.iterate(t, func(w *work) { w.reads = make([]*Read, 5000) })
			}
			if pauses := g.gathering.pausedUntil > 0; pauses != c.pauses {
				t.Errorf("a yield of %v with arrivals %v: got a pause %t, want %t", c.took, c.arrivals, pauses, c.pauses)
			}
		})
	}
}
