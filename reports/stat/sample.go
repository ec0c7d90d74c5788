package stat

import (
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

// Sample is a sorted sample.
type Sample []float64

// Sorted returns a sorted copy of the values.
func Sorted(values []float64) Sample { return slices.Sorted(slices.Values(values)) }

// Min returns the smallest value, or false if the sample is empty.
func (s Sample) Min() (float64, bool) {
	if len(s) == 0 {
		return 0, false
	}
	return s[0], true
}

// Max returns the largest value, or false if the sample is empty.
func (s Sample) Max() (float64, bool) {
	if len(s) == 0 {
		return 0, false
	}
	return s[len(s)-1], true
}

// Quantile returns the q-quantile, or false if the sample is too small for its 95% confidence interval.
func (s Sample) Quantile(q float64) (float64, bool) {
	if len(s) < stats.MinSample(q) {
		return 0, false
	}
	return s.OrderStatistic(q), true
}

// OrderStatistic is like Quantile, but does not enforce a minimum sample size. It is intended for charts. The sample
// must not be empty.
func (s Sample) OrderStatistic(q float64) float64 { return stats.Quantile(s, q) }

// Interval returns two values of the sample that enclose the true q-quantile with a probability of at least 95%. ok is
// false if the sample is too small.
func (s Sample) Interval(q float64) (low, high float64, ok bool) { return stats.QuantileInterval(s, q) }

// Step is a step of an empirical CDF: the fraction P of the sample is at most X.
type Step struct{ X, P float64 }

// ECDF returns the steps of the empirical distribution function in ascending order, one per distinct value.
func (s Sample) ECDF() []Step {
	var steps []Step
	for i, x := range s {
		p := float64(i+1) / float64(len(s))
		if len(steps) > 0 && steps[len(steps)-1].X == x {
			steps[len(steps)-1].P = p
			continue
		}
		steps = append(steps, Step{X: x, P: p})
	}
	return steps
}
