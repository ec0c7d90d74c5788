package run

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// Clusters measures the arms of an experiment on a fresh multi-process cluster per run, and records the results. A
// [Procedure] defines what happens in a run.
type Clusters struct {
	*experiment.Experiment
	procedure func(*Run) Procedure
	records   map[*experiment.Arm]*record
}

// NewClusters returns a Clusters that calls p to create the procedure of each run.
func NewClusters(e *experiment.Experiment, p func(*Run) Procedure) *Clusters {
	records := experiment.Each(e, func(arm *experiment.Arm) *record {
		a := newRecord(arm)
		experiment.Track(e, &a.clusterRecords)
		return a
	})
	return &Clusters{Experiment: e, procedure: p, records: records}
}

// Measure executes all runs. It also records the partial results of a failed run.
func (c *Clusters) Measure(ctx context.Context) error {
	return c.EachRun(ctx, func(ctx context.Context, arm *experiment.Arm, number int, dir string) (err error) {
		r := New(arm.ScenarioOfRun(), number, c.Clock, c.Progress)
		ctx, abort := context.WithCancelCause(ctx)
		defer abort(nil)

		closeStore := r.checker.OpenStore(c.Writer.Dir(), spill.MemoryBytes, abort)
		defer func() { err = including(err, closeStore()) }()

		if c.Service != nil {
			r.keys = serviceKeys + loadgen.FreshKeyPrefix()
		}
		if len(c.Arms) > 1 { // the default depends on the latency, so it would differ between the arms
			r.batchInterval = loadgen.BatchIntervalMin
		}

		r.Host = c.Host
		r.hosts = c.Hosts
		r.profile = c.Profile
		if c.Dashboard != nil {
			r.dashboard = c.Dashboard
		}
		r.Repeatable = c.RepeatsLeft > 0 && time.Duration(r.Scenario.Steady) < series.LongRun
		r.steadyOnly = arm.SteadyOnly
		r.participant = arm.Participant
		r.Paired = c.Paired()

		closeSeries, err := c.openSeries(arm, r)
		if err != nil {
			return err
		}
		defer func() { err = including(err, closeSeries()) }()

		p := c.procedure(r)
		err = r.execute(ctx, func(ctx context.Context) (*sut.Cluster, error) {
			return sut.Start(ctx, c.Experiment, dir, arm, r.Seed)
		}, suspensionWatch{p, r})
		if errors.Is(err, sut.ErrLeaderElsewhere) {
			return experiment.ErrAgain
		}

		if err = c.conclude(arm, r, p, err); errors.Is(err, experiment.ErrAgain) || r.Cluster == nil {
			return err
		}
		return errors.Join(err, c.keepLogs(r.Cluster, filepath.Base(dir)))
	})
}

// keepLogs adds the logs of a cluster that has stopped to the result.
func (c *Clusters) keepLogs(cluster *sut.Cluster, run string) (err error) {
	for node, text := range cluster.Logs(result.LogEndBytes) {
		err = errors.Join(err, c.Writer.WriteLog(run, node, text))
	}
	return err
}

// suspensionWatch reports if raftmark is suspended during a procedure. The start of the cluster and the final checks
// time nothing, so a suspension there is harmless.
type suspensionWatch struct {
	Procedure
	run *Run
}

// Do implements [Procedure].
func (w suspensionWatch) Do(ctx context.Context) error {
	suspension := hostwatch.WatchSuspension()
	err := w.Procedure.Do(ctx)
	w.run.AddFindings(suspension.Stop(w.run.Number)...)
	return err
}

// conclude finishes a run that has ended with err, and records it unless it must be repeated.
func (c *Clusters) conclude(arm *experiment.Arm, r *Run, p Procedure, err error) error {
	m := r.finish()
	if c.again(arm, m, err) {
		return experiment.ErrAgain
	}

	timed := m.hasSteady() && arm.Scenario.Safety == nil
	if timed {
		c.AddMeasured(m.hostUntil(m.To))
	}

	before := len(arm.Findings)
	histories := make(chan error, 1) // they take as long as all other records
	go func() { histories <- r.checker.WriteHistories(arm, c.Writer) }()
	labels := c.records[arm].take(m, p)

	intervals := make(chan error, 1)
	go func() { intervals <- observe.WriteIntervals(c.Intervals, arm.Clock, m.Ops, m.resolution(p), labels) }()
	err = errors.Join(err,
		observe.WriteOps(c.Ops, arm.Clock, m.Ops, m.ClientRegions(), m.resolution(p), labels, m.Scenario.AllOps))
	if phases := c.records[arm].Steady; timed && c.Pairs == nil {
		c.Note(arm, "steady state: %s", m.steadySummary(*phases[len(phases)-1].Run))
	}

	arm.KeepData = arm.Product != nil && m.needsLogs(arm.Findings[before:])
	return errors.Join(err, <-intervals, <-histories)
}

// Summarise summarizes an arm, including its steady phases.
func (c *Clusters) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	others := c.SummariseClusters(arm, sum)
	a := c.records[arm]
	pool := observe.Pool(a.Steady...)
	steady, findings := pool.Summary()
	sum.Steady = steady
	sum.Wire = a.Wire.perCommit()
	sum.Connections = pool.Histograms.Stats().Connections
	sum.SteadySteps = a.Steps
	sum.SteadyRates = a.Rates
	sum.Usage = a.Usage

	if steady != nil {
		steady.PeakMemoryBytes, steady.DiskBytes = peakUsage(a.Usage, 0)
		steady.CommitUs = observe.StageQuantiles(a.QuotableStages(), nil, observe.PhaseSteady)["answered"]
	}
	if steady != nil && steady.Whole != nil {
		steady.Whole.CommitUs = sum.StagesUs["answered"]
	}

	undisturbed := observe.CommitsByRun(a.Stages)
	whole := observe.CommitsByRun(observe.Unmarked(a.Stages))
	for i := range pool.Runs {
		run := &pool.Runs[i]
		run.PeakMemoryBytes, run.DiskBytes = peakUsage(a.Usage, run.Run)
		run.CommitUs = whole[run.Run]
		if run.Whole != nil {
			run.CommitUs = undisturbed[run.Run]
			run.Whole.CommitUs = whole[run.Run]
		}
	}

	if a.Runs > 1 {
		sum.SteadyRuns = pool.Runs
	}
	return slices.Concat(a.SteadyReplies.Quote(findings), others)
}

// SummariseClusters fills in the parts of the summary that do not depend on the kind of load, and returns their
// findings.
func (c *Clusters) SummariseClusters(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	a := c.records[arm]
	sum.NodeSettings = a.Settings.Groups
	sum.Safety = a.Safety
	sum.Reads = a.Reads
	sum.CAS = a.CAS
	sum.Network = a.Network
	sum.Leaders = a.Leaders
	sum.Errors = observe.ErrorGroups(a.Errors, a.SteadyErrors)

	if a.Runs == 0 {
		sum.Safety.Linearizable = "unknown"
		if a.Safety.Logs != "" {
			sum.Safety.Logs = "unknown"
		}
	}

	stages := observe.Unmarked(a.Stages) // like the table of results, they cover all of the time
	sum.StagesUs = observe.StageQuantiles(stages, a.Followers, observe.PhaseSteady)
	sum.StageGroups = observe.StageGroupsOf(stages, a.Followers, observe.PhaseSteady)
	if len(a.Stages) > 0 {
		sum.StageClock = new(a.StageClock)
	}
	sum.LogWrites = a.Wire.logWritesPerCommit()
	return slices.Concat(a.Replies.Quote(arm.Findings), a.Settings.Warnings, c.judgeLeaders(arm), arm.Placing.Findings(),
		defaultLeader(arm), a.judgeReads())
}

// Write writes the distributions of the steady phases.
func (c *Clusters) Write(out *result.Writer) error {
	errs := []error{c.WriteTelemetry(out)}
	for _, arm := range c.Arms {
		if steady := observe.Pool(c.records[arm].Steady...); steady.Duration > 0 {
			name := arm.FileName()
			errs = append(errs, out.WritePercentiles("response-"+name, steady.Histograms.Response()),
				out.WritePercentiles("service-"+name, steady.Histograms.Service()))
		}
	}
	return errors.Join(errs...)
}
