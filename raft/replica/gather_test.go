package replica

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// gatherer is the loop of a single node, which the test steps manually. Each yield takes a configurable time.
type gatherer struct {
	loop
	yieldTime time.Duration
	yields    int
}

func newGatherer(t *testing.T) *gatherer {
	t.Helper()
	core, err := raft.New(raft.Config{ID: 1, Voters: []raft.NodeID{1}}, raft.Boot{})
	if err != nil {
		t.Fatal(err)
	}
	g := &gatherer{loop: loop{Replica: &Replica{started: time.Now(), inbox: newInbox(1000, 1<<20)}, core: core}}
	g.gathering.yield = func() { g.yields++; time.Sleep(g.yieldTime) }
	return g
}

func (g *gatherer) lead(t *testing.T) *gatherer {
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

// iterate queues one proposal and the work from add, lets the loop gather and take them, and reports whether it
// yielded.
func (g *gatherer) iterate(t *testing.T, add func(*work)) bool {
	t.Helper()
	before := g.yields
	if _, err := g.inbox.propose([]*Proposal{{}}); err != nil {
		t.Fatal(err)
	}
	if add != nil {
		g.inbox.post(add)
	}
	g.gather()
	g.inbox.take(&g.work)
	return g.yields > before
}

func TestLeaderYieldsOnlyBeforeRequests(t *testing.T) {
	g := newGatherer(t)
	if g.iterate(t, nil) {
		t.Error("a follower yielded, although it only refuses proposals")
	}
	g.lead(t)
	message := func(w *work) { w.messages = append(w.messages, raft.Message{Kind: raft.MsgHeartbeat}) }
	if !g.iterate(t, nil) || !g.iterate(t, message) {
		t.Error("no yield before a proposal")
	}
	before := g.yields
	g.inbox.post(message)
	if g.gather(); g.yields > before {
		t.Error("yielded with only a message queued")
	}
	g.inbox.read(&Read{})
	if g.gather(); g.yields == before {
		t.Error("no yield before a read")
	}
}

// If other goroutines are CPU-bound, a yield lasts for their time slices, so the loop must almost stop yielding.
func TestLoopBacksOffAfterLongYields(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGatherer(t).lead(t)
		g.yieldTime = 20 * time.Millisecond
		if !g.iterate(t, nil) || g.iterate(t, nil) {
			t.Error("want one yield, and none right after a long one")
		}
		time.Sleep(gatherPauseMin)
		if !g.iterate(t, nil) {
			t.Errorf("no yield %v after a long one", gatherPauseMin)
		}
		for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(time.Millisecond) {
			g.iterate(t, nil)
		}
		if limit := 2 + 5 + int(time.Minute/gatherPauseMax); g.yields > limit {
			t.Errorf("%d yields of %v in a minute, want at most %d", g.yields, g.yieldTime, limit)
		}
	})
}

// If only one yield in 500 is long, the loop must keep gathering.
func TestRareLongYieldsCostLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGatherer(t).lead(t)
		const turns = 20000
		for i := range turns {
			if g.yieldTime = 100 * time.Microsecond; i%500 == 0 {
				g.yieldTime = gatherLong + 1
			}
			g.iterate(t, nil)
			time.Sleep(time.Millisecond)
		}
		if g.yields < turns*8/10 {
			t.Errorf("%d yields in %d iterations, want at least 80%%", g.yields, turns)
		}
	})
}
