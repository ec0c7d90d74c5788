package stats

import (
	"math"

	"gonum.org/v1/gonum/stat/distuv"
)

const (
	// DefaultPrecision is the relative half-width to which an experiment with a budget narrows its intervals.
	DefaultPrecision = 0.05

	// narrowRoundsMin is the minimum number of rounds after which a narrow interval ends a comparison.
	narrowRoundsMin = 6
	// narrowShare is the fraction of the error rate at which an interval that ends a comparison by its width is computed.
	// Such a stop favors samples that underestimate the variance.
	narrowShare = 0.5
	// powerErrors is the number of standard errors by which the precision must exceed the half-width near a ratio of 1,
	// so that a true difference of that size is found at least 9 times in 10.
	powerErrors = 1.5
)

// Stopping describes what ends the rounds of a paired comparison, which determines its interval. With the zero value,
// the rounds may end as soon as the outcome is decided.
type Stopping struct {
	// Fixed is set if the number of rounds was chosen in advance.
	Fixed bool
	// Precision is the relative half-width that the interval must reach before the rounds end, such as 0.05.
	Precision float64
	// Extensions is the number of times that rounds were added after the result was seen.
	Extensions int
}

// byWidth reports whether the width of an interval ends the rounds. An interval that is wider than DefaultPrecision can
// be inconclusive, so with such a precision the estimate ends them.
func (st Stopping) byWidth() bool { return st.Precision > 0 && st.Precision <= DefaultPrecision }

// share returns the fraction of an error rate at which an ordinary t interval is valid for p. It returns 0 if only the
// confidence sequence is valid. That depends on what ended the rounds, and so is the same for every correction.
func (p pairing) share() float64 {
	switch {
	case p.Fixed:
		return 1
	case p.last && p.byWidth():
		return p.extended()
	case p.last:
		return p.extended() * lastLookShare
	case p.narrow(alpha):
		return p.extended() * narrowShare
	}
	return 0
}

// extended returns the fraction of the error rate that an extended experiment may use. The decision to extend depends
// on the estimate, so each extension is a further test. The fractions of all extensions add up to 1/2.
func (st Stopping) extended() float64 {
	if k := float64(st.Extensions); k > 0 {
		return 1 / (2 * k * (k + 1))
	}
	return 1
}

// narrow reports whether the width of the interval ends the rounds. The interval must be within the precision, and at
// most as wide as the margin, so that it is decided wherever it lies. Unless it is far from a ratio of 1, it must also
// be narrow enough to reveal a difference of the size of the precision.
func (p pairing) narrow(alpha float64) bool {
	if !p.byWidth() || p.Blocks < narrowRoundsMin {
		return false
	}
	precision := math.Log1p(p.Precision)
	half := min(precision, math.Log1p(DefaultMargin)/2,
		max(math.Abs(p.Mean)/2, precision-powerErrors*p.standardError))
	return 2*tSurvival(min(half/p.standardError, tMax), p.freedom) <= p.extended()*narrowShare*alpha
}

// precise reports whether the precision needs no more rounds.
func (p pairing) precise(alpha float64) bool {
	if p.byWidth() && !p.last {
		return p.narrow(alpha)
	}
	return p.Precision == 0 || p.halfWidth(alpha, 0) <= math.Log1p(p.Precision)
}

func tSurvival(t, freedom float64) float64 {
	return distuv.StudentsT{Sigma: 1, Nu: freedom}.Survival(t)
}
