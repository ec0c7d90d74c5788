package inproc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/nodesettings"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/server"
)

// Kind implements the in-process experiment, in which all nodes run in this process.
type Kind struct {
	*experiment.Experiment
	systems []Candidate
	arms    map[*experiment.Arm]*armRuns
}

// armRuns holds the measurements of an arm, in run order.
type armRuns struct {
	Closed   [][]result.ClosedPoint
	Open     [][]result.OpenPoint
	Missed   []missedRate
	Queueing []float64 // per run: ratio of median to minimum service time
	Used     nodesettings.Record
}

// missedRate is a validity condition that a rate of the open loop violated.
type missedRate struct {
	Rate scenario.Rate
	Why  result.Finding
}

// New returns the Kind for an experiment. systems are available in addition to the built-in ones.
func New(e *experiment.Experiment, systems []Candidate) *Kind {
	return &Kind{Experiment: e, systems: systems, arms: experiment.TrackEach[armRuns](e)}
}

// Measure executes all runs.
func (k *Kind) Measure(ctx context.Context) error {
	return k.EachRun(ctx, func(ctx context.Context, arm *experiment.Arm, number int, dir string) error {
		suspension := hostwatch.WatchSuspension()
		err := k.runInproc(ctx, arm, number, dir)
		suspended := suspension.Stop(number)
		if !errors.Is(err, experiment.ErrAgain) {
			arm.Findings = append(arm.Findings, suspended...)
		}
		return err
	})
}

// Summarise summarizes an arm.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	findings := slices.Concat(arm.Findings, k.arms[arm].Used.Warnings)
	report := func(code result.FindingCode, values finding.Values) {
		findings = append(findings, result.NewFinding(code, 0, values))
	}
	sums := k.arms[arm]
	sum.Closed = result.ClosedMedians(sums.Closed)
	sum.ClosedRuns = sums.Closed
	sum.Open = result.OpenMedians(sums.Open)
	sum.OpenRuns = sums.Open
	sum.NodeSettings = sums.Used.Groups
	sum.Faults = stopsOf(arm.Trials)

	if c, err := k.candidate(arm.Scenario); err == nil && len(c.Settings) > 0 {
		sum.Config["settings"] = c.Settings
	}
	if len(sum.Closed) == 0 {
		report(finding.NothingMeasured, nil)
	}
	if ratio := observe.MedianOf(sums.Queueing).Median; ratio != nil && *ratio < finding.QueueingMin {
		report(finding.ConcurrencyLimit,
			finding.Values{"clients": slices.Max(arm.Scenario.Closed.Proposers), "ratio": *ratio})
	}

	nobody := k.unsustainedRates()
	for i, p := range sum.Open {
		if rate := arm.Scenario.Open.Rates[i]; nobody[rate] {
			findings = append(findings, notSustained(rate, p.Why, sums.Missed))
		}
	}
	return findings
}

// notSustained returns the finding for a rate that no arm sustained. Its severity is overload, or invalid if a run was
// invalid for another reason.
func notSustained(rate scenario.Rate, why string, missed []missedRate) result.Finding {
	f := result.NewFinding(finding.RateNotSustained, 0, finding.Values{finding.At: openLoopAt(rate), finding.Detail: why})
	for _, m := range missed {
		if m.Rate != rate {
			continue
		}
		if m.Why.Severity == result.SeverityInvalid {
			f.Severity = m.Why.Severity
		}
		if m.Why.Noise() {
			f.Values[finding.Noisy] = true
		}
	}
	return f
}

// Write does nothing, because this kind has no files of its own.
func (k *Kind) Write(*result.Writer) error { return nil }

// runInproc measures one system in this process: the closed loop, the open loop, and leader failover.
func (k *Kind) runInproc(ctx context.Context, arm *experiment.Arm, number int, dir string) (err error) {
	s := arm.Scenario
	k.Progress.Phase(observe.PhaseStart, 0, 0)
	candidate, err := k.candidate(s)
	if err != nil {
		return err
	}
	runtime.GC() // do not charge this system for the previous one's garbage

	boot, cancel := context.WithTimeout(ctx, experiment.BootMax)
	defer cancel()

	system, err := candidate.Start(boot, SystemOptions{
		Dir:         dir,
		Nodes:       s.Nodes,
		Heartbeat:   time.Duration(s.Heartbeat),
		ElectionMin: time.Duration(s.Election.Min),
		ElectionMax: time.Duration(s.Election.Max),
	})
	if err != nil {
		return fmt.Errorf("start %s: %w", s.System, err)
	}
	defer func() {
		if closeErr := system.Close(); errors.Is(err, experiment.ErrAgain) && closeErr != nil {
			err = closeErr
		} else {
			err = errors.Join(err, closeErr)
		}
	}()

	if err := k.arms[arm].noteSettings(boot, system); err != nil {
		return fmt.Errorf("read the settings of %s: %w", s.System, err)
	}

	from := k.Clock.Now()
	sums := *k.arms[arm]
	findings := len(arm.Findings)
	if err := k.runClosed(ctx, arm, number, system); errors.Is(err, errAbandoned) {
		*k.arms[arm], arm.Findings = sums, arm.Findings[:findings]
		return experiment.ErrAgain
	} else if err != nil {
		return err
	}

	host := k.Host.Between(from, k.Clock.Now())
	points := k.arms[arm].Closed[len(sums.Closed)]
	own := len(arm.Findings)
	why := host.Foreign()
	for i := range points {
		points[i].Disturbed = len(why) > 0
	}

	if k.Paired() {
		why = nil
	}
	if last := points[len(points)-1]; k.Replace(arm, number, why, closedNote(last),
		finding.Values{"achieved_per_s": last.PerS, "p50_us": last.P50Us}) {
		*k.arms[arm], arm.Findings = sums, slices.Delete(arm.Findings, findings, own)
		return experiment.ErrAgain
	}

	k.AddMeasured(host)
	if err := k.runOpen(ctx, arm, number, system); err != nil {
		return err
	}
	return k.runStops(ctx, arm, number, system)
}

// noteSettings records what a system runs with. Its nodes share this process and their options, so the leader reports
// for all.
func (a *armRuns) noteSettings(ctx context.Context, system System) error {
	own, ok := system.(raftmarkSystem)
	if !ok {
		a.Used.AddRuntime(server.RuntimeOf(nil))
		return nil
	}
	leader, err := own.Inproc.Leader(ctx)
	if err != nil {
		return err
	}
	a.Used.Add(new(leader.Status()))
	return nil
}

// candidate returns the system that a scenario names.
func (k *Kind) candidate(s scenario.Scenario) (Candidate, error) {
	for _, c := range slices.Concat(builtinSystems(s), k.systems) {
		if c.Name == s.System {
			return c, nil
		}
	}
	return Candidate{}, &scenario.FieldError{
		Field: "system",
		Value: strconv.Quote(s.System),
		Bound: "one that the runner has",
	}
}

// runClosed measures the closed loop at each concurrency level and payload size.
func (k *Kind) runClosed(ctx context.Context, arm *experiment.Arm, number int, system System) error {
	closed := arm.Scenario.Closed
	if _, ok := system.(batcher); closed.Batch > 1 && !ok {
		return fmt.Errorf("closed.batch: %d, but %s takes one command at a time", closed.Batch, arm.Scenario.System)
	}

	var points []result.ClosedPoint
	sums := k.arms[arm]
	defer func() { sums.Closed = append(sums.Closed, points) }()

	for at, payload := range scenario.SizesOf(closed) {
		for _, n := range closed.Proposers {
			k.Progress.Phase(fmt.Sprintf("%d proposers, %s", n, payload), 0, 0)
			loop := newClosedLoop(system, n, max(1, closed.Batch), int(payload), closed.Saturate)
			warmup := time.Duration(closed.Warmup)
			duration := time.Duration(closed.Duration)
			if err := loop.measure(ctx, arm.Participant, warmup, duration); err != nil {
				return err
			}

			point, queueing := loop.result()
			if at == 0 && n == slices.Max(closed.Proposers) && point.N > 0 {
				sums.Queueing = append(sums.Queueing, queueing)
			}

			k.Note(arm, "%d proposers, %s: %s", cmp.Or(point.Active, n), payload, closedNote(point))
			points = append(points, point)

			// These findings concern one system, so the measurement continues.
			at := fmt.Sprintf("closed loop of %d proposers, %s", n, payload)
			if point.Why != "" {
				arm.Report(finding.ClosedLoopStalled, number, finding.Values{finding.At: at, finding.Detail: point.Why})
			}
			if point.Failed > 0 {
				arm.Report(finding.ProposalsFailed, number,
					finding.Values{finding.At: at, "failed": point.Failed, finding.Detail: point.Failure})
			}
		}
	}

	return nil
}

// closedNote formats a closed-loop measurement for the progress output.
func closedNote(p result.ClosedPoint) string {
	if p.Why != "" {
		return p.Why
	}
	p99 := "-"
	if p.P99Us != nil {
		p99 = experiment.ShortUs(int64(*p.P99Us))
	}
	return fmt.Sprintf("%.0f/s  p50 %s  p99 %s", p.PerS, experiment.ShortUs(int64(p.P50Us)), p99)
}

// unsustainedRates returns the open-loop rates that no arm sustained.
func (k *Kind) unsustainedRates() map[scenario.Rate]bool {
	nobody := map[scenario.Rate]bool{}
	for arm, sums := range k.arms {
		for i := range result.OpenMedians(sums.Open) {
			nobody[arm.Scenario.Open.Rates[i]] = true
		}
	}
	for arm, sums := range k.arms {
		for i, p := range result.OpenMedians(sums.Open) {
			if p.Valid() {
				delete(nobody, arm.Scenario.Open.Rates[i])
			}
		}
	}
	return nobody
}
