package analysis

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Quotient compares two values of one metric. The ratio is their quotient, and the interval comes from their runs.
func Quotient(rule stats.Rule, from, to result.Value) stats.Comparison {
	rule.HigherIsBetter = from.Definition().HigherIsBetter
	return rule.Around(rule.Compare(from.Sample, to.Sample), to.Value/from.Value)
}

// errorsShare is the part of a title's error rate that belongs to the ratios of error rates. Their number depends on
// which phases have errors, and must not change what the title says about its own metrics.
const errorsShare = 0.1

// Claim returns the outcome that a title may state for a ratio of the table. comparisons is the number of ratios from
// which the title chooses: those of error rates if this is one, and otherwise the others.
func Claim(t *result.Table, ratio result.Ratio, comparisons int) stats.Outcome {
	printed := Comparison(ratio.Estimate)
	if !printed.Differs() {
		return printed.Outcome
	}

	rule := stats.Rule{Comparisons: comparisons, Weight: 1 - errorsShare}
	if ratio.Metric == metric.Errors {
		rule.Weight = errorsShare
	}
	valueOf := func(arm string) result.Value {
		values := comparedValues(t.Arm(arm))
		return values[slices.IndexFunc(values, func(v result.Value) bool { return KeyOf(v) == Key{ratio.Metric, ratio.At} })]
	}
	return printed.Claim(Quotient(rule, valueOf(ratio.From), valueOf(ratio.To)))
}

// comparison is a ratio before it is estimated.
type comparison struct {
	result.Ratio
	from, to *result.Value
}

// ratios compares each metric between the comparable arms of a table.
func ratios(r *result.Result, t *result.Table) []result.Ratio {
	all := []result.Ratio{}
	if len(t.Arms) > sizeMax {
		return all
	}

	var values [][]result.Value
	for _, arm := range t.Arms {
		values = append(values, comparedValues(arm))
	}

	var planned []comparison
	conditions := Conditions(armNames(t))
	noMatrix := comparedAxes(r) == nil // as if one axis listed the arms
	for a, from := range t.Arms {
		for b := a + 1; b < len(t.Arms); b++ {
			// A ratio always belongs to named settings of the other axes. If no arms are alternatives, a budget decides all.
			pair := result.Ratio{From: from.Name, To: t.Arms[b].Name}
			alternatives := (conditions != nil || r.Summary.Sequential != nil) && conditions[pair.From] == conditions[pair.To]
			related := alternatives || noMatrix || len(DifferingAxes(pair.From, pair.To)) == 1
			if _, mixed := ModeledLoss(r.Summary.Arms[a], r.Summary.Arms[b]); related && !mixed {
				planned = append(planned, comparisons(pair, values[a], values[b])...)
			}
		}
	}

	for _, p := range planned {
		c := Quotient(stats.Rule{}, *p.from, *p.to)
		p.Estimate = Estimate(c)
		p.Imprecise = c.Imprecise
		p.Unranked = whyUnranked(r, p)
		if p.Unranked == "" && LeftOpenByCPUWait(c, *p.from, *p.to) {
			p.Unranked = CPUWaitReason
			p.CPUWait = true
		}
		if p.Unranked != "" {
			p.Estimate = notRanked(p.Estimate)
			p.Imprecise = false
		}
		all = append(all, p.Ratio)
	}
	return all
}

// comparedValues returns the values of an arm that can have ratios.
func comparedValues(arm result.TableArm) (all []result.Value) {
	for _, s := range arm.Series {
		if v, ok := Compared(s); ok && arm.Status.Quotable() {
			all = append(all, v)
		}
	}
	return all
}

// Compared returns the value of a series as a ratio takes it, if it can have one. That differs from its value in the
// table only for an error rate, which is compared by its runs, and as at least [result.ErrorRateMin].
func Compared(s *result.Series) (result.Value, bool) {
	v := s.Value
	if s.Unit == metric.Fraction {
		v.Value = max(v.Value, result.ErrorRateMin)
		v.Sample = s.Whole().Group
	}
	return v, s.Compared && len(v.Sample.Values) > 0
}

// HaveRatio reports whether the quotient of two compared values says anything. It does not if both are unbounded on
// the same side, or if both are error rates of 0.
func HaveRatio(a, b result.Value) bool {
	lowerBounds := a.Sample.LowerBound && b.Sample.LowerBound
	upperBounds := math.IsInf(a.Sample.Slack, 1) && math.IsInf(b.Sample.Slack, 1)
	noErrors := a.Unit == metric.Fraction && a.Errors.Errors+b.Errors.Errors == 0
	return !lowerBounds && !upperBounds && !noErrors
}

// DifferingAxes returns the axes in which two arms of one result differ.
func DifferingAxes(a, b string) (differing []string) {
	axes, these := Axes(a)
	_, those := Axes(b)
	for i, axis := range axes {
		if i >= len(those) || these[i] != those[i] {
			differing = append(differing, axis)
		}
	}
	return differing
}

// comparisons returns the metrics that a pair of arms can be compared by.
func comparisons(pair result.Ratio, from, to []result.Value) (all []comparison) {
	for i := range from {
		for j := range to {
			x := &from[i]
			y := &to[j]
			if x.Metric == y.Metric && x.At == y.At && HaveRatio(*x, *y) {
				pair.Metric = x.Metric
				pair.At = x.At
				all = append(all, comparison{pair, x, y})
			}
		}
	}
	return all
}
