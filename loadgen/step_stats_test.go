package loadgen

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// A stall during the second step appears only in the statistics of that step.
func TestStepStatsAreSeparatePerStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts := Options{
			Schedule: ScheduleStep,
			Steps:    []Step{{100, time.Second}, {1000, time.Second}, {500, 2 * time.Second}},
			Warmup:   time.Second,
			Clock:    clock.New(),
		}

		steps := NewStepStats(opts.Steps)
		stallStart := opts.Clock.Now() + 2500*time.Millisecond
		target := stallingTarget{clock: opts.Clock, from: stallStart, to: stallStart + 300*time.Millisecond}
		g, err := New(opts, target, steps)
		if err != nil {
			t.Fatal(err)
		}

		g.sleeper = func(clk clock.Clock) (func(time.Duration), func()) {
			return func(at time.Duration) { time.Sleep(at - clk.Now()) }, func() {}
		}
		if err := g.Run(t.Context()); err != nil {
			t.Fatal(err)
		}

		got := steps.Stats()
		if len(got) != 3 {
			t.Fatalf("got %d steps, want 3", len(got))
		}

		for i, want := range opts.Steps {
			s := got[i]
			wantOps := int64(want.Rate * want.For.Seconds())
			sawStall := *s.ResponseUs.Max > 100_000
			if s.Offered != wantOps || s.OK != wantOps || s.DurationS != want.For.Seconds() || sawStall != (i == 1) {
				t.Errorf("step %d: got %d operations in %v s and a maximum latency of %v µs, "+
					"want %d operations in %v, with a stall only in step 1", i, s.Offered, s.DurationS,
					*s.ResponseUs.Max, wantOps, want.For)
			}
		}
	})
}
