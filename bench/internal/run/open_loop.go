package run

import (
	"context"
	"errors"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostinfo"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// UnderLoad applies one continuous load during the warm-up, the steady phase and the given callback, which runs last.
// It returns when all operations have completed.
func (r *Run) UnderLoad(ctx context.Context, then func(context.Context) error) error {
	r.cpuWait = r.Cluster.CPUWaitMeter()
	defer r.cpuWait.Close()
	if r.participant != nil && len(r.Scenario.Faults) == 0 {
		return r.inSlices(ctx)
	}
	if err := r.newGenerator(r.LoadOptions(), r.dashboard, r.series); err != nil {
		return err
	}

	load, stopLoad := context.WithCancel(context.Background())
	defer stopLoad()

	ended := make(chan error, 1)
	start := func() { go func() { ended <- r.generator.Run(load) }() }
	if r.participant != nil {
		return r.inTurns(ctx, start, stopLoad, ended, then)
	}

	start()
	loaded, err := r.awaitPreload(ctx, ended)
	defer r.cpuWait.Watch()()
	r.Progress.Load(r.generator.Counters)
	stopLive := r.dashboard.Measure()
	if loaded && err == nil {
		var fast func() error
		if fast, err = r.slowFollower(ctx); err == nil {
			err = errors.Join(r.measure(ctx, then), fast())
		}
	}

	r.Begin(observe.PhaseDrain)
	stopLive()
	stopLoad()
	err = errors.Join(err, <-ended)
	r.endLoad()
	return err
}

// newGenerator creates the run's main load, whose operations after the preload also go to the given recorders.
func (r *Run) newGenerator(o loadgen.Options, also ...loadgen.Recorder) (err error) {
	r.trace = r.AddLoad("", "", o)
	measured := loadgen.WithoutPreload(loadgen.Tee(also...))
	r.generator, err = loadgen.New(o, r.Target, loadgen.Tee(measured, r.trace, r.Recent, &r.window))
	return err
}

// endLoad collects the operations of the main load, which has ended.
func (r *Run) endLoad() {
	r.series.stop()
	if r.telemetry != nil {
		r.telemetry.Stop()
	}

	r.Progress.Load(nil)
	r.EndPhase()
	r.CountErrors(r.trace)

	m := r.observing()
	m.Ops = observe.Ops(r.trace.Between).WithoutPreload()
	m.steadyErrors = append(m.steadyErrors, r.trace.Reasons(m.SteadyFrom, m.SteadyTo))

	if m.SteadyTo > 0 && (len(r.Scenario.Faults) > 0 || r.Scenario.Course != nil) {
		if n := m.Ops.Stats(m.SteadyTo, m.To).Limited; n > 0 {
			r.Report(finding.ClientLimit, finding.Values{"operations": n, finding.At: "after the steady phase"})
		}
	}
}

// measure steps through the phases while the load runs.
func (r *Run) measure(ctx context.Context, then func(context.Context) error) (err error) {
	if r.Cluster.External() {
		r.earlierWire, err = r.Cluster.ReadLab()
		if err != nil {
			return err
		}
	}

	r.telemetry = r.StartTelemetry(ctx, time.Duration(r.Scenario.Warmup), time.Duration(r.Scenario.Steady))
	r.Begin(observe.PhaseWarmup)
	if err := await.Pause(ctx, time.Duration(r.Scenario.Warmup)); err != nil {
		return err
	}

	// The generator restarts its schedule after the warm-up. Wait for that restart.
	anchored, err := await.Until(ctx, time.Second, func() bool { return !r.generator.Counters().Warmup })
	if err != nil || !anchored {
		return errors.Join(err, errors.New("the generator did not finish its warm-up"))
	}

	r.Begin(observe.PhaseSteady)
	r.observed.SteadyFrom = r.Clock.Now()
	r.startSeries(ctx)
	defer r.maintain(ctx)()

	before, err := r.readCounters(ctx)
	if err != nil {
		return err
	}

	err = await.Pause(ctx, time.Duration(r.Scenario.Steady)-(r.Clock.Now()-r.observed.SteadyFrom))
	r.observed.SteadyTo = r.Clock.Now()
	if err != nil {
		return err
	}

	// Operations still in flight were scheduled in the steady phase, so their latency counts.
	if err := r.endSteady(ctx, before, settleMin); err != nil {
		return err
	}
	if !r.prepareTrials() {
		return nil
	}
	return then(ctx)
}

// prepareTrials computes the baseline of the steady phase, and reports whether the run continues.
func (r *Run) prepareTrials() bool {
	defer r.collecting()()
	if len(r.Scenario.Faults) > 0 || r.Scenario.Course != nil { // otherwise, keep collecting while the load drains
		r.telemetry.Stop()
	} else if r.series != nil {
		return false // there are no trials, and reading a long phase would delay the end of the load
	}
	if r.steadyOnly {
		return false
	}

	r.Baseline = r.ClientRegions().Baseline(r.trace.Between, r.observed.SteadyFrom, r.observed.SteadyTo)
	r.Baseline.Accepted = time.Duration(r.Scenario.Trial.RecoveredP99)
	if r.Repeatable {
		r.observed.abandoned = new(r.snapshot()).reasonsToRepeat()
	}
	return len(r.observed.abandoned) == 0 // otherwise, the run will be repeated
}

// counters are read before and after the steady phase.
type counters struct {
	wire   wireReading
	limits hostinfo.Limits
	lab    relay.Report
}

func (r *Run) readCounters(ctx context.Context) (counters, error) {
	lab, err := r.Cluster.ReadLab()
	return counters{lab: lab, limits: hostinfo.ReadLimits("/"), wire: r.readWire(ctx)}, err
}

// endSteady records the counters of the steady phase. After the given time, it records the nodes' usage and stages.
func (r *Run) endSteady(ctx context.Context, before counters, settle time.Duration) error {
	after, err := r.readCounters(ctx)
	if err != nil {
		return err
	}
	r.steadyWire = after.lab.Sub(before.lab)
	r.firstLeader = before.wire.leader
	r.lastLeader = after.wire.leader
	r.judgeLimits(before.limits, after.limits)
	r.observed.wire = costBetween(before.wire, after.wire, r.Scenario.Nodes)

	if r.sliced == nil { // slices have pauses, and end if a reply is late
		r.observed.committedPerS = commitRate(before.wire, after.wire)
	}

	r.Begin(observe.PhaseSettle)
	if err := await.Pause(ctx, settle); err != nil {
		return err
	}
	defer r.collecting()()

	r.measureUsage()
	// Sample the steady-state leader now, before a fault replaces it.
	sample := r.Cluster.SampleStages(ctx)
	if r.sliced != nil { // a lead-in does not count, because its cluster is cold
		sample = sample.During(r.sliced.slices)
	}
	r.observed.stages.TakeSteady(sample, r.Number, before.wire.commit, after.wire.commit)
	return nil
}

// judgeLimits invalidates the run if the CPU quota throttled its steady phase.
func (r *Run) judgeLimits(before, after hostinfo.Limits) {
	r.AddFindings(after.Exhausted(before, r.Number)...)
}

// settleMin is the wait for the steady phase's last operations to complete, before the baseline is computed.
const settleMin = 200 * time.Millisecond
