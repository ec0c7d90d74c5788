package stats

import (
	"math"

	"gonum.org/v1/gonum/stat/distuv"
)

// stallsAgree reports whether the stalls of the two sides of a contrast are within a margin, which is a logarithm.
func stallsAgree(terms []term, margin float64) bool {
	var added, subtracted float64
	for _, t := range terms {
		if t.weight > 0 {
			added += t.weight * float64(t.stalls)
		} else {
			subtracted -= t.weight * float64(t.stalls)
		}
	}
	return max(added, subtracted) <= math.Exp(margin)*min(added, subtracted)
}

// MoreOften reports whether the counts of b exceed those of a, by an exact two-sided sign test over the rounds that
// both have. Rounds are the unit, because the stalls of a host come in clusters.
func MoreOften(a, b []int, comparisons int) bool {
	var more, fewer float64
	for i := range min(len(a), len(b)) {
		if b[i] > a[i] {
			more++
		} else if b[i] < a[i] {
			fewer++
		}
	}
	return more > fewer && 2*distuv.Binomial{N: more + fewer, P: 0.5}.CDF(fewer) <= alpha/float64(max(1, comparisons))
}

// UnseenPeriod returns the mean time between random events that go unseen in the observed time with a probability of
// 5% (the rule of three).
func UnseenPeriod(observed float64) float64 { return observed / 3 }
