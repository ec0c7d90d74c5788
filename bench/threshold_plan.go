package bench

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

func (t Threshold) namesFault(kind string) bool {
	return t.OfFault() && (t.At == kind || (t.At == "" && kind != faultkind.NoOp))
}

// plannedTrials returns the trials per run of each kind of fault that the threshold names.
func (t Threshold) plannedTrials(s Scenario) map[string]int {
	trials := map[string]int{}
	always := t.Metric != metric.Leaderless
	for _, p := range s.Faults {
		if t.namesFault(p.Kind) && (always || (!faultkind.Survived(p.Kind) && !faultkind.IsMixed(p.Kind))) {
			trials[p.Kind] += p.Trials
		}
	}
	if t.Metric == metric.Outage && s.Stops != nil && t.namesFault(faultkind.LeaderStop) {
		trials[faultkind.LeaderStop] = s.Stops.Trials
	}
	return trials
}

// armsOf returns the arms of a scenario, or the scenario itself if it has an error, which Run reports.
func armsOf(s Scenario) []scenario.Arm {
	s.Thresholds = nil // each arm would copy them, for each of them
	arms, err := scenario.Arms(s)
	if err != nil {
		return []scenario.Arm{{Scenario: s}}
	}
	return arms
}

// share returns the fraction of an arm's operations that the metric covers.
func (t Threshold) share(arm Scenario) float64 {
	clients := t.clientShare(arm)
	switch reads := arm.Load.ReadShare; {
	case t.Definition().PartOf == "":
		return clients
	case t.Operations() == "reads":
		return clients * reads
	default:
		return clients * (1 - reads)
	}
}

// clientShare returns the fraction of an arm's clients that the threshold covers.
func (t Threshold) clientShare(arm Scenario) float64 {
	if t.Region() == "" {
		return 1
	}
	for _, region := range scenario.ClientRegions(arm) {
		if region.Name == t.Region() {
			return region.Share
		}
	}
	return 0
}

// Possible returns an error that wraps gate.ErrNotMeasured if no arm of the scenario will measure the metric.
func (t Threshold) Possible(s Scenario) error {
	err := t.NotMeasured()
	if t.measuredBy(s) {
		err = t.observableIn(s)
	}
	if err == nil {
		return nil
	}
	return t.located(fmt.Errorf("scenario %s: %w", s.Name, err))
}

// observableIn returns an error if the metric needs access to the nodes that no arm has.
func (t Threshold) observableIn(s Scenario) error {
	var observes func(Scenario) bool
	var needs string
	switch t.Metric {
	case metric.Named(metric.CommitP50).Family():
		observes = func(arm Scenario) bool { return !scenario.Foreign(arm) }
		needs = "raftmark's own nodes, without --system or --targets"
	case metric.PeakMemory, metric.DiskUse:
		observes = scenario.MeasuresUsage
		needs = "nodes that the benchmark starts on this host, or with --system"
	default:
		return nil
	}

	if slices.ContainsFunc(armsOf(s), func(a scenario.Arm) bool { return observes(a.Scenario) }) {
		return nil
	}
	return fmt.Errorf("threshold %q: %w: it needs %s", t.Text, gate.ErrNotMeasured, needs)
}

func (t Threshold) measuredBy(s Scenario) bool {
	if s.Safety != nil || !slices.ContainsFunc(armsOf(s), func(a scenario.Arm) bool { return t.share(a.Scenario) > 0 }) {
		return false
	}
	if t.LimitsErrors() {
		return t.errorsPossible(s)
	}
	if t.Region() != "" {
		return scenario.HasSteady(s)
	}

	m := t.Definition()
	closed := slices.ContainsFunc(metric.Closed.Fields(), func(f metric.Field) bool {
		return t.Matches(f.Name, t.At)
	})
	return len(t.plannedTrials(s)) > 0 || (m.In(metric.Steady) && t.At == "" && scenario.HasSteady(s)) ||
		(closed && (s.Closed != nil || (s.Capacity != nil && m.Name != metric.Allocations)) &&
			t.At != analysis.Knee) ||
		(m.In(metric.Knee) && s.Saturation != nil && t.Includes(analysis.Knee))
}

// Decidable returns an error if an arm of the scenario will have too few trials or operations to estimate the
// threshold's quantile, so that the threshold can never pass. The error states the required sample size.
func (t Threshold) Decidable(s Scenario) error {
	if t.LimitsErrors() {
		return t.errorsDecidable(s)
	}

	q, _ := metric.QuantileOf(t.Statistic)
	if q == 0 || q == 1 { // any sample has a minimum and a maximum
		return nil
	}

	needed := stats.MinSample(q)
	runs := max(1, s.Runs)
	refuse := func(n int, what, fix string) error {
		return fmt.Errorf("threshold %q cannot pass: %s needs %d %s per arm, and scenario %s has %d; %s, or raise "+
			"--runs", t.Text, t.Statistic, needed, what, s.Name, n, fix)
	}
	for _, arm := range armsOf(s) {
		a := arm.Scenario
		trials := t.plannedTrials(a)
		for _, kind := range gate.FaultKinds() {
			if n, ok := trials[kind]; ok && n*runs < needed {
				key := "--trials"
				if kind == faultkind.LeaderStop {
					key = "stops.trials"
				}
				return refuse(n*runs, "trials of "+kind, fmt.Sprintf("set %s to %d", key, (needed+runs-1)/runs))
			}
		}

		n := float64(runs) * t.share(a) * steadyOperations(a)
		if !t.OfFault() && scenario.HasSteady(a) && a.Course == nil && t.share(a) > 0 && n < float64(needed) {
			return refuse(int(n), t.Operations(), "raise --duration or --rate")
		}
	}

	return nil
}

// steadyOperations returns the number of operations that are due in the steady phase of one run.
func steadyOperations(arm Scenario) float64 {
	return loadgen.Options{
		Rate:     float64(arm.Load.Rate),
		RampTo:   float64(arm.Load.RampTo),
		Schedule: loadgen.ScheduleKind(arm.Load.Schedule),
		Steps:    arm.Load.Steps,
		Repeat:   true,
		Duration: time.Duration(arm.Steady),
	}.Operations()
}

// errorsPossible reports whether a scenario counts the operations that a threshold on the error rate selects.
func (t Threshold) errorsPossible(s Scenario) bool {
	switch {
	case t.At == "":
		return s.Capacity != nil || scenario.HasSteady(s)
	case strings.Contains(t.At, "="):
		return slices.ContainsFunc(armsOf(s), func(arm scenario.Arm) bool { return t.selectsLevelOf(arm.Scenario) })
	default:
		return slices.ContainsFunc(s.Faults, func(p scenario.FaultPlan) bool { return p.Kind == t.At })
	}
}

// selectsLevelOf reports whether the threshold covers a level of the scenario's closed loop.
func (t Threshold) selectsLevelOf(s Scenario) bool {
	return s.Capacity != nil && slices.ContainsFunc(s.Capacity.Clients, func(clients int) bool {
		level := result.ClosedPoint{Proposers: clients, PayloadBytes: int(s.Load.Payload)}
		return t.Includes(analysis.ClosedPoint(level))
	})
}

// errorsDecidable returns an error if the steady phases of an arm will have too few operations for a pass.
func (t Threshold) errorsDecidable(s Scenario) error {
	for _, arm := range armsOf(s) {
		a := arm.Scenario
		n := float64(max(1, s.Runs)) * steadyOperations(a)
		if t.At == "" && scenario.HasSteady(a) && a.Course == nil && n < t.OperationsNeeded() {
			return fmt.Errorf("threshold %q cannot pass: it needs %.0f operations per arm, and scenario %s has %.0f; "+
				"raise --duration, --rate or --runs", t.Text, t.OperationsNeeded(), s.Name, n)
		}
	}
	return nil
}
