package analysis

import (
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// AtRate returns the [Key.At] value for the steps of a load that have the given rate.
func AtRate(perS float64) string { return "rate=" + strconv.FormatFloat(perS, 'f', -1, 64) + "/s" }

// StepRates returns the rates by which an arm's steps are pooled, in ascending order. It returns nil unless there are
// several.
func StepRates(arm *result.Arm) (rates []float64) {
	for i := range arm.SteadyRates {
		rates = append(rates, arm.SteadyRates[i].RatePerS)
	}
	slices.Sort(rates)
	if rates = slices.Compact(rates); len(rates) < 2 {
		return nil
	}
	return rates
}

// addRates adds the response times of a run at each rate of its steps.
func (ms *metrics) addRates(arm *result.Arm, run *result.SteadyRun, overloaded bool) {
	if StepRates(arm) == nil {
		return
	}

	for i := range arm.SteadyRates {
		if p := &arm.SteadyRates[i]; p.Run == max(1, run.Run) {
			at := AtRate(p.RatePerS)
			ms.addQuantile(Key{metric.ResponseP50, at}, p.ResponseUs.P50, run, overloaded, p.NotOK > 0)
			ms.addQuantile(Key{metric.ResponseP99, at}, p.ResponseUs.P99, run, overloaded, p.NotOK > 0)
		}
	}
}
