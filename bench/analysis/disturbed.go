package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// AbsoluteMetrics is like [Metrics], for comparisons with another result. Like the numbers of a report, it omits
// disturbed time and runs, and keeps all trials.
func AbsoluteMetrics(r *result.Result, arm *result.Arm) []Metric {
	undisturbed := arm.Undisturbed()
	undisturbed.Faults = arm.Faults
	return markBounds(Metrics(r, &undisturbed), &undisturbed)
}

// WholeMetrics returns the metrics on which a gate may pass. Unlike [Metrics], it also keeps the disturbed time of a
// saturation search and of a transport benchmark.
func WholeMetrics(r *result.Result, arm *result.Arm) []Metric {
	return Metrics(withAllRows(r), new(arm.Whole()))
}

// withAllRows returns a copy of the result in which no row of a transport benchmark counts as disturbed.
func withAllRows(r *result.Result) *result.Result {
	all := *r
	all.Exchange = slices.Clone(r.Exchange)
	for i := range all.Exchange {
		all.Exchange[i].Foreign = 0
	}
	return &all
}

// UndisturbedMetrics returns the metrics on which a gate may fail. Unlike [AbsoluteMetrics], it also omits disturbed
// trials, and its values keep the numbers of their rounds.
func UndisturbedMetrics(r *result.Result, arm *result.Arm) []Metric {
	kept := map[string][]int{ // the remaining rounds, by Key.At
		"": roundsWithout(arm.SteadyRuns, func(run result.SteadyRun) bool { return run.Disturbed }),
	}
	for _, rate := range StepRates(arm) {
		kept[AtRate(rate)] = kept[""]
	}
	omitsClosed := len(arm.QuotableClosedRuns()) < len(arm.ClosedRuns)
	for _, p := range arm.Closed {
		kept[ClosedPoint(p)] = roundsWithout(arm.ClosedRuns, func(run []result.ClosedPoint) bool {
			return omitsClosed && len(run) > 0 && run[0].Disturbed
		})
	}

	own := *r
	own.Trials = nil
	for _, f := range arm.Faults {
		other := func(t result.Trial) bool { return t.Arm != arm.Name || t.Kind != f.Kind }
		omitted := func(t result.Trial) bool { return t.DisturbedMs > 0 && f.Undisturbed != nil }
		trials := slices.DeleteFunc(slices.Clone(r.Trials), other)
		kept[f.Kind] = roundsWithout(trials, omitted)
		own.Trials = append(own.Trials, slices.DeleteFunc(trials, omitted)...)
	}

	undisturbed := arm.Undisturbed()
	all := markBounds(Metrics(&own, &undisturbed), &undisturbed)
	for _, m := range all {
		renumber(m.Rounds, kept[m.At])
		renumber(m.Long, kept[m.At])
	}
	return all
}

// roundsWithout returns the 1-based positions of the values that are not omitted.
func roundsWithout[T any](all []T, omitted func(T) bool) (rounds []int) {
	for i, v := range all {
		if !omitted(v) {
			rounds = append(rounds, i+1)
		}
	}
	return rounds
}

// renumber replaces 1-based positions in kept with the rounds at those positions.
func renumber(positions, kept []int) {
	for i, at := range positions {
		if at >= 1 && at <= len(kept) {
			positions[i] = kept[at-1]
		}
	}
}

// markBounds sets Disturbed in the arm's metrics that have too little undisturbed time, and removes the numbers of
// stalls, which cover all of it.
func markBounds(all []Metric, arm *result.Arm) []Metric {
	disturbed := map[string]bool{"": arm.Steady != nil && arm.Steady.Disturbed}
	for _, rate := range StepRates(arm) {
		disturbed[AtRate(rate)] = disturbed[""]
	}
	for _, p := range arm.Closed {
		disturbed[ClosedPoint(p)] = p.Disturbed
	}
	for _, f := range arm.Faults {
		disturbed[f.Kind] = f.Disturbed
	}

	for i, m := range all {
		all[i].Stalls = 0
		all[i].Disturbed = disturbed[m.At] && m.Definition().Timed()
	}
	return all
}
