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

// preparingTarget counts the operations that it gets before they are due.
type preparingTarget struct {
	clock Clock
	early int
}

func (*preparingTarget) SubmitLead() time.Duration { return time.Hour }
func (*preparingTarget) Close() error              { return nil }

func (t *preparingTarget) Submit(op *Op, done func(*Op)) {
	if t.clock.Now() < op.Intended {
		t.early++
	}
	op.Done = max(t.clock.Now(), op.Intended)
	done(op)
}

func TestOnlyAPreparerGetsOperationsEarly(t *testing.T) {
	for _, prepares := range []bool{true, false} {
		preparing := &preparingTarget{clock: NewClock()}
		var target Target = preparing
		if !prepares {
			target = struct{ Target }{preparing}
		}

		trace := NewTrace(1, 0)
		o := Options{Rate: 10, Schedule: ScheduleConst, Duration: time.Second, Clock: preparing.clock}
		g, err := New(o, target, trace)
		if err != nil {
			t.Fatal(err)
		}
		if err := g.Run(t.Context()); err != nil {
			t.Fatal(err)
		}

		if got := preparing.early > 0; got != prepares {
			t.Errorf("a preparer: %v; got %d operations early", prepares, preparing.early)
		}
		for _, e := range trace.Entries() {
			if e.Dispatched < e.Intended {
				t.Errorf("operation %d: got a send lag of %v, want at least 0", e.Seq, e.Dispatched-e.Intended)
			}
		}
	}
}

func TestABusyPacerSubmitsNothingEarly(t *testing.T) {
	p := pacer{g: &Generator{preparer: new(preparingTarget)}, due: time.Second}
	if got := p.lead(p.due + leadGapMin - 1); got != 0 {
		t.Errorf("after a short gap: got a lead of %v, want 0", got)
	}

	p.backlog = []heldWrite{{}}
	if got := p.lead(p.due + time.Second); got != 0 {
		t.Errorf("with a backlog: got a lead of %v, want 0", got)
	}
}

func TestAnOperationIsNotShedBeforeItIsDue(t *testing.T) {
	trace := NewTrace(1, 0)
	g, err := New(Options{Rate: 10}, new(preparingTarget), trace)
	if err != nil {
		t.Fatal(err)
	}

	now := g.clock.Now()
	g.shed(g.offer(now+time.Microsecond), now)
	if e := trace.Entries()[0]; e.Done != e.Intended {
		t.Errorf("got a response time of %v, want 0", e.Done-e.Intended)
	}
}
