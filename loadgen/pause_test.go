package loadgen

import (
	"context"
	"testing"
	"time"
)

func TestPauseDelaysScheduleWithoutSkippingOperations(t *testing.T) {
	served := make(chan struct{}, 1<<16)
	trace := NewTrace(1, 0)
	clk := NewClock()
	target := TargetFunc(func(context.Context, *Op) error { served <- struct{}{}; return nil })
	defer target.Close()

	g, err := New(Options{Rate: 1000, Clock: clk}, target, trace)
	if err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error)
	go func() { ended <- g.Run(ctx) }()
	<-served
	resume := g.Pause()
	paused := clk.Now()
	started := int(g.Counters().Offered)
	<-time.After(5 * time.Millisecond) // five operations would be due
	resumed := clk.Now()
	resume()
	for range started + 5 {
		<-served
	}

	resume = g.Pause()
	stop() // a paused generator can be stopped
	if err := <-ended; err != nil {
		t.Fatal(err)
	}

	resume()
	entries := trace.Entries()
	for i := 1; i < len(entries); i++ {
		before := entries[i-1].Intended
		e := entries[i]
		if (i == started && (before > paused || e.Intended < resumed)) ||
			(i != started && e.Intended-before != time.Millisecond) || e.Seq != uint64(i) {
			t.Errorf("operation %d has number %d and was due at %v, after %v; want 1 ms between operations, except for "+
				"the pause from %v to %v before operation %d", i, e.Seq, e.Intended, before, paused, resumed, started)
		}
	}
}
