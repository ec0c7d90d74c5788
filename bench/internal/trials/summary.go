package trials

import (
	"slices"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// Summarise adds the fault summaries to the common cluster summary.
func (k *Kind) Summarise(arm *experiment.Arm, sum *result.Arm) []result.Finding {
	sum.Faults = k.faults(arm)
	return append(k.Clusters.Summarise(arm, sum), observe.CoarseOutages(arm.Trials, sum.Faults)...)
}

// faults summarizes the trials by kind, in the order of the scenario.
func (k *Kind) faults(a *experiment.Arm) []result.FaultSummary {
	var summaries []result.FaultSummary
	for _, plan := range a.Scenario.Faults {
		if slices.ContainsFunc(summaries, func(f result.FaultSummary) bool { return f.Kind == plan.Kind }) {
			continue
		}

		own := slices.DeleteFunc(slices.Clone(a.Trials), func(t result.Trial) bool { return t.Kind != plan.Kind })
		byPhase := map[string][]float64{}
		for _, t := range own {
			for name, ms := range t.PhasesMs() {
				byPhase[name] = append(byPhase[name], ms)
			}
		}

		f := result.FaultSummary{Kind: plan.Kind, PhasesMs: map[string]result.Quantiles{}}
		setQuantiles(&f, own)
		f.Trials = f.OutageMs.N
		f.OutageLowMs, f.ReadOutageLowMs = observe.LowerBounds(own, f.Kind)
		for _, name := range result.PhaseNames() {
			f.PhasesMs[name] = observe.QuantilesOf(byPhase[name])
		}

		for _, t := range a.Trials {
			f.Censor(t)
		}
		setUndisturbed(&f, own)

		var under []observe.Period
		for _, u := range *k.under[a] {
			if u.Kind == plan.Kind {
				under = append(under, u.Period)
			}
		}
		if len(under) > 0 {
			f.Under = observe.Pool(under...).Sums()
			f.UnderStagesUs = observe.StageQuantiles(a.Stages, a.Followers, plan.Kind)
		}
		summaries = append(summaries, f)
	}

	return summaries
}

// setQuantiles sets the distribution of each metric of the trials in a summary.
func setQuantiles[S result.FaultSummary | result.UndisturbedTrials](summary *S, trials []result.Trial) {
	for _, field := range metric.Fault.Fields() {
		var values []float64
		for i := range trials {
			if v, ok := field.Value(&trials[i]); ok {
				values = append(values, v)
			}
		}
		if q, ok := field.Pointer(summary).(*result.Quantiles); ok {
			*q = observe.QuantilesOf(values)
		}
	}
}

// setUndisturbed records in f how the host disturbed its trials.
func setUndisturbed(f *result.FaultSummary, trials []result.Trial) {
	undisturbed := slices.DeleteFunc(slices.Clone(trials), func(t result.Trial) bool { return t.DisturbedMs > 0 })
	disturbed := len(trials) - len(undisturbed)
	f.Disturbed = 4*disturbed > len(trials)

	if disturbed > 0 && f.NoFailover == nil && float64(len(undisturbed)) >= finding.UndisturbedMin*float64(len(trials)) {
		f.Undisturbed = &result.UndisturbedTrials{}
		setQuantiles(f.Undisturbed, undisturbed)
		f.Undisturbed.OutageLowMs, f.Undisturbed.ReadOutageLowMs = observe.LowerBounds(undisturbed, f.Kind)
	}
}
