package stat

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/stat/combin"
	"gonum.org/v1/gonum/stat/distuv"
)

// tail is the probability mass outside each end of a 95% confidence interval.
const tail = .025

// Ratio returns the Hodges-Lehmann estimate of b divided by a: the median of all pairwise ratios. The values must be
// positive. ok is false if either sample is empty.
func Ratio(a, b Sample) (ratio float64, ok bool) {
	ratios := ratiosOf(a, b)
	n := len(ratios)
	if n == 0 {
		return 0, false
	}
	return math.Sqrt(ratios[(n-1)/2] * ratios[n/2]), true
}

// RatioInterval returns the Mann-Whitney 95% confidence interval of [Ratio]. It assumes that the distributions differ
// by a factor. ok is false if the samples are too small, such as three values each.
func RatioInterval(a, b Sample) (low, high float64, ok bool) {
	k := outside(len(a), len(b), tail)
	if k == 0 {
		return 0, 0, false
	}
	ratios := ratiosOf(a, b)
	return ratios[k-1], ratios[len(ratios)-k], true
}

func ratiosOf(a, b Sample) []float64 {
	ratios := make([]float64, 0, len(a)*len(b))
	for _, x := range a {
		for _, y := range b {
			ratios = append(ratios, y/x)
		}
	}
	slices.Sort(ratios)
	return ratios
}

// exactMax is the maximum number of pairs for which the exact Mann-Whitney distribution is computed. Above it, the
// normal approximation is accurate enough.
const exactMax = 900

// outside returns the 1-based rank of the interval's lower bound among the n*m sorted ratios, or 0 if there is no
// interval. The interval misses the true ratio on each side with at most the given probability.
func outside(n, m int, miss float64) int {
	if n == 0 || m == 0 {
		return 0
	}
	if n*m > exactMax {
		mean, deviation := meanAndDeviation(n, m)
		return max(0, int(math.Floor(mean-distuv.UnitNormal.Quantile(1-miss)*deviation)))
	}

	ways := orders(n, m)
	total := 0.0
	for _, count := range ways {
		total += count
	}

	sum := 0.0
	k := 0
	for k < len(ways) && sum+ways[k] <= miss*total {
		sum += ways[k]
		k++
	}
	return k
}

// orders returns the null distribution of the Mann-Whitney statistic U: for each u, the number of orderings of n and m
// values with u inversions.
func orders(n, m int) []float64 {
	// In iteration i, of[j][u] is the count for samples of i and j values.
	of := make([][]float64, m+1)
	for j := range of {
		of[j] = make([]float64, n*m+1)
		of[j][0] = 1
	}

	for i := 1; i <= n; i++ {
		for j := 1; j <= m; j++ {
			next := make([]float64, n*m+1)
			for u := range next {
				next[u] = of[j-1][u] // the largest value is in the second sample
				if u >= j {
					next[u] += of[j][u-j] // the largest value is in the first sample, and adds j inversions
				}
			}
			of[j] = next
		}
	}

	return of[m]
}

func meanAndDeviation(n, m int) (mean, deviation float64) {
	pairs := float64(n) * float64(m)
	return pairs / 2, math.Sqrt(pairs * float64(n+m+1) / 12)
}

// approximateRankSum is like RankSum, but uses the normal approximation, for samples too large for the exact test. Ties
// make the p-value slightly conservative, but are rare in latencies.
func approximateRankSum(a, b Sample) float64 {
	wrong := 0.0
	for _, x := range a {
		low, _ := slices.BinarySearch(b, x)
		high := low
		for high < len(b) && b[high] == x {
			high++
		}
		wrong += float64(low) + float64(high-low)/2
	}
	mean, deviation := meanAndDeviation(len(a), len(b))
	distance := max(0, math.Abs(wrong-mean)-.5) // continuity correction
	return min(1, 2*(1-distuv.UnitNormal.CDF(distance/deviation)))
}

// SampleFor estimates the per-group sample size that the rank sum test needs to detect the given factor (above 1). It
// assumes 80% power and a 5% significance level, corrected for the number of tests. The variance is estimated from s.
// ok is false if s has fewer than four values.
func SampleFor(factor float64, s Sample, tests int) (n int, ok bool) {
	if len(s) < 4 || s[0] <= 0 {
		return 0, false
	}
	share := 2 * tail / float64(max(1, tests))
	perSide := distuv.UnitNormal.Quantile(1-share/2) + distuv.UnitNormal.Quantile(.8)
	// The interquartile range of a normal distribution is 1.349 standard deviations.
	spread := math.Log(s.OrderStatistic(.75)/s.OrderStatistic(.25)) / 1.349
	// The test's asymptotic efficiency relative to the t-test is 3/π.
	needed := 2 * math.Pow(perSide*spread/math.Log(factor), 2) * math.Pi / 3
	least := 1 // the minimum two-sided p-value for n values per side is 2/C(2n, n)
	for 2/combin.GeneralizedBinomial(2*float64(least), float64(least)) >= share {
		least++
	}
	return max(least, int(math.Ceil(needed))), true
}
