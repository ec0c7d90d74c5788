package loadgen

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// stallingTarget replies after 1 ms, except during the stall [from, to). It sends the delayed replies 1 ms after the
// stall ends.
type stallingTarget struct {
	clock    clock.Clock
	from, to time.Duration
}

func (s stallingTarget) Submit(op *Op, done func(*Op)) {
	op.Sent = s.clock.Now()
	op.Attempts = 1
	replyAt := op.Sent + time.Millisecond
	if replyAt > s.from && op.Sent < s.to {
		replyAt = s.to + time.Millisecond
	}
	time.AfterFunc(replyAt-op.Sent, func() {
		op.Done = s.clock.Now()
		op.Outcome = OK
		done(op)
	})
}

func (stallingTarget) Close() error { return nil }

// runWithStall runs opts against a target that stalls from second 4 to second 5.
func runWithStall(t *testing.T, opts Options) (stats Stats, entries []Entry) {
	t.Helper()
	return runInVirtualTime(t, opts, func(clk clock.Clock) Target {
		now := clk.Now()
		return stallingTarget{clock: clk, from: now + 4*time.Second, to: now + 5*time.Second}
	})
}

// runInVirtualTime runs opts in a synctest bubble, where time advances only while all goroutines are blocked.
func runInVirtualTime(
	t *testing.T, opts Options, newTarget func(clock.Clock) Target,
) (stats Stats, entries []Entry) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		opts.Clock = clock.New()
		h := NewHistograms()
		trace := NewTrace(1, 0)
		g, err := New(opts, newTarget(opts.Clock), Tee(h, trace))
		if err != nil {
			t.Fatal(err)
		}
		g.sleeper = func(clk clock.Clock) (func(time.Duration), func()) { // the default sleeper uses real time
			return func(at time.Duration) { time.Sleep(at - clk.Now()) }, func() {}
		}
		if err := g.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		stats, entries = h.Stats(), trace.Entries()
	})
	return stats, entries
}

// At 1,000 operations/s, a server stall of 1 s delays exactly the 1,000 operations that are due during the stall, by
// half a second on average. See measurement trap T4 in docs/contributing/testing.md.
func TestStallDelaysOnlyOperationsDueDuringIt(t *testing.T) {
	stats, entries := runWithStall(t, Options{Rate: 1000, Duration: 10 * time.Second})
	var delayedCount int
	var sum time.Duration
	for _, e := range entries {
		if responseTime := e.Done - e.Intended; responseTime > 2*time.Millisecond {
			delayedCount++
			sum += responseTime
		}
	}
	if stats.OK != 10_000 || delayedCount < 998 || delayedCount > 1000 {
		t.Errorf("got %d successful and %d delayed operations, want 10000 and 1000", stats.OK, delayedCount)
	}
	if mean := sum / time.Duration(max(1, delayedCount)); (mean - 501*time.Millisecond).Abs() > 2*time.Millisecond {
		t.Errorf("mean response time of the delayed operations is %v, want 501 ms", mean)
	}

	// The operations due in the first 100 ms of the stall are 1% of all operations, and they wait for at least 0.9 s.
	if p50, p99 := *stats.ResponseUs.P50, *stats.ResponseUs.P99; p50 > 1001 || p99 < 895_000 || p99 > 905_000 {
		t.Errorf("got response times of %v µs at p50 and %v µs at p99, want 1000 and 901000", p50, p99)
	}
}

// In a closed loop, a stall delays only one operation per client, so the percentiles do not show the stall. This is
// coordinated omission.
func TestClosedLoopPercentilesHideStall(t *testing.T) {
	stats, _ := runWithStall(t, Options{Closed: true, Clients: 4, Duration: 10 * time.Second})
	if p999, maximum := *stats.ResponseUs.P999, *stats.ResponseUs.Max; p999 > 1001 || maximum < 1_000_000 {
		t.Errorf("got a p99.9 response time of %v µs and a maximum of %v µs, want 1000 and above 1000000", p999, maximum)
	}
	if stats.OK < 35_990 || stats.OK > 36_010 {
		t.Errorf("got %d operations, want 36000, because none start during the stall", stats.OK)
	}
}

// ReadBack returns within a second of being canceled, even if the target does not reply.
func TestReadBackReturnsWhenInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clk := clock.New()
		ctx, cancel := context.WithCancel(t.Context())
		start := clk.Now()
		time.AfterFunc(time.Second, cancel)
		target := delayTarget{clock: clk, delay: time.Minute}
		err := ReadBack(ctx, target, []string{"a", "b"}, 0, time.Minute, clk, NewTrace(1, 0))
		if elapsed := clk.Now() - start; !errors.Is(err, context.Canceled) || elapsed > time.Second+interruptedDrain {
			t.Errorf("got error %v after %v, want %v within 2 s", err, elapsed, context.Canceled)
		}
		time.Sleep(time.Minute) // let the operations in flight complete
	})
}

// waitingTarget delays every operation before sending it, like a client that is looking for the leader. The reply then
// takes 1 ms.
type waitingTarget struct {
	clock clock.Clock
	delay time.Duration
}

func (w waitingTarget) Submit(op *Op, done func(*Op)) {
	time.AfterFunc(w.delay, func() {
		op.Sent = w.clock.Now()
		op.Attempts = 1
		time.AfterFunc(time.Millisecond, func() {
			op.Done = w.clock.Now()
			op.Outcome = OK
			done(op)
		})
	})
}

func (waitingTarget) Close() error { return nil }

// Time spent waiting in the target counts as response time, but not as service time or send lag.
func TestWaitInTargetCountsOnlyAsResponseTime(t *testing.T) {
	opts := Options{Rate: 1000, Duration: time.Second}
	stats, entries := runInVirtualTime(t, opts, func(clk clock.Clock) Target {
		return waitingTarget{clock: clk, delay: 50 * time.Millisecond}
	})
	if responseTime, serviceTime := *stats.ResponseUs.P50, *stats.ServiceUs.Max; responseTime < 50_900 ||
		serviceTime > 1001 {
		t.Errorf("got median response time %v µs and maximum service time %v µs, want 51000 and 1000", responseTime,
			serviceTime)
	}
	if stats.OK != 1000 || stats.Late != 0 || *stats.SendLagUs.Max != 1 {
		t.Errorf("got %d successful operations, %d late operations and a maximum send lag of %v µs, want 1000, 0 and 1",
			stats.OK, stats.Late, *stats.SendLagUs.Max)
	}
	recomputed := StatsOf(entries, stats.From, stats.To)
	if *recomputed.ServiceUs.P50 != *stats.ServiceUs.P50 || *recomputed.SendLagUs.Max != *stats.SendLagUs.Max {
		t.Errorf("StatsOf(entries) = %+v, want %+v", recomputed, stats)
	}
}
