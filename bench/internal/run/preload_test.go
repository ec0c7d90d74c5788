package run

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// promptClient acknowledges each operation after a millisecond.
type promptClient struct{ system.Client }

func (promptClient) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	time.AfterFunc(time.Millisecond, func() { done(op) })
}

// A read-only load stays one after its preload: reads end its outages, and only the history has the writes.
func TestPreloadReachesOnlyTheHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys = 300
		progress := experiment.StartProgress(nil, 0, 1)
		defer progress.Stop()

		r := New(scenario.Scenario{}, 1, clock.New(), progress)
		r.Target = promptClient{}
		err := r.newGenerator(loadgen.Options{
			Closed:   true,
			Clients:  1,
			Duration: time.Second,
			Clock:    r.Clock,
			Workload: loadgen.Workload{Preload: true, Keys: keys, ReadShare: 1},
		})
		if err != nil {
			t.Fatal(err)
		}

		start := r.Clock.Now()
		if err := r.generator.Run(context.Background()); err != nil {
			t.Fatal(err)
		}

		r.endLoad()

		if !r.Recent.ServedSince(start + time.Second/2) {
			t.Error("got no service in the second half of the load, want the reads to count")
		}
		if got, want := r.observed.Ops.Stats(0, r.observed.To).OK, r.generator.Counters().OK; got != want {
			t.Errorf("got %d measured operations, want the %d reads", got, want)
		}

		writes := 0
		for e := range r.trace.Between(0, loadgen.Forever) {
			if e.Kind.Writes() {
				writes++
			}
		}
		if writes != keys {
			t.Errorf("got %d writes in the history, want %d", writes, keys)
		}
	})
}
