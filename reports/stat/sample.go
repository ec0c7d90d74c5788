package stat

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

// Sample is a sorted sample.
type Sample []float64

// Sorted returns a sorted copy of the values.
func Sorted(values []float64) Sample { return slices.Sorted(slices.Values(values)) }

// MinSample returns the minimum number of values for a 95% confidence interval of the q-quantile: 6 for p50, 36 for
// p90, 72 for p95, 368 for p99 and 3688 for p99.9.
func MinSample(q float64) int { return stats.MinSample(q) }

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

// Quantile returns the q-quantile, or false if the sample has fewer than MinSample(q) values.
func (s Sample) Quantile(q float64) (float64, bool) {
	if len(s) < MinSample(q) {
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

// DKW returns the half-width of the 95% confidence band around the empirical distribution of n values.
func DKW(n int) float64 { return stats.DKW(n) }

// Weighted is a sample with weights: an operation that was sampled at a rate of one in k has the weight k.
// Its size depends on the number of distinct values.
type Weighted struct {
	weights map[float64]float64 // the sum for each value
	n       int
}

// Add adds a value with its weight.
func (w *Weighted) Add(x, weight float64) { w.AddN(x, weight, 1) }

// AddN is like n calls of Add.
func (w *Weighted) AddN(x, weight float64, n int) {
	if n > 0 {
		w.add(x, weight*float64(n))
		w.n += n
	}
}

func (w *Weighted) add(x, weight float64) {
	if w.weights == nil {
		w.weights = map[float64]float64{}
	}
	w.weights[x] += weight
}

// Merge adds all values of another sample.
func (w *Weighted) Merge(other *Weighted) {
	for x, weight := range other.weights {
		w.add(x, weight)
	}
	w.n += other.n
}

// Len is the number of values that were added.
func (w *Weighted) Len() int { return w.n }

// Quantiles returns the weighted quantiles for qs, which must be in ascending order. The caller must check [MinSample].
func (w *Weighted) Quantiles(qs []float64) []float64 {
	if w.n == 0 {
		return nil
	}

	type weightedValue struct{ x, weight float64 }
	values := make([]weightedValue, 0, len(w.weights))
	for x, weight := range w.weights {
		values = append(values, weightedValue{x, weight})
	}

	slices.SortFunc(values, func(a, b weightedValue) int { return cmp.Compare(a.x, b.x) })
	total := 0.0
	for _, v := range values {
		total += v.weight
	}

	var (
		result = make([]float64, 0, len(qs))
		i      = 0
		sum    = values[0].weight
	)

	for _, q := range qs {
		for i < len(values)-1 && sum < math.Min(q*total, total) {
			i++
			sum += values[i].weight
		}
		result = append(result, values[i].x)
	}
	return result
}

// Poisson returns the exact 95% confidence interval for the mean of a Poisson distribution, given n events.
func Poisson(n int) (low, high float64) { return stats.Poisson(n) }
