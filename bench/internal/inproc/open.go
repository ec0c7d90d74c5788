package inproc

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/server"
)

// openTimeout is the timeout of an open-loop command. It is far longer than any measured outage.
const openTimeout = 10 * time.Second

// backlogWaitMin is the minimum wait for the commands of an open loop that has ended.
const backlogWaitMin = 500 * time.Millisecond

// coreTarget proposes the generator's operations to a system, with one goroutine per operation.
type coreTarget struct {
	system System
	clock  clock.Clock
	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup

	abandoned atomic.Bool
}

func newCoreTarget(system System, clk clock.Clock) *coreTarget {
	ctx, cancel := context.WithCancel(context.Background())
	return &coreTarget{system: system, clock: clk, ctx: ctx, cancel: cancel}
}

// Submit proposes op. A command that was not acknowledged may have been applied.
func (t *coreTarget) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	t.work.Go(func() {
		op.Sent = t.clock.Now()
		op.Attempts = 1
		op.Err = t.system.Propose(t.ctx, kv.AppendSet(nil, op.Key, op.Value, 0))
		op.Done = t.clock.Now()
		op.Outcome = loadgen.OK
		if op.Err != nil {
			op.Outcome = loadgen.Unknown
		}
		if op.Err != nil && t.abandoned.Load() {
			op.Deadline = op.Done // the latency is known only to exceed the time until now
		}

		done(op)
	})
}

// abandonBacklog cancels the operations in flight if they are the majority. Waiting for them would only time the queue
// of an overloaded system. The counters are the generator's, because it holds back part of that queue.
func (t *coreTarget) abandonBacklog(c loadgen.Counters) {
	if answered := c.OK + c.Unknown; answered > 0 && answered < c.InFlight {
		t.abandoned.Store(true)
		t.cancel()
	}
}

// Close cancels the in-flight operations and waits for them.
func (t *coreTarget) Close() error {
	t.cancel()
	t.work.Wait()
	return nil
}

// openLoad returns the generator options for an open loop at the given rate.
func (k *Kind) openLoad(s scenario.Scenario, rate scenario.Rate, number int) loadgen.Options {
	return loadgen.Options{
		Rate:        float64(rate),
		Schedule:    loadgen.ScheduleConst,
		InflightMax: scenario.InflightLimit(s.Load, int(s.Closed.Payload)),
		Timeout:     openTimeout,
		Seed:        s.Seed + uint64(number),
		Clock:       k.Clock,
		Workload:    loadgen.Workload{KeyDist: loadgen.KeysSequential, PayloadBytes: int(s.Closed.Payload)},
	}
}

// runOpen measures the open loop at each configured rate.
func (k *Kind) runOpen(ctx context.Context, arm *experiment.Arm, number int, system System) error {
	s := arm.Scenario
	if !s.Open.InRun(number) {
		return nil
	}

	runtime.GC() // collecting the closed loop's garbage would delay the generator

	var points []result.OpenPoint
	sums := k.arms[arm]
	defer func() { sums.Open = append(sums.Open, points) }()

	for i, rate := range s.Open.Rates {
		k.Progress.Phase(fmt.Sprintf("open loop, %s", rate), i+1, len(s.Open.Rates))
		load := k.openLoad(s, rate, number)
		load.Warmup, load.Duration = time.Duration(s.Open.Warmup), time.Duration(s.Open.Duration)
		target := newCoreTarget(system, k.Clock)
		histograms := loadgen.NewHistograms()
		generator, err := loadgen.New(load, target, histograms)
		if err != nil {
			return err
		}

		if i == len(s.Open.Rates)-1 && s.Stops == nil { // otherwise, the backlog would delay the next measurement
			length := load.Warmup + load.Duration
			abandon := func() { target.abandonBacklog(generator.Counters()) }
			defer time.AfterFunc(length+max(length, backlogWaitMin), abandon).Stop()
		}

		before, _ := workOf(system)
		warmedUp := readAfter(load.Warmup, func() hostinfo.Limits { return hostinfo.ReadLimits("/") })
		err = errors.Join(generator.Run(ctx), target.Close())
		limits := warmedUp()
		if err != nil {
			return fmt.Errorf("open loop of %s: %w", rate, err)
		}

		stats := histograms.Stats()
		stats.Self = generator.Self()

		// If a system cannot keep up, or starves the generator, only that measurement gets warnings. The whole result fails
		// only if no arm sustains the rate; see unsustainedRates.
		reasons := k.Host.Check(stats)
		disturbed := len(k.Host.Between(stats.From-hostwatch.Margin, stats.To).Foreign()) > 0
		if disturbed {
			reasons = validity.OnBusyHost(reasons)
		}

		result.AttributeOverload(reasons)
		reasons = append(reasons, hostinfo.ReadLimits("/").Exhausted(limits, 0)...)
		for _, why := range reasons {
			sums.Missed = append(sums.Missed, missedRate{Rate: rate, Why: why})
		}
		located := observe.In(number, finding.Values{finding.At: openLoopAt(rate)}, reasons...)
		arm.Findings = append(arm.Findings, observe.As(result.SeverityWarning, located...)...)

		point := observe.OpenPoint(stats)
		point.Disturbed = disturbed
		point.Why = observe.Messages(reasons)
		point.TailMax = s.Open.TailMax
		point.Work = openWork(before, system)
		if len(reasons) == 0 {
			point.Held = 1
		}
		if !slices.ContainsFunc(reasons, func(f result.Finding) bool { return f.Code != finding.LatencyInflated }) {
			point.Inflated = observe.Inflated(reasons)
		}
		if stats.ResponseUs.P50 == nil || stats.ResponseUs.P99 == nil {
			return fmt.Errorf("open loop of %s: %d commands are too few for a p99", rate, stats.Offered)
		}

		judgeTail(arm, number, rate, point)
		k.Progress.Note("open loop, %s: p50 %s  p99 %s  %s", rate, experiment.ShortUs(int64(point.P50Us)),
			experiment.ShortUs(int64(point.P99Us)), tailText(point))
		points = append(points, point)
	}

	return nil
}

// readAfter calls read after a delay. Call get once: it returns that reading, or a new one if the delay has not
// passed.
func readAfter[T any](delay time.Duration, read func() T) (get func() T) {
	reading := make(chan T, 1)
	timer := time.AfterFunc(delay, func() { reading <- read() })
	return func() T {
		if timer.Stop() {
			return read()
		}
		return <-reading
	}
}

func openLoopAt(rate scenario.Rate) string { return "open loop of " + rate.String() }

// judgeTail warns if the p99.9 is far above the p99. That is a property of the system, so the measurement stays valid.
func judgeTail(a *experiment.Arm, run int, rate scenario.Rate, p result.OpenPoint) {
	if p.Held > 0 && p.Cliff() {
		a.Report(finding.TailCliff, run, finding.Values{finding.At: openLoopAt(rate), "ratio": *p.Tail(), "limit": p.TailMax})
	}
}

// tailText formats the p99.9 and its ratio to the p99.
func tailText(p result.OpenPoint) string {
	tail := p.Tail()
	if tail == nil {
		return "p99.9 -"
	}
	return fmt.Sprintf("p99.9 %s, %.2f times the p99", experiment.ShortUs(int64(*p.P999Us)), *tail)
}

// worker is a System that reports the background work of its nodes.
type worker interface {
	// Work returns the background work counters, summed over all running nodes.
	Work() server.Work
}

// workOf returns a system's background work so far, or false if the system does not report it.
func workOf(system System) (server.Work, bool) {
	w, ok := system.(worker)
	if !ok {
		return server.Work{}, false
	}
	return w.Work(), true
}

// openWork returns the background work since before, or nil if the system does not report it.
func openWork(before server.Work, system System) *result.OpenWork {
	after, ok := workOf(system)
	if !ok {
		return nil
	}
	since := func(was, is uint64) int64 { return int64(is - min(is, was)) }
	return &result.OpenWork{
		LogFlushes:     since(before.Log.Flushes, after.Log.Flushes),
		LogMerges:      since(before.Log.Merges, after.Log.Merges),
		StateFlushes:   since(before.Machine.Flushes, after.Machine.Flushes),
		StateMerges:    since(before.Machine.Merges, after.Machine.Merges),
		LogCompactions: since(before.LogCompactions, after.LogCompactions),
		SnapshotsSent:  since(before.SnapshotsSent, after.SnapshotsSent),
	}
}
