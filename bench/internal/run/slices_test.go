package run

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

// readyTarget is a client whose cluster needs no time to start.
type readyTarget struct{ loadgen.Target }

func (readyTarget) WaitReady(context.Context) error { return nil }

// A stall lasts for 300 operations, and a slice for 20. As in a whole run, the stall must delay all of them.
func TestBacklogExtendsSlice(t *testing.T) {
	const ms = time.Millisecond
	s := scenario.Default()
	s.Warmup = 0
	s.Load.Rate = 1000
	s.Load.Schedule = "const"
	l := &slicedLoad{Run: New(s, 1, clock.New(), experiment.StartProgress(nil, 0, 0))}
	defer l.Progress.Stop()

	var last atomic.Uint64 // the operation that ends the stall
	stalled := make(chan struct{})
	l.Target = readyTarget{loadgen.TargetFunc(func(ctx context.Context, op *loadgen.Op) error {
		if op.Seq > 0 && op.Seq == last.Load() {
			close(stalled)
		}
		select {
		case <-stalled:
		case <-ctx.Done():
		}
		return ctx.Err()
	})}
	defer l.Target.Close()

	if err := l.newGenerator(l.LoadOptions()); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- l.generator.Run(ctx) }()
	_, _ = await.Until(ctx, time.Minute, func() bool { return l.started() > 0 })
	l.resume = l.generator.Pause()
	last.Store(l.started() + 300)

	took, err := l.slice(ctx, 10*ms, 20*ms)
	stop()
	if runErr := <-ended; err != nil || runErr != nil {
		t.Fatal(err, runErr)
	}

	stats := loadgen.StatsOf(l.trace.Entries(), l.slices[0].From, l.slices[0].To)
	if stats.OK != stats.Offered || *stats.ResponseUs.Max < 200_000 || stats.OK < 250 {
		t.Errorf("got a slice of %v with %v, want at least 250 operations, and one that waited for most of the stall",
			took, stats)
	}

	// Otherwise, a stall in the last slice would look like overload.
	for e := range l.trace.Between(l.slices[0].From, l.slices[0].From+100*ms) {
		if e.Done > l.slices[0].To {
			t.Fatalf("the stalled operation %d ended at %v, after its slice %v", e.Seq, e.Done, l.slices[0])
		}
	}
}
