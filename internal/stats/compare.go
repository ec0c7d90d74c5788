package stats

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"
)

const (
	// alpha is the error rate of one interval, and that of all comparisons of a corrected [Rule] together.
	alpha = 0.05
	// DefaultMargin is the relative difference below which two groups are equivalent.
	DefaultMargin = 0.10
	// MoreRunsMax caps [Comparison.MoreRuns].
	MoreRunsMax = 1000
	// runsMin is the recommended number of runs if the variance is unknown.
	runsMin = 3
)

// Group holds the measurements of one configuration, one per run or trial. All values must be positive and finite.
type Group struct {
	Values []float64
	// LowerBound is set if the true values may be larger, such as latencies under overload.
	LowerBound bool
	// Slack is the factor by which the true geometric mean may be smaller, such as that of outages under a sparse load.
	// Zero means exact values. The interval is widened by it on one side.
	Slack float64
	// Step is the ratio between adjacent values if they are quantized to a geometric grid, such as the rates of a
	// saturation search. Zero means continuous values. The interval is widened by the quantization error.
	Step float64
	// Rounds, if set, has the positive round number of each value. Groups with rounds are compared in pairs, with an
	// interval that allows for their Stopping.
	Rounds []int
	// Final is set if the rounds ended for a reason that does not depend on their values. See [Sequence.LastLook].
	Final    bool
	Stopping Stopping
	// NeedsLong is set if a short run can miss a rare stall that would change the value. The group can then be
	// equivalent to another only by the evidence of long runs. Long holds their round numbers.
	NeedsLong bool
	Long      []int
	// Stalls is the number of stalls that a tail metric can miss. Equivalence needs them within the margin too.
	Stalls int
}

// Mean returns the geometric mean, which is the statistic that [Rule] compares.
func (g Group) Mean() float64 { return stat.GeometricMean(g.Values, nil) }

// Outcome is the decision of a comparison.
type Outcome string

// The outcomes. Inconclusive does not mean that there is no difference.
const (
	Better       Outcome = "better"
	Worse        Outcome = "worse"
	Equivalent   Outcome = "equivalent"
	Inconclusive Outcome = "inconclusive"
	// Unconfirmed replaces Better or Worse in a claim, if the difference does not survive the claim's correction.
	Unconfirmed Outcome = "unconfirmed"
)

// Rule holds the parameters for comparing two groups. The zero value describes a single comparison of a metric for
// which lower is better. A report prints only intervals without a correction.
type Rule struct {
	// Comparisons is the number of comparisons that one decision makes, for the Bonferroni correction.
	Comparisons int
	// Weight multiplies this comparison's part of the error rate. The weights of all comparisons must average at most
	// 1. Zero means 1.
	Weight         float64
	HigherIsBetter bool
	// Margin is the relative difference within which groups are equivalent. Zero means DefaultMargin.
	Margin float64
	// Noise is a relative difference that the uncorrected interval must exceed for an outcome of Better or Worse.
	Noise float64
	// Drift is the relative difference that the host may cause between groups that were not interleaved. It affects all
	// runs of a group alike, so it widens the interval by an amount that more runs do not reduce.
	Drift float64
	// Speedup is the measured part of the drift that may have favored the second group. Only [Rule.Regression] uses it.
	Speedup float64
}

// correction returns the factor by which the error rate of one comparison is below alpha.
func (r Rule) correction() float64 { return max(1, float64(r.Comparisons)/cmp.Or(r.Weight, 1)) }

// margin returns the logarithm of the ratio within which groups are equivalent.
func (r Rule) margin() float64 { return math.Log1p(cmp.Or(r.Margin, DefaultMargin)) }

// Comparison is a ratio with its confidence interval and the decision.
type Comparison struct {
	Ratio     float64 // NaN if a group is empty or has a value that is not positive and finite
	Low, High float64 // 0 or +Inf if the ratio is unbounded on that side
	Outcome   Outcome
	// MoreRuns estimates how many additional runs per group would decide an inconclusive comparison, if the ratio and the
	// variance stay as measured. It is 0 if more runs would not help.
	MoreRuns int
	// NeedsLongRun is set if the outcome is inconclusive only because no long runs confirm the equivalence.
	NeedsLongRun bool
	// StallsDiffer is set if the outcome is inconclusive only because of [Group.Stalls].
	StallsDiffer bool
	// Imprecise is set if [Stopping.Precision] needs more rounds. It is never set for a lower bound, whose interval
	// cannot become narrow.
	Imprecise bool
}

// Differs reports whether the outcome is Better or Worse.
func (c Comparison) Differs() bool { return c.Outcome == Better || c.Outcome == Worse }

// Claim returns the outcome that a title may state, given the same comparison with the title's correction.
func (c Comparison) Claim(corrected Comparison) Outcome {
	if c.Differs() && !corrected.Differs() {
		return Unconfirmed
	}
	return c.Outcome
}

// Compare returns the ratio of b to a. The outcome describes b relative to a. Equivalent takes precedence: a
// significant difference whose whole interval is within the margin is reported as equivalent.
func (r Rule) Compare(a, b Group) Comparison {
	return r.contrast([]term{{summarize(a), -1}, {summarize(b), 1}})
}

// Regression tests whether b is worse than a by more than a factor of 1+limit. The outcome is Worse if it is,
// Equivalent if that is ruled out, and otherwise Inconclusive. The margin is not used.
//
// The limit is checked against the uncorrected interval. A regression gate passes only if all its comparisons do, so
// passing needs no correction (an intersection-union test). Failing also requires the corrected interval to exclude 1.
// Drift can only prevent a failure, and Speedup can only prevent a pass, so a pass assumes no drift beyond Speedup.
func (r Rule) Regression(a, b Group, limit float64) Comparison {
	terms := []term{{summarize(a), -1}, {summarize(b), 1}}
	return r.evaluate(terms, func(more int) Outcome {
		low, high := r.interval(terms, more)
		singleLow, singleHigh := Rule{}.interval(terms, more)
		if r.HigherIsBetter {
			low, singleLow, singleHigh = -high, -singleHigh, -singleLow
		}
		switch {
		case low > 0 && singleLow-math.Log1p(r.Drift) > math.Log1p(max(limit, r.Noise)):
			return Worse
		case singleHigh+math.Log1p(r.Speedup) <= math.Log1p(limit):
			return Equivalent
		}
		return Inconclusive
	})
}

// summary holds the statistics of a group's logarithms.
type summary struct {
	n              int // 0 if the group is unusable
	mean, variance float64
	lowerBound     bool
	slack          float64
	step           float64
	byRound        []float64 // nil unless the group has rounds
	final          bool
	stopping       Stopping
	needsLong      bool
	long           []int
	stalls         int
}

func summarize(g Group) summary {
	logs := make([]float64, len(g.Values))
	for i, v := range g.Values {
		if !(v > 0) || math.IsInf(v, 1) {
			return summary{}
		}
		logs[i] = math.Log(v)
	}

	s := summary{n: len(logs), lowerBound: g.LowerBound, step: math.Log(max(1, g.Step))}
	if s.n > 0 {
		s.mean, s.byRound, s.final = stat.Mean(logs, nil), byRound(g.Rounds, logs), g.Final
		s.slack = math.Log(max(1, g.Slack))
		s.stopping = g.Stopping
		s.needsLong = g.NeedsLong
		s.long = g.Long
		s.stalls = g.Stalls
	}

	if s.n > 1 {
		s.variance = max(0, stat.Variance(logs, nil)) // rounding can make it negative for equal values
	}
	return s
}

// term is one group of a weighted sum of log means.
type term struct {
	summary
	weight float64
}

// estimate returns the logarithm of the ratio.
func estimate(terms []term) (sum float64) {
	if s, _ := paired(terms); s.Blocks > 0 {
		return s.Mean
	}
	for _, t := range terms {
		sum += t.weight * t.mean
	}
	return sum
}

// contrast estimates a weighted sum of log means whose weights add up to zero.
func (r Rule) contrast(terms []term) Comparison {
	c := r.evaluate(terms, func(more int) Outcome { return r.decide(terms, more) })
	if c.Outcome == Equivalent && !stallsAgree(terms, r.margin()) {
		c.Outcome = Inconclusive
		c.StallsDiffer = true
	}
	if c.Outcome == Equivalent && !longRunsAgree(terms, r.margin()) {
		c.Outcome = Inconclusive
		c.NeedsLongRun = true
	}
	if p, ok := paired(terms); ok && !slices.ContainsFunc(terms, func(t term) bool { return t.lowerBound }) {
		c.Imprecise = !p.precise(alpha / r.correction())
	}
	return c
}

// evaluate estimates a contrast. The callback outcome returns the decision that would result if each group had the
// given number of additional runs.
func (r Rule) evaluate(terms []term, outcome func(more int) Outcome) Comparison {
	if len(terms) == 0 || slices.ContainsFunc(terms, func(t term) bool { return t.n == 0 }) {
		return Comparison{Ratio: math.NaN(), High: math.Inf(1), Outcome: Inconclusive}
	}
	low, high := r.interval(terms, 0)
	c := Comparison{Ratio: math.Exp(estimate(terms)), Low: math.Exp(low), High: math.Exp(high), Outcome: outcome(0)}
	if p, ok := paired(terms); (ok && !p.Fixed) || c.Outcome != Inconclusive || outcome(math.MaxInt32/2) == Inconclusive {
		return c
	}
	if n := slices.MinFunc(terms, func(a, b term) int { return a.n - b.n }).n; n < 2 {
		c.MoreRuns = runsMin - n
	} else {
		c.MoreRuns = sort.Search(MoreRunsMax, func(more int) bool { return outcome(more) != Inconclusive })
	}
	return c
}

// spread returns the standard error of a contrast, its degrees of freedom (Welch-Satterthwaite) and the maximum
// quantization error, with the given number of extra runs per group. ok is false if a group has fewer than two runs.
func spread(terms []term, more int) (deviation, freedom, grid float64, ok bool) {
	var variance, squares float64
	for _, t := range terms {
		n := float64(t.n + more)
		if n < 2 {
			return 0, 0, 0, false
		}
		part := t.weight * t.weight * t.variance / n
		variance += part
		squares += part * part / (n - 1)
		grid += math.Abs(t.weight) * t.step / 2
	}
	return math.Sqrt(variance), variance * variance / squares, grid, true
}

// slack returns how far the true log ratio may lie below and above its estimate, because of [Group.Slack].
func slack(terms []term) (below, above float64) {
	for _, t := range terms {
		if t.weight > 0 {
			below += t.weight * t.slack
		} else if t.weight < 0 {
			above -= t.weight * t.slack
		}
	}
	return below, above
}

// interval returns the confidence interval of the log ratio, with the given number of extra runs per group.
func (r Rule) interval(terms []term, more int) (low, high float64) {
	deviation, freedom, half, ok := spread(terms, more)
	if !ok {
		return math.Inf(-1), math.Inf(1)
	}
	half += math.Log1p(r.Drift)

	corrected, center := alpha/r.correction(), estimate(terms)
	if s, ok := paired(terms); ok {
		half += s.halfWidth(corrected, more)
	} else if deviation > 0 {
		half += tQuantile(1-corrected/2, freedom) * deviation
	}

	below, above := slack(terms)
	low = center - half - below
	high = center + half + above
	for _, t := range terms {
		switch {
		case t.lowerBound && t.weight > 0:
			high = math.Inf(1)
		case t.lowerBound:
			low = math.Inf(-1)
		}
	}

	return low, high
}

// decide returns the outcome with the given number of extra runs per group. The Bonferroni correction guards against
// false positives. It is not applied to the test against Noise, where it would halve the power for small differences.
func (r Rule) decide(terms []term, more int) Outcome {
	low, high := r.interval(terms, more)
	singleLow := low
	singleHigh := high
	if r.Noise > 0 {
		singleLow, singleHigh = Rule{Drift: r.Drift}.interval(terms, more)
	}

	margin := r.margin()
	noise := math.Log1p(r.Noise)
	switch {
	case low >= -margin && high <= margin:
		return Equivalent
	case !((low > 0 && singleLow > noise) || (high < 0 && singleHigh < -noise)): // also true if a bound is NaN
		return Inconclusive
	case (low > 0) == r.HigherIsBetter:
		return Better
	default:
		return Worse
	}
}

// tQuantile returns a quantile of Student's t distribution. The exact inverse is slow for many degrees of freedom,
// where the Cornish-Fisher expansion is accurate.
func tQuantile(p, freedom float64) float64 {
	const exactMax = 30
	if freedom <= exactMax {
		return distuv.StudentsT{Sigma: 1, Nu: freedom}.Quantile(p)
	}
	z := distuv.UnitNormal.Quantile(p)
	return z + z*(z*z+1)/(4*freedom) + z*(5*z*z*z*z+16*z*z+3)/(96*freedom*freedom)
}
