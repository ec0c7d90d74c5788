package stats

import (
	"math"
	"slices"
)

const (
	// BlocksMin is the minimum number of blocks for which a [Sequence] has an interval.
	BlocksMin = 3
	// FalseAlarmRate bounds the probability that [Sequence.Gate] reports a regression between two identical builds, in any
	// metric and after any number of blocks.
	FalseAlarmRate = 0.01

	// sequenceAlpha is the probability that the interval of a Sequence ever misses the true effect.
	sequenceAlpha = 0.05
	// lastLookShare is the fraction of each error budget that is reserved for [Sequence.LastLook].
	lastLookShare = 0.5
	// grossRatioMin is the minimum factor by which every block must exceed the limit to count as a gross regression.
	grossRatioMin = 1.5
	// trimShare is the fraction of values that a trimmed mean drops at each end.
	trimShare = 0.2
	// tMax bounds the search for a quantile.
	tMax = 1000.0
	// controlWeight is Var(c - (a+b)/2) / Var(a - b) for independent a, b and c of equal variance.
	controlWeight = 0.75
	// intervalShare is the fraction of FalseAlarmRate allotted to the interval test. The gross regression test gets the
	// rest.
	intervalShare = 2.0 / 3
)

// Block is one independent replicate of an experiment with three arms: the baseline build (base), a second instance of
// it as a control, and the candidate build.
type Block struct {
	// Effect is the candidate minus the mean of the two instances of the base.
	Effect float64
	// Control is the difference between the two instances of the base. Its expected value is 0.
	Control float64
}

// NewBlock reduces paired rounds to a block. The slices have one value per round, and at least one round. Each pair of
// arms contributes the trimmed mean of its differences, so a stall in a few rounds has little influence.
//
// Trimming candidate - (base+control)/2 directly would be biased, because skewed noise makes that difference skewed.
func NewBlock(base, control, candidate []float64) Block {
	return Block{
		Effect:  (trimmedDifference(candidate, base) + trimmedDifference(candidate, control)) / 2,
		Control: trimmedDifference(control, base),
	}
}

func trimmedDifference(a, b []float64) float64 {
	differences := make([]float64, len(a))
	for i := range a {
		differences[i] = a[i] - b[i]
	}
	return TrimmedMean(differences)
}

// TrimmedMean returns the mean of values without the lowest and the highest fifth. values must not be empty.
func TrimmedMean(values []float64) float64 {
	drop := int(trimShare * float64(len(values)))
	kept := slices.Sorted(slices.Values(values))[drop : len(values)-drop]
	sum := 0.0
	for _, v := range kept {
		sum += v
	}
	return sum / float64(len(kept))
}

// Sequence is a confidence sequence for the mean effect of blocks. Its intervals are valid for all sample sizes
// simultaneously, so the caller may check the result after every block and stop at any time.
type Sequence struct {
	Blocks int
	// Mean is the estimated effect.
	Mean float64
	// Noise is the root mean square of the controls: how much two identical arms differ in one block.
	Noise float64

	standardError, minimum float64
	freedom                float64 // degrees of freedom of standardError
	last                   bool
}

// NewSequence returns the state of the sequence after the given blocks.
func NewSequence(blocks []Block) Sequence {
	s := Sequence{Blocks: len(blocks)}
	n := float64(len(blocks))
	if n == 0 {
		return s
	}

	var effects, controls float64 // sums of squares
	s.minimum = blocks[0].Effect
	for _, b := range blocks {
		s.Mean += b.Effect / n
		s.minimum = min(s.minimum, b.Effect)
	}

	for _, b := range blocks {
		effects += (b.Effect - s.Mean) * (b.Effect - s.Mean)
		controls += b.Control * b.Control
	}

	s.Noise = math.Sqrt(controls / n)
	// Pooling with the controls doubles the degrees of freedom. Use the larger variance, so that pooling cannot hide a
	// candidate that is noisier than the base.
	pooled := (effects + controlWeight*controls) / (2*n - 1)
	own := effects / max(1, n-1)
	s.standardError = math.Sqrt(max(pooled, own) / n)
	s.freedom = 2*n - 1
	return s
}

// LastLook returns a copy of s with narrower intervals, which are valid only for a single, final analysis. Use it once
// per experiment, at a point that does not depend on the observed effects, such as the end of a time budget.
func (s Sequence) LastLook() Sequence {
	s.last = true
	return s
}

// Interval returns the 95% confidence interval. It is unbounded if there are fewer than BlocksMin blocks.
func (s Sequence) Interval() (low, high float64) {
	r := s.radius(sequenceAlpha)
	return s.Mean - r, s.Mean + r
}

// radius returns the half-width of the two-sided interval. alpha is its total error probability over all analyses.
func (s Sequence) radius(alpha float64) float64 {
	if s.Blocks < BlocksMin {
		return math.Inf(1)
	}
	t := anytimeQuantile(s.Blocks, s.freedom, (1-lastLookShare)*alpha)
	if s.last { // omit the controls' degrees of freedom, to stay valid for a noisier candidate
		t = min(t, tQuantile(1-lastLookShare*alpha/2, float64(s.Blocks-1)))
	}
	if math.IsInf(t, 1) {
		return t
	}
	return t * s.standardError
}

// anytimeQuantile returns the t statistic at which the Bayes factor reaches 1/alpha. By Ville's inequality, the
// probability that the Bayes factor against the true effect ever reaches that value is at most alpha.
func anytimeQuantile(blocks int, freedom, alpha float64) float64 {
	low := 0.0
	high := tMax
	if evidence(blocks, freedom, high) < 1/alpha {
		return math.Inf(1)
	}
	for range 20 {
		if middle := (low + high) / 2; evidence(blocks, freedom, middle) < 1/alpha {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}

// evidence returns the Bayes factor of a t statistic from n blocks, with a scale-invariant prior on the variance and a
// normal prior on the standardized effect. It is a martingale under the null hypothesis, for any variance. The prior is
// an equal mixture of two: one detects small effects after many blocks, and the other large ones after a few.
func evidence(blocks int, freedom, t float64) (sum float64) {
	n := float64(blocks)
	for _, priorVariance := range []float64{1, 30} {
		g := 1 + n*priorVariance
		sum += math.Pow((1+t*t/freedom)/(1+t*t/(freedom*g)), (freedom+1)/2) / math.Sqrt(g) / 2
	}
	return sum
}

// GateOutcome is the result of testing an effect against a limit.
type GateOutcome string

// The outcomes of [Sequence.Gate].
const (
	// GatePass means that the interval excludes any effect beyond the limit.
	GatePass GateOutcome = "pass"
	// GateRegression means that the interval lies beyond the limit and the corrected interval excludes 0, or that every
	// block lies far beyond the limit.
	GateRegression GateOutcome = "regression"
	// GateSuspected means that the evidence falls short of GateRegression, but either the estimate exceeds the limit and
	// the interval excludes 0, or every block exceeds the limit.
	GateSuspected GateOutcome = "suspected"
	// GateInconclusive means that none of the above applies.
	GateInconclusive GateOutcome = "inconclusive"
)

// Gate tests the effect against a nonnegative limit; positive effects are worse. The parameter comparisons is the
// number of metrics that can report a regression. The result detectable is the smallest estimate that would count as a
// regression at the current noise level.
//
// A pass needs no multiple-comparison correction, because the whole gate passes only if every metric does.
func (s Sequence) Gate(limit float64, comparisons int) (outcome GateOutcome, detectable float64) {
	r := s.radius(sequenceAlpha)
	// The regression test is one-sided, so the two-sided interval gets twice the error budget.
	detectable = max(limit+r, s.radius(2*intervalShare*FalseAlarmRate/float64(max(1, comparisons))))
	switch {
	case s.Mean > detectable || s.gross(limit, comparisons):
		return GateRegression, detectable
	case s.Mean+r <= limit:
		return GatePass, detectable
	case s.Mean > max(limit, r) || (s.Blocks >= BlocksMin && s.minimum > limit):
		return GateSuspected, detectable
	}
	return GateInconclusive, detectable
}

// gross reports whether every block exceeds the limit by a multiple of the noise. This catches a fixed added delay,
// whose relative effect varies so much with host load that the confidence interval stays wide.
//
// For identical builds, three blocks all exceed k times the noise with a probability of about 0.03/k³, and later
// analyses add little to that. For counts, the noise is close to 0 and does not reflect an effect that fluctuates
// around the limit, so the margin is also at least grossRatioMin.
func (s Sequence) gross(limit float64, comparisons int) bool {
	k := max(5, math.Cbrt(10*float64(comparisons)))
	return s.Blocks >= BlocksMin && s.minimum > limit+max(k*s.Noise, math.Log(grossRatioMin))
}
