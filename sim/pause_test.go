package sim

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/race"
)

// startSteady starts the servers of a plan without random faults, and a load.
func startSteady(p *plan) *world {
	w := newWorld(Options{Seed: p.core.Seed}.WithDefaults(), p)
	for _, n := range w.nodes {
		w.start(n)
	}
	w.nextArrival()
	return w
}

// A write reaches the paused leader before any message of its successor does. The checker reports it if the write is
// appended (I23).
func TestResumedLeaderRefusesWrites(t *testing.T) {
	race.SkipSequential(t)
	for name, c := range map[string]struct {
		classes Class
		pause   time.Duration
	}{
		"election timeout": {0, 2 * time.Second},
		"adaptive timeout": {Silence, 150 * time.Millisecond},
	} {
		p := scriptedPlan(1)
		p.classes = c.classes
		p.core.ElectionTicksMin, p.core.ElectionTicksMax, p.core.HeartbeatTicks = 30, 60, 1
		w := startSteady(p)
		w.runUntil(12 * time.Second) // the adaptive timeout needs a history

		old := w.leader()
		w.pause(old, c.pause)
		w.blockBoth([]*node{old}, w.nodes, c.pause+20*time.Millisecond)
		write := &op{id: -1, kind: opOpen, call: w.now}
		w.toServer(old, func() { w.serve(old, write, 0) })
		w.runUntil(w.now + c.pause + time.Second)

		if w.Check.Violation != nil || w.cov.ReplacedWhilePaused != 1 {
			t.Errorf("%s: got the violation %v and %d replaced leaders, want none and 1", name, w.Check.Violation,
				w.cov.ReplacedWhilePaused)
		}
	}
}
