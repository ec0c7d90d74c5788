package analysis

import (
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/result"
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
