package stats

import (
	"math"
	"slices"
	"sort"

	"github.com/HdrHistogram/hdrhistogram-go"
	"gonum.org/v1/gonum/stat/distuv"
)

// Rank returns the 1-based position of the q-quantile among n sorted values: the first position with at least a
// fraction q of the values at or below it.
func Rank(n int, q float64) int { return max(1, min(n, int(math.Ceil(q*float64(n))))) }

// Quantile returns the q-quantile of a sorted slice, which must not be empty. At 0.5 it is the [Median].
func Quantile[T ~int64 | ~float64](sorted []T, q float64) T {
	if q == 0.5 {
		return Median(sorted)
	}
	return sorted[Rank(len(sorted), q)-1]
}

// MinSample returns the minimum number of values for a 95% confidence interval of the q-quantile: 6 for p50, 36 for
// p90, 72 for p95, 368 for p99 and 3688 for p99.9. Reports omit a quantile if the sample is smaller.
func MinSample(q float64) int { return int(math.Ceil(math.Log(alpha/2) / math.Log(max(q, 1-q)))) }

// QuantileInterval returns two of the sorted values that enclose the true q-quantile with a probability of at least
// 95%. The number of values below that quantile is binomial, whatever their distribution. ok is false if there are
// fewer than [MinSample] values.
func QuantileInterval(sorted []float64, q float64) (low, high float64, ok bool) {
	n := len(sorted)
	below := distuv.Binomial{N: float64(n), P: q}
	first := sort.Search(n, func(k int) bool { return below.CDF(float64(k)) > alpha/2 }) - 1
	last := sort.Search(n, func(k int) bool { return 1-below.CDF(float64(k)) <= alpha/2 })
	if n < MinSample(q) || first < 0 || last >= n {
		return 0, 0, false
	}
	return sorted[first], sorted[last], true
}

// DKW returns the half-width of the 95% confidence band around the empirical distribution of n values, by the
// Dvoretzky-Kiefer-Wolfowitz inequality with Massart's constant.
func DKW(n int) float64 { return min(1, math.Sqrt(math.Log(2/alpha)/(2*float64(n)))) }

// Poisson returns Garwood's exact 95% confidence interval for the mean of a Poisson distribution, given n events.
func Poisson(n int) (low, high float64) {
	if n > 0 {
		low = distuv.Gamma{Alpha: float64(n), Beta: 1}.Quantile(alpha / 2)
	}
	return low, distuv.Gamma{Alpha: float64(n) + 1, Beta: 1}.Quantile(1 - alpha/2)
}

// InHistogram returns the q-quantile of a histogram. At 0.5 it is the median.
//
// It computes the rank itself, because HdrHistogram rounds to the nearest rank, which can understate the quantile.
func InHistogram(h *hdrhistogram.Histogram, q float64) float64 {
	n := int(h.TotalCount())
	at := func(rank int) float64 { return float64(h.ValueAtQuantile(100 * float64(rank) / float64(n))) }
	rank := Rank(n, q)
	if q == 0.5 && n%2 == 0 {
		return Between(at(rank), at(rank+1))
	}
	return at(rank)
}

// OrderOfHistogram is [OrderOf] for the values in a histogram.
func OrderOfHistogram(h *hdrhistogram.Histogram) Order {
	q := Order{N: int(h.TotalCount())}
	if q.N == 0 {
		return q
	}

	at := func(quantile float64) *float64 {
		if q.N < MinSample(quantile) {
			return nil
		}
		value := InHistogram(h, quantile)
		return &value
	}

	low := float64(h.Min())
	high := float64(h.Max())
	q.Min = &low
	q.Max = &high
	q.P50, q.P90, q.P95, q.P99, q.P999 = at(0.5), at(0.9), at(0.95), at(0.99), at(0.999)
	return q
}

// Middle is a median with its 95% confidence interval. It converts to result.Median.
type Middle struct {
	N                 int
	Median, Low, High *float64
}

// MiddleOf returns the median of values, and its interval if there are enough values.
func MiddleOf(values []float64) Middle {
	sorted := slices.Sorted(slices.Values(values))
	m := Middle{N: len(sorted)}
	if m.N == 0 {
		return m
	}
	middle := Median(sorted)
	m.Median = &middle
	if low, high, ok := QuantileInterval(sorted, 0.5); ok {
		m.Low = &low
		m.High = &high
	}
	return m
}
