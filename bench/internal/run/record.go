package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/audit"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/nodesettings"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/analysis/series"
	"github.com/raftmark/raftmark/internal/spill"
	"github.com/raftmark/raftmark/loadgen"
)

// record accumulates the measurements of an arm's runs.
type record struct {
	*experiment.Arm
	steady     *observe.Steady
	steps      []result.SteadyStep
	wire       wireCost         // network traffic of the steady phases
	network    []result.Network // one per run
	leaders    []result.RunLeader
	stageClock *result.StageClock // nil if no stages were traced
	recorded   []Recorded
	safety     result.Safety
	reads      result.ReadCounts
	cas        result.CASCounts
	usage      []result.NodeUsage
	settings   nodesettings.Record
	runs       int // number of recorded runs

	errors, steadyErrors   observe.Errors
	replies, steadyReplies observe.Replies
}

func newRecord(arm *experiment.Arm) *record {
	a := &record{Arm: arm, steady: observe.NewSteady(), safety: result.Safety{Linearizable: "ok", Logs: "ok"}}
	if scenario.Foreign(arm.Scenario) {
		a.safety.Logs = "" // other systems do not expose their logs
	}
	a.steady.Moves = scenario.Moves(arm.Scenario.Load)
	return a
}

// take records a run, complete or not, and writes its operations.
func (a *record) take(r *Run, p Procedure, ops *result.OpsWriter) error {
	// Round up to whole bins, so that the next run's bins are contiguous with these.
	bins := (r.To - r.from + observe.BinWidth - 1) / observe.BinWidth
	a.Follow(r.from, bins*observe.BinWidth)
	a.runs++
	if r.SteadyTo > r.SteadyFrom {
		a.steady.Host = r.Host
		a.steady.Add(r.Number, r.steadyPhase())
		a.steady.Amend(r.committedPerS, r.inflated)
		a.Disturbed = a.steady.Disturbed()
		r.Stages.MarkDisturbed(r.interferenceOnHost().Foreign)
	}

	a.recordSteps(r)
	a.recordReads(r)
	a.usage = append(a.usage, r.usage...)
	for i := range r.started {
		a.settings.Add(&r.started[i])
	}

	checked := r.checker.Outcome()
	r.Errors = append(r.Errors, checked.Errors...)
	a.errors = append(a.errors, r.Errors...)
	a.steadyErrors = append(a.steadyErrors, r.steadyErrors...)
	a.replies.Add(r.Number, r.Errors)
	a.steadyReplies.Add(r.Number, r.steadyErrors)
	a.wire.add(r.wire)
	if r.network != nil {
		a.network = append(a.network, *r.network)
	}

	a.Timeline = append(a.Timeline, observe.Timeline(r.Ops, r.resolution(p), a.Clock)...)
	p.Record(a.Arm)
	a.recordLeaders(r)
	a.recordEvents(r)
	a.recordStages(&r.Stages)
	a.recordTelemetry(r)
	a.addSafety(checked.Safety)
	for _, row := range checked.Chains {
		row.Arm = a.Name
		a.Chains = append(a.Chains, row)
	}

	a.Findings = append(a.Findings, r.Findings...)
	return a.writeOps(r, p, ops)
}

// Summarise summarizes an arm, including its steady phases.
func (c *Clusters) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	others := c.SummariseClusters(arm, sum)
	a := c.records[arm]
	steady, findings := a.steady.Summary()
	sum.Steady = steady
	sum.Wire = a.wire.perCommit()
	sum.Connections = a.steady.Histograms.Stats().Connections
	sum.SteadySteps = a.steps
	sum.Usage = a.usage

	if steady != nil {
		steady.PeakMemoryBytes, steady.DiskBytes = peakUsage(a.usage, 0)
		steady.CommitUs = sum.StagesUs["answered"]
	}
	if steady != nil && steady.Whole != nil {
		steady.Whole.CommitUs = observe.StageQuantiles(observe.Unmarked(a.Stages), nil, observe.PhaseSteady)["answered"]
	}

	undisturbed := observe.CommitsByRun(a.Stages)
	whole := observe.CommitsByRun(observe.Unmarked(a.Stages))
	for i := range a.steady.Runs {
		run := &a.steady.Runs[i]
		run.PeakMemoryBytes, run.DiskBytes = peakUsage(a.usage, run.Run)
		run.CommitUs = whole[run.Run]
		if run.Whole != nil {
			run.CommitUs = undisturbed[run.Run]
			run.Whole.CommitUs = whole[run.Run]
		}
	}

	if a.runs > 1 {
		sum.SteadyRuns = a.steady.Runs
	}
	return slices.Concat(a.steadyReplies.Quote(findings), others)
}

// SummariseClusters fills in the parts of the summary that do not depend on the kind of load, and returns their
// findings.
func (c *Clusters) SummariseClusters(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	a := c.records[arm]
	sum.NodeSettings = a.settings.Groups
	sum.Safety = a.safety
	sum.Reads = a.reads
	sum.CAS = a.cas
	sum.Network = a.network
	sum.Leaders = a.leaders
	sum.Errors = observe.ErrorGroups(a.errors, a.steadyErrors)

	if a.runs == 0 {
		sum.Safety.Linearizable = "unknown"
		if a.safety.Logs != "" {
			sum.Safety.Logs = "unknown"
		}
	}

	stages := a.QuotableStages()
	sum.StagesUs = observe.StageQuantiles(stages, a.Followers, observe.PhaseSteady)
	sum.StageGroups = observe.StageGroupsOf(stages, a.Followers, observe.PhaseSteady)
	sum.StageClock = a.stageClock
	sum.LogWrites = a.wire.logWritesPerCommit()
	return slices.Concat(a.replies.Quote(arm.Findings), a.settings.Warnings, c.judgeLeaders(arm), a.judgeReads())
}

// recordStages adds the stage traces of a run.
func (a *record) recordStages(s *observe.StageRecord) {
	for _, row := range s.Rows {
		row.Arm = a.Name
		a.Stages = append(a.Stages, row)
	}

	for _, row := range s.Followers {
		row.Arm = a.Name
		a.Followers = append(a.Followers, row)
	}

	a.Findings = append(a.Findings, s.Findings...)
	if len(s.Rows) == 0 {
		return
	}
	if a.stageClock == nil {
		a.stageClock = &result.StageClock{}
	}

	c := a.stageClock
	c.ErrorUs = max(c.ErrorUs, s.ClockErrorUs)
	c.Steps += s.Steps
	c.Disordered += s.Disordered
}

func (a *record) recordEvents(r *Run) {
	first := len(a.Events)
	a.Events = append(a.Events, result.Event{
		Arm:    a.Name,
		TimeUs: a.Clock.Us(r.from),
		Kind:   result.EventRun,
		Note:   fmt.Sprintf("run %d; the machine's clock reads %d us%s", r.Number, r.from.Microseconds(), r.keysNote()),
	})

	for i := range r.Events {
		e := &r.Events[i]
		a.Events = append(a.Events, result.Event{
			Arm:    a.Name,
			TimeUs: a.Clock.Us(e.At),
			Node:   e.Node,
			Kind:   string(e.Event.Kind),
			Term:   uint64(e.Event.Term),
			Leader: uint64(e.Event.Leader),
			Index:  uint64(e.Event.Index),
			Peer:   uint64(e.Event.Peer),
			Note:   e.Note(),
		})
	}

	for _, act := range r.Actions {
		a.Events = append(a.Events, result.Event{
			Arm:    a.Name,
			TimeUs: a.Clock.Us(act.At),
			Node:   act.Node,
			Kind:   act.Kind,
			Note:   act.Note,
		})
	}
	slices.SortStableFunc(a.Events[first:], func(x, y result.Event) int { return cmp.Compare(x.TimeUs, y.TimeUs) })
}

func (a *record) addSafety(s result.Safety) {
	s.Linearizable = cmp.Or(s.Linearizable, string(check.VerdictUnknown)) // the run was not checked
	if !scenario.Foreign(a.Scenario) {
		s.Logs = cmp.Or(s.Logs, string(check.VerdictUnknown))
	}
	a.safety = audit.Sum(a.safety, s)
}

// resolution returns how much detail is stored of a run that has ended.
func (r *Run) resolution(p Procedure) observe.Resolution {
	return observe.NewResolution(&r.Phases, p.Whole, r.from, r.To)
}

// writeOps writes a run's operations: all of them where [Procedure.Whole] is true, and a sample elsewhere.
func (a *record) writeOps(r *Run, p Procedure, ops *result.OpsWriter) error {
	ratio := r.resolution(p).Sampler()
	for e := range r.Ops.All() {
		oneIn := ratio(e.Intended)
		if e.Seq%uint64(oneIn) != 0 {
			continue
		}

		row := result.OpRow{
			Arm:          a.Name,
			Kind:         e.Kind.String(),
			IntendedUs:   a.Clock.Us(e.Intended),
			SentUs:       a.Clock.Us(e.Sent),
			DoneUs:       a.Clock.Us(e.Done),
			Outcome:      e.Outcome.String(),
			Attempts:     int(e.Attempts),
			Redirects:    int(e.Redirects),
			SampledOneIn: oneIn,
		}

		if e.Outcome == loadgen.Shed {
			row.SentUs = -1
			row.DoneUs = -1
		}
		if err := ops.Write(row); err != nil {
			return err
		}
	}

	return nil
}

// recordSteps summarizes each load step of a run separately, assigning operations by intended start.
func (a *record) recordSteps(r *Run) {
	from, to := r.window.Window()
	if r.SteadyTo == 0 || to <= from {
		return
	}

	for i, step := range r.Scenario.Load.Steps {
		end := min(from+step.For, to)
		if end <= from {
			return
		}

		stats := r.Ops.Stats(from, end)
		a.steps = append(a.steps, result.SteadyStep{
			Run:             r.Number,
			Step:            i + 1,
			RatePerS:        step.Rate,
			OfferedPerS:     stats.OfferedPerS,
			AchievedPerS:    stats.AchievedPerS,
			ResponseUs:      result.Quantiles(stats.ResponseUs),
			NotOK:           stats.NotOK(),
			ReadResponseUs:  result.Quantiles(stats.ReadResponseUs),
			WriteResponseUs: result.Quantiles(stats.WriteResponseUs),
		})

		from = end
	}
}

// Clusters measures the arms of an experiment on a fresh multi-process cluster per run, and records the results. A
// [Procedure] defines what happens in a run.
type Clusters struct {
	*experiment.Experiment
	procedure func(*Run) Procedure
	records   map[*experiment.Arm]*record
}

// NewClusters returns a Clusters that calls p to create the procedure of each run.
func NewClusters(e *experiment.Experiment, p func(*Run) Procedure) *Clusters {
	return &Clusters{Experiment: e, procedure: p, records: experiment.Each(e, newRecord)}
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
		r.profile = c.Profile
		r.Repeatable = c.RepeatsLeft > 0 && time.Duration(r.Scenario.Steady) < series.LongRun
		r.steadyOnly = arm.SteadyOnly
		r.participant = arm.Participant
		r.paired = c.Paired()

		closeSeries, err := c.openSeries(arm, r)
		if err != nil {
			return err
		}
		defer func() { err = including(err, closeSeries()) }()

		p := c.procedure(r)
		err = r.execute(ctx, func(ctx context.Context) (*sut.Cluster, error) {
			return sut.Start(ctx, c.Experiment, dir, arm, r.Seed)
		}, p)

		return c.conclude(arm, r, p, err)
	})
}

// conclude records a run that has ended with err, unless it must be repeated.
func (c *Clusters) conclude(arm *experiment.Arm, r *Run, p Procedure, err error) error {
	if r.sliced != nil {
		r.sliced.stitch()
	}
	if c.again(arm, r, err) {
		return experiment.ErrAgain
	}

	timed := r.SteadyTo > r.SteadyFrom && arm.Scenario.Safety == nil
	if timed {
		c.AddMeasured(r.hostUntil(r.To))
	}

	before := len(arm.Findings)
	histories := make(chan error, 1) // they take as long as all other records
	go func() { histories <- r.checker.WriteHistories(arm, c.Writer) }()
	err = errors.Join(err, c.records[arm].take(r, p, c.Ops))
	if runs := c.records[arm].steady.Runs; timed && c.Pairs == nil {
		c.Note(arm, "steady state: %s", r.steadySummary(runs[len(runs)-1]))
	}

	arm.KeepData = arm.Product != nil && r.needsLogs(arm.Findings[before:])
	return errors.Join(err, observe.WriteIntervals(c.Intervals, arm.Clock, r.Ops, r.resolution(p)), <-histories)
}

// steadySummary describes the steady phase in one line, with the latencies that were recorded for it.
func (r *Run) steadySummary(recorded result.SteadyRun) string {
	s := r.steady()
	s.ResponseUs = loadgen.Quantiles(recorded.ResponseUs)
	text := experiment.Summary(s)
	if recorded.Whole != nil {
		text += " (undisturbed time)"
	}

	if perS, ok := analysis.Committed(&result.Steady{
		OfferedPerS:   s.OfferedPerS,
		AchievedPerS:  s.AchievedPerS,
		CommittedPerS: r.committedPerS,
		Failed:        s.Failed,
		Unknown:       s.Unknown,
	}); ok {
		text = fmt.Sprintf("committed %.0f/s, acknowledged in time %s", perS, text)
	}
	return text
}

// Write writes the distributions of the steady phases.
func (c *Clusters) Write(out *result.Writer) error {
	errs := []error{c.WriteTelemetry(out)}
	for _, arm := range c.Arms {
		if steady := c.records[arm].steady; steady.Duration > 0 {
			for _, name := range arm.ExportNames() {
				errs = append(errs, out.WritePercentiles("response-"+name, steady.Quotable().Response()),
					out.WritePercentiles("service-"+name, steady.Quotable().Service()))
			}
		}
	}
	return errors.Join(errs...)
}

// needsLogs reports whether the user needs the servers' logs to understand the run: an operation of the steady phase
// failed, or a finding other than measurement noise makes the run invalid.
func (r *Run) needsLogs(findings []result.Finding) bool {
	pinned := r.Scenario.Safety != nil // followers refuse the operations of pinned clients
	findings = validity.Judge(findings, validity.Conditions{Scenario: r.Scenario})
	return (!pinned && r.steady().NotOK() > 0) || slices.ContainsFunc(findings, func(f result.Finding) bool {
		return f.Severity == result.SeverityInvalid && !f.Noise()
	})
}
