package loadgen

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
)

// replyModel returns when a write is acknowledged, or Forever. Times are relative to the start of the load.
type replyModel func(arrives time.Duration) time.Duration

// fifoServer executes writes in order, also those whose client has stopped waiting.
func fifoServer(perS int) replyModel {
	var busyUntil time.Duration
	return func(arrives time.Duration) time.Duration {
		busyUntil = max(busyUntil, arrives) + time.Second/time.Duration(perS)
		return busyUntil
	}
}

// withRoundTrip delays all replies.
func (m replyModel) withRoundTrip(delay time.Duration) replyModel {
	return func(arrives time.Duration) time.Duration { return m(arrives) + delay }
}

// withJitter delays each reply by its own random time, so that replies overtake each other.
func (m replyModel) withJitter(low, high time.Duration) replyModel {
	random := rand.New(rand.NewPCG(1, 1))
	return func(arrives time.Duration) time.Duration {
		return m(arrives) + low + time.Duration(random.Int64N(int64(high-low)))
	}
}

// withOutage keeps the writes of a period until its end, as a client does that waits for a leader.
func (m replyModel) withOutage(from, to time.Duration) replyModel {
	return func(arrives time.Duration) time.Duration {
		if arrives >= from && arrives < to {
			return m(to)
		}
		return m(arrives)
	}
}

// withLoss never answers the writes of a period, like a paused or partitioned leader.
func (m replyModel) withLoss(from, to time.Duration) replyModel {
	return func(arrives time.Duration) time.Duration {
		if arrives >= from && arrives < to {
			return Forever
		}
		return m(arrives)
	}
}

// withSync acknowledges writes in groups from the given time on. Each waits for the next fsync to start, and to end.
func (m replyModel) withSync(from, fsync time.Duration) replyModel {
	return func(arrives time.Duration) time.Duration {
		if arrives < from {
			return m(arrives)
		}

		executed := m(arrives)
		order := executed / 100_000 // timers of the same instant would fire in random order
		return executed.Truncate(fsync) + 2*fsync + order
	}
}

// modelTarget answers writes as its model says, and reads at once.
type modelTarget struct {
	clock  clock.Clock
	start  time.Duration
	model  replyModel
	shared []byte // replaces all values, so that the writes in flight need no memory
}

func (m *modelTarget) Submit(op *Op, done func(*Op)) {
	if !op.Kind.Writes() {
		done(op)
		return
	}

	if m.shared == nil {
		m.shared = op.Value
	}
	op.Value = m.shared

	now := m.clock.Now() - m.start
	ends := m.model(now)
	if deadline := op.Deadline - m.start; ends > deadline {
		op.Outcome = Unknown
		op.Value = nil // the generator would read it as the reason
		ends = deadline
	}
	time.AfterFunc(ends-now, func() { done(op) })
}

func (*modelTarget) Close() error { return nil }

// runOnModel returns the entries in the order of the schedule, with Intended and Done relative to its start.
func runOnModel(t *testing.T, opts Options, model replyModel) (Stats, []Entry) {
	t.Helper()
	target := &modelTarget{model: model}
	stats, entries := runInVirtualTime(t, opts, func(clk clock.Clock) Target {
		target.clock = clk
		target.start = clk.Now()
		return target
	})

	slices.SortFunc(entries, func(a, b Entry) int { return int(a.Seq) - int(b.Seq) })
	for i := range entries {
		entries[i].Intended -= target.start
		entries[i].Done -= target.start
	}
	return stats, entries
}

// tenfoldLoad offers ten times the given capacity.
func tenfoldLoad(perS, payload int) Options {
	return Options{
		Rate:     float64(10 * perS),
		Duration: 4 * time.Second,
		Timeout:  3 * time.Second,
		Workload: Workload{PayloadBytes: payload},
	}
}

func TestOverloadKeepsGoodputAndDefiniteOutcomes(t *testing.T) {
	for _, c := range []struct {
		name          string
		perS, payload int
		model         replyModel
	}{
		{"256 KiB", 300, 256 << 10, fifoServer(300)},
		{"16 KiB", 1500, 16 << 10, fifoServer(1500)},
		{"128 B", 3000, 128, fifoServer(3000)},
		{"stall", 400, 256 << 10, fifoServer(400).withOutage(2*time.Second, 2500*time.Millisecond)},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, _ := runOnModel(t, tenfoldLoad(c.perS, c.payload), c.model)

			if s.AchievedPerS < 0.9*float64(c.perS) || s.Unknown > 0 {
				t.Errorf("got %.0f/s and %d unknown outcomes, want %d/s and none", s.AchievedPerS, s.Unknown, c.perS)
			}
			if s.Offered != int64(40*c.perS) || s.OK+s.Shed != s.Offered {
				t.Errorf("got %d ok and %d shed of %d, want %d in all", s.OK, s.Shed, s.Offered, 40*c.perS)
			}
		})
	}
}

// The evidence takes a few round trips, in which a tenfold load would fill the queue up to the timeout.
func TestWarmUpDoesNotFloodAServerWhoseRepliesAreLate(t *testing.T) {
	const ms = time.Millisecond
	for name, model := range map[string]replyModel{
		"long round trip":  fifoServer(400).withRoundTrip(100 * ms),
		"late first reply": fifoServer(400).withOutage(0, 400*ms),
		"group commit":     fifoServer(400).withSync(0, 50*ms),
	} {
		t.Run(name, func(t *testing.T) {
			opts := tenfoldLoad(400, 256<<10)
			opts.Warmup = 2 * time.Second
			s, entries := runOnModel(t, opts, model)

			unknown := slices.ContainsFunc(entries, func(e Entry) bool { return e.Outcome == Unknown })
			if s.AchievedPerS < 360 || unknown {
				t.Errorf("got %.0f/s and unknown outcomes (%t), want 400/s and none", s.AchievedPerS, unknown)
			}
		})
	}
}

// A benchmark stops its load by a cancellation, so the measured phase has no planned end.
func TestMeasuredPhaseWithoutAnEndSkipsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts := largeWrites()
		opts.Duration = 0
		ctx, stop := context.WithCancel(t.Context())
		g, ended := startOnModel(ctx, t, opts, fifoServer(2000).withRoundTrip(time.Second))

		time.Sleep(2*time.Second - time.Millisecond)
		stop()
		if err := <-ended; err != nil || g.Counters().OK != 1000 {
			t.Errorf("got %+v and error %v, want 1000 acknowledged writes", g.Counters(), err)
		}
	})
}

func TestSlightOverloadIsThrottledBeforeWritesExpire(t *testing.T) {
	opts := Options{
		Rate:     420,
		Duration: 30 * time.Second,
		Timeout:  time.Second,
		Workload: Workload{PayloadBytes: 256 << 10},
	}
	s, _ := runOnModel(t, opts, fifoServer(400))

	if s.AchievedPerS < 396 || s.Unknown > 0 {
		t.Errorf("got %.0f/s and %d unknown outcomes, want 400/s and none", s.AchievedPerS, s.Unknown)
	}
}

// The burst queues for 3.6 s, and the server has caught up before any write is shed.
func TestHeldWritesAreCountedAndInvalidateTheMeasurement(t *testing.T) {
	opts := Options{
		Schedule: ScheduleStep,
		Steps:    []Step{{Rate: 400, For: 1200 * time.Millisecond}, {Rate: 10, For: 9 * time.Second}},
		Timeout:  10 * time.Second,
		Workload: Workload{PayloadBytes: 256 << 10},
	}
	s, entries := runOnModel(t, opts, fifoServer(100))

	violations := s.Violations()
	held := func(v Violation) bool { return v.Code == finding.WritesHeld }
	if s.Held == 0 || s.NotOK() > 0 || !slices.ContainsFunc(violations, held) {
		t.Errorf("got %d held writes, %d errors and the violations %v, want only held writes", s.Held, s.NotOK(), violations)
	}
	if traced := StatsOf(entries, -Forever/2, Forever/2).Held; traced != s.Held {
		t.Errorf("the trace has %d held writes, want %d", traced, s.Held)
	}
}

// The stall delays the last few of the first throttleBytes. Later writes always have more than that ahead of them.
func TestStallAtTheStartDoesNotLengthenTheQueueForGood(t *testing.T) {
	opts := tenfoldLoad(300, 256<<10)
	opts.Timeout = 4 * time.Second
	opts.Warmup = 2 * time.Second
	s, _ := runOnModel(t, opts, fifoServer(300).withOutage(19*time.Millisecond, 700*time.Millisecond))

	// Without the stall, throttleBytes take 213 ms.
	if got := *s.ServiceUs.P50; got > 500_000 {
		t.Errorf("the median write was at the server for %.0f µs, want at most 250 ms more than the first 16 MiB", got)
	}
}

func TestBacklogCountsAgainstTheServer(t *testing.T) {
	opts := tenfoldLoad(300, 256<<10)
	opts.Workload.ReadShare = 0.2
	s, entries := runOnModel(t, opts, fifoServer(300))

	if got := *s.WriteResponseUs.P50; got < 3e6 {
		t.Errorf("the median write took %.0f µs, want the timeout, because most were shed", got)
	}
	if got := *s.ReadResponseUs.Max; got > 100 {
		t.Errorf("a read took %.0f µs, want no wait behind the writes", got)
	}
	if got := *s.SendLagUs.Max; got > 100 || s.cause() != finding.Backlog {
		t.Errorf("got a send lag of %.0f µs and the cause %q, want none and %q", got, s.cause(), finding.Backlog)
	}
	if got := (*s.Reasons)[0]; got.Text != errBacklog.Error() || got.N != s.Shed {
		t.Errorf("got the reason %v, want %d times %q", got, s.Shed, errBacklog)
	}

	for _, e := range entries {
		if e.Outcome == Shed && (e.Sent >= 0 || e.Done-e.Intended < opts.Timeout/2) {
			t.Fatalf("got %+v, want a shed write to wait for half of its timeout, and never to be sent", e)
		}
	}
}

// The load of 125 MiB/s stays below the server's capacity. Each fault leaves far more than throttleBytes unanswered.
func TestThrottleLeavesFaultsAndLatencyAlone(t *testing.T) {
	const ms = time.Millisecond
	for name, newModel := range map[string]func() replyModel{
		"killed leader": func() replyModel { return fifoServer(2000).withOutage(2000*ms, 2400*ms) },
		"long outage":   func() replyModel { return fifoServer(2000).withOutage(1000*ms, 8000*ms) },
		"paused leader": func() replyModel { return fifoServer(2000).withLoss(2000*ms, 2400*ms) },
		"distant successor": func() replyModel {
			return fifoServer(2000).withSync(2400*ms, 40*ms).withLoss(2000*ms, 2400*ms)
		},
		"long round trip": func() replyModel { return fifoServer(2000).withRoundTrip(120 * ms) },
		"slow disk":       func() replyModel { return fifoServer(2000).withSync(0, 60*ms) },
	} {
		t.Run(name, func(t *testing.T) {
			if delayed := delayedWrites(t, largeWrites(), newModel); len(delayed) > 0 {
				t.Errorf("the throttle delayed %d writes, the first of which was due at %v", len(delayed), delayed[0])
			}
		})
	}
}

func TestThrottleLeavesManySmallWritesOnALongRoundTripAlone(t *testing.T) {
	opts := Options{Rate: 10_000, Duration: 3 * time.Second, Timeout: 10 * time.Second}
	newModel := func() replyModel { return fifoServer(50_000).withRoundTrip(600 * time.Millisecond) }

	if delayed := delayedWrites(t, opts, newModel); len(delayed) > 0 {
		t.Errorf("the throttle delayed %d writes, the first of which was due at %v", len(delayed), delayed[0])
	}
}

// At 70% of the capacity, the server needs more than a second to catch up, and every reply shows a queue until then.
func TestThrottleLeavesTheRecoveryFromALoadedFailoverAlone(t *testing.T) {
	const ms = time.Millisecond
	opts := Options{Rate: 14_000, Duration: 2500 * ms, Timeout: 10 * time.Second}
	newModel := func() replyModel { return fifoServer(20_000).withOutage(200*ms, 900*ms) }

	if delayed := delayedWrites(t, opts, newModel); len(delayed) > 0 {
		t.Errorf("the throttle delayed %d writes, the first of which was due at %v", len(delayed), delayed[0])
	}
}

// These servers need many times throttleBytes in flight, from the first write on.
func TestThrottleLeavesAHighLatencyAlone(t *testing.T) {
	const ms = time.Millisecond
	for name, newModel := range map[string]func() replyModel{
		"long round trip":         func() replyModel { return fifoServer(2000).withRoundTrip(1000 * ms) },
		"most of the timeout":     func() replyModel { return fifoServer(2000).withRoundTrip(8000 * ms) },
		"slow disk":               func() replyModel { return fifoServer(2000).withSync(0, 300*ms) },
		"disk that slows down":    func() replyModel { return fifoServer(2000).withSync(2000*ms, 300*ms) },
		"disk that almost stalls": func() replyModel { return fifoServer(2000).withSync(2000*ms, 2000*ms) },
		"varying latency":         func() replyModel { return fifoServer(2000).withJitter(500*ms, 1500*ms) },
		"varying, high latency":   func() replyModel { return fifoServer(2000).withJitter(1000*ms, 3000*ms) },
		"any latency":             func() replyModel { return fifoServer(2000).withJitter(0, 2000*ms) },
	} {
		t.Run(name, func(t *testing.T) {
			if delayed := delayedWrites(t, largeWrites(), newModel); len(delayed) > 0 {
				t.Errorf("the throttle delayed %d writes, the first of which was due at %v", len(delayed), delayed[0])
			}

			// A warm-up can end before its slow start has reached the full rate.
			for _, warmup := range []time.Duration{500 * ms, 1000 * ms, 2000 * ms} {
				opts := largeWrites()
				opts.Warmup = warmup
				opts.Duration = 4 * time.Second
				if s, _ := runOnModel(t, opts, newModel()); s.Held > 0 {
					t.Errorf("after a warm-up of %v, the throttle held %d writes, want none", warmup, s.Held)
				}
			}
		})
	}
}

func largeWrites() Options {
	return Options{
		Rate:     500,
		Duration: 12 * time.Second,
		Timeout:  10 * time.Second,
		Workload: Workload{PayloadBytes: 256 << 10},
	}
}

// delayedWrites returns the intended starts of the writes that end at another time than if all were sent on time.
func delayedWrites(t *testing.T, opts Options, newModel func() replyModel) (delayed []time.Duration) {
	t.Helper()
	_, entries := runOnModel(t, opts, newModel())

	unthrottled := newModel()
	for _, e := range entries {
		if want := min(unthrottled(e.Intended), e.Intended+opts.Timeout); (e.Done - want).Abs() > backlogPoll {
			delayed = append(delayed, e.Intended)
		}
	}
	return delayed
}

func TestThrottleFindsTheSuccessorOfAnOverloadedLeader(t *testing.T) {
	const lost, elected = 2 * time.Second, 3 * time.Second
	_, entries := runOnModel(t, tenfoldLoad(400, 256<<10), fifoServer(400).withLoss(lost, elected))

	resumed := Forever
	inNextSecond := 0
	for _, e := range entries {
		if e.Outcome == OK && e.Done > elected {
			resumed = min(resumed, e.Done)
			if e.Done < elected+time.Second {
				inNextSecond++
			}
		}
	}

	if late := resumed - elected; late > (elected-lost)/probesPerSilence || inNextSecond < 320 {
		t.Errorf("got the first reply after %v and %d within a second, want an eighth of the outage and about 400",
			late, inNextSecond)
	}
}

// startOnModel starts a load in a synctest bubble.
func startOnModel(ctx context.Context, t *testing.T, opts Options, model replyModel) (*Generator, <-chan error) {
	t.Helper()
	opts.Clock = clock.New()
	target := &modelTarget{clock: opts.Clock, start: opts.Clock.Now(), model: model}
	g, err := New(opts, target, Tee())
	if err != nil {
		t.Fatal(err)
	}
	g.sleeper = func(clk clock.Clock) (func(time.Duration), func()) {
		return func(at time.Duration) { time.Sleep(at - clk.Now()) }, func() {}
	}

	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx) }()
	return g, ended
}

// startOverload runs a tenfold load in a synctest bubble, and returns once it has a backlog.
func startOverload(ctx context.Context, t *testing.T, opts Options) (*Generator, <-chan error) {
	t.Helper()
	g, ended := startOnModel(ctx, t, opts, fifoServer(300))
	time.Sleep(opts.Timeout / 4)
	if !g.throttle.backlogged.Load() {
		t.Error("the load has no backlog")
	}
	return g, ended
}

func TestInterruptionShedsTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts := tenfoldLoad(300, 256<<10)
		opts.Duration = time.Minute
		opts.Timeout = 8 * time.Second
		ctx, interrupt := context.WithCancel(t.Context())
		g, ended := startOverload(ctx, t, opts)

		interrupt()
		began := time.Now()
		err := <-ended

		if took := time.Since(began); !errors.Is(err, context.Canceled) || took > interruptedDrain+stuckAfter {
			t.Errorf("got %v after %v, want a prompt cancellation", err, took)
		}
		if c := g.Counters(); c.Shed == 0 || c.OK+c.Shed != c.Offered {
			t.Errorf("got %+v, want every write ok or shed", c)
		}
	})
}

func TestPauseWaitsForTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, ended := startOverload(t.Context(), t, tenfoldLoad(300, 256<<10))

		resume := g.Pause()
		time.Sleep(time.Second)
		if c := g.Counters(); c.InFlight > 0 {
			t.Errorf("%d writes are in flight a second after Pause has returned, want none", c.InFlight)
		}

		resume()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}

func TestWriteThatIsShedFromTheBacklogGetsOnlyItsID(t *testing.T) {
	var value string
	record := recorderFunc(func(op *Op) { value = string(op.Value) })
	g, err := New(Options{Workload: Workload{PayloadBytes: 256 << 10}}, new(batchingTarget), record)
	if err != nil {
		t.Fatal(err)
	}

	now := g.clock.Now()
	p := pacer{g: g, batch: batch{g: g}}
	p.backlog = []heldWrite{{seq: g.count(), intended: now - time.Minute, heldAt: now}}
	p.advanceBacklog()

	if want := FormatValueID(g.source.run, 0); value != want {
		t.Errorf("got %d bytes that start with %.16q, want only %q", len(value), value, want)
	}
}

func TestSheddingFromTheBacklogSendsTheOpenBatch(t *testing.T) {
	target := new(batchingTarget)
	g, err := New(Options{Timeout: time.Minute}, target, Tee())
	if err != nil {
		t.Fatal(err)
	}

	now := g.clock.Now()
	p := pacer{g: g, batch: batch{g: g}}
	p.submit(g.offer(now))
	p.backlog = []heldWrite{{seq: g.count(), intended: now - time.Minute, heldAt: now}}
	p.advanceBacklog()

	if len(target.held) > 0 || target.flushes != 1 {
		t.Errorf("got %d flushes and %d unsent operations, want 1 and none", target.flushes, len(target.held))
	}
}
