package loadgen

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/need"
)

// delayTarget acknowledges every operation after a fixed delay, or never if the delay is negative.
type delayTarget struct {
	clock   clock.Clock
	delay   time.Duration
	onClose func()
}

func (d delayTarget) Submit(op *Op, done func(*Op)) {
	op.Sent = d.clock.Now()
	op.Attempts = 1
	reply := func() {
		op.Done = d.clock.Now()
		op.Outcome = OK
		done(op)
	}
	switch {
	case d.delay == 0:
		reply()
	case d.delay > 0:
		time.AfterFunc(d.delay, reply)
	}
}

func (d delayTarget) Close() error {
	if d.onClose != nil {
		d.onClose()
	}
	return nil
}

// The measured phase starts at the configured rate, with no backlog from the warm-up. See measurement trap T3 in
// docs/contributing/testing.md.
func TestWarmupBacklogDoesNotCarryOver(t *testing.T) {
	trace := NewTrace(1, 0)
	clk := clock.New()
	opts := Options{Rate: 5000, Warmup: 300 * time.Millisecond, Duration: time.Second, Clock: clk}
	var window struct {
		recorderFunc
		from time.Duration
	}
	window.recorderFunc = func(op *Op) {
		if op.Intended >= window.from {
			trace.Record(op)
		}
	}

	target := &blockingTarget{clock: clk, until: clk.Now() + 200*time.Millisecond}
	g, err := New(opts, target, Tee(window.recorderFunc,
		windowStartRecorder(func(from time.Duration) { window.from = from })))
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	entries := trace.Entries()
	if n := len(entries); n < 4950 || n > 5050 {
		t.Errorf("got %d operations in the first second, want 5000 ± 1%%", n)
	}

	for i := 1; i < len(entries); i++ {
		if gap := entries[i].Intended - entries[i-1].Intended; gap < 199*time.Microsecond {
			t.Fatalf("operation %d is scheduled %v after its predecessor, want 200 µs", i, gap)
		}
	}
}

// blockingTarget blocks in Submit and so stalls the generator's pacing, which a real target must not do.
type blockingTarget struct {
	delayTarget
	until time.Duration
}

func (b *blockingTarget) Submit(op *Op, done func(*Op)) {
	if remainingTime := b.until - b.clock.Now(); remainingTime > 0 {
		time.Sleep(remainingTime)
	}
	b.delayTarget.Submit(op, done)
}

type recorderFunc func(*Op)

func (f recorderFunc) Record(op *Op) { f(op) }

// windowStartRecorder is a recorder that only reports the start of the measurement window.
type windowStartRecorder func(time.Duration)

func (windowStartRecorder) Record(*Op)                        {}
func (f windowStartRecorder) SetWindow(from, _ time.Duration) { f(from) }

// After a stall, the generator sends overdue operations immediately and keeps their intended start times. See
// measurement trap T4 in docs/contributing/testing.md.
func TestLateOperationsKeepTheirIntendedStart(t *testing.T) {
	s, _ := runInVirtualTime(t, Options{Rate: 1000, Duration: time.Second}, func(clk clock.Clock) Target {
		return &blockingTarget{clock: clk, until: clk.Now() + 300*time.Millisecond}
	})
	if s.Offered != 1000 || s.OK != 1000 {
		t.Errorf("got %d offered and %d successful operations, want 1000 each", s.Offered, s.OK)
	}
	if p90 := *s.ResponseUs.P90; p90 < 199_000 || p90 > 201_000 || *s.ServiceUs.Max != 1 {
		t.Errorf("got p90 response time %v µs and maximum service time %v µs, want 200000 and 1", p90, *s.ServiceUs.Max)
	}
	// Of the 300 operations due during the stall, two do not count as late. The first is dispatched on time, and the send
	// lag of the last equals the 1 ms threshold.
	if s.Late != 298 || len(s.Invalid()) == 0 {
		t.Errorf("got %d late operations and invalidity reasons %v, want 298 and an invalid result", s.Late, s.Invalid())
	}
}

// Operations that are shed at the in-flight limit are counted, and they raise the response time percentiles. See
// measurement trap T8 in docs/contributing/testing.md.
func TestShedOperationsAreCounted(t *testing.T) {
	opts := Options{Rate: 2000, Duration: 500 * time.Millisecond, InflightMax: 10, Timeout: 3 * time.Second}
	s, entries := runInVirtualTime(t, opts, func(clk clock.Clock) Target {
		return delayTarget{clock: clk, delay: 100 * time.Millisecond}
	})
	if s.Offered != 1000 || s.OK+s.Shed != 1000 || s.Shed < 900 {
		t.Errorf("got %d offered, %d successful and %d shed operations, want 1000 offered and at least 900 shed", s.Offered,
			s.OK, s.Shed)
	}
	if *s.ResponseUs.P50 < 3_000_000*0.999 {
		t.Errorf("9 of 10 operations shed: got a median response time of %v µs, want the timeout of 3 s", *s.ResponseUs.P50)
	}
	for _, e := range entries {
		if e.Outcome == Shed && (e.Sent != -1 || e.Dispatched != -1) {
			t.Fatalf("shed operation %d: got dispatch time %v and send time %v, want both unset", e.Seq, e.Dispatched, e.Sent)
		}
	}
}

// Run returns even if the target never replies. See measurement trap T1 in docs/contributing/testing.md.
func TestRunReturnsWhenTargetIsStuck(t *testing.T) {
	need.FullSuite(t)
	for _, closedLoop := range []bool{false, true} {
		clk := clock.New()
		closeCalls := make(chan struct{}, 1)
		target := delayTarget{clock: clk, delay: -1, onClose: func() { closeCalls <- struct{}{} }}
		g, err := New(Options{
			Rate:     100,
			Closed:   closedLoop,
			Clients:  3,
			Duration: 50 * time.Millisecond,
			Timeout:  100 * time.Millisecond,
			Drain:    50 * time.Millisecond,
			Clock:    clk,
		}, target, NewHistograms())
		if err != nil {
			t.Fatal(err)
		}
		if err := g.Run(t.Context()); !errors.Is(err, ErrStuck) {
			t.Errorf("closed loop = %v: got %v, want %v", closedLoop, err, ErrStuck)
		}

		select {
		case <-closeCalls:
		default:
			t.Errorf("closed loop = %v: the target was not closed", closedLoop)
		}
	}
}

func TestClosedLoopKeepsItsClientsBusy(t *testing.T) {
	opts := Options{Closed: true, Clients: 8, Duration: 400 * time.Millisecond, Warmup: 50 * time.Millisecond}
	s, _ := runInVirtualTime(t, opts, func(clk clock.Clock) Target {
		return delayTarget{clock: clk, delay: 2 * time.Millisecond}
	})
	if s.OK != s.Offered || s.OK != 8*200 {
		t.Errorf("%d of %d operations succeeded, want all 1600 (8 clients, 200 each)", s.OK, s.Offered)
	}
}

func TestCanceledContextStopsRun(t *testing.T) {
	for _, duration := range []time.Duration{0, time.Hour} {
		clk := clock.New()
		h := NewHistograms()
		g, err := New(Options{Rate: 1000, Duration: duration, Clock: clk}, delayTarget{clock: clk}, h)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		err = g.Run(ctx)
		cancel()
		if want := duration > 0; want != (err != nil) {
			t.Errorf("duration %v: got error %v, want error present = %v", duration, err, want)
		}
		if s := h.Stats(); s.DurationS > 2 || s.OfferedPerS < 980 || s.OfferedPerS > 1020 {
			t.Errorf("duration %v: got an offered rate of %.1f/s for %v s, want 1000/s for about 0.2 s", duration,
				s.OfferedPerS, s.DurationS)
		}
	}
}

func TestCountersUpdateDuringRun(t *testing.T) {
	clk := clock.New()
	g, err := New(Options{Rate: 2000, Clock: clk}, delayTarget{clock: clk, delay: time.Millisecond}, NewHistograms())
	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := g.Run(ctx); err != nil {
			t.Error(err)
		}
	})

	deadline := time.Now().Add(time.Minute)
	for c := g.Counters(); c.LastPerS < 1800 || c.LastP50 < time.Millisecond; c = g.Counters() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for the counters to reflect the load: %+v", c)
		}
		time.Sleep(10 * time.Millisecond)
	}

	cancel()
	wg.Wait()
	if c := g.Counters(); c.InFlight != 0 || c.OK != c.Offered {
		t.Errorf("after the run: got counters %+v, want all operations successful and none in flight", c)
	}
}
