package loadgen

import (
	"context"
	"testing"
	"time"
)

func TestSetRateChangesTheSpacingWithoutABurst(t *testing.T) {
	served := make(chan struct{}, 1<<16)
	target := TargetFunc(func(context.Context, *Op) error { served <- struct{}{}; return nil })
	defer target.Close()
	trace := NewTrace(1, 0)
	g, err := New(Options{Rate: 1000, Schedule: ScheduleConst}, target, trace)
	if err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error)
	go func() { ended <- g.Run(ctx) }()

	<-served
	<-served
	g.SetRate(500)
	for range g.Counters().Offered + 5 {
		<-served
	}

	stop()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}

	entries := trace.Entries()
	want := time.Millisecond
	for i := 1; i < len(entries); i++ {
		gap := entries[i].Intended - entries[i-1].Intended
		if i > 1 && gap == 2*time.Millisecond {
			want = gap
		}
		if gap != want {
			t.Fatalf("operation %d: got a gap of %v, want %v", i, gap, want)
		}
	}

	if want != 2*time.Millisecond {
		t.Errorf("got %d operations 1 ms apart, want the last ones 2 ms apart", len(entries))
	}
}
