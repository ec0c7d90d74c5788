package analysis

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// Quotient compares two values of one metric. The ratio is their quotient, and the interval comes from their runs.
func Quotient(rule stats.Rule, from, to result.Value) stats.Comparison {
	rule.HigherIsBetter = from.Definition().HigherIsBetter
	return rule.Around(rule.Compare(from.Sample, to.Sample), to.Value/from.Value)
}

// comparison is a ratio before it is estimated, which needs the number of all others.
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
	decided := decidedPairs(r)
	noMatrix := comparedAxes(r) == nil // as if one axis listed the arms
	for a, from := range t.Arms {
		for b := a + 1; b < len(t.Arms); b++ {
			// A ratio always belongs to named settings of the other axes.
			pair := result.Ratio{From: from.Name, To: t.Arms[b].Name}
			alternatives := conditions != nil && conditions[pair.From] == conditions[pair.To]
			related := alternatives || noMatrix || decided[pair] || len(DifferingAxes(pair.From, pair.To)) == 1
			if _, mixed := ModeledLoss(r.Summary.Arms[a], r.Summary.Arms[b]); related && !mixed {
				planned = append(planned, comparisons(pair, values[a], values[b])...)
			}
		}
	}

	ruleOf := corrections(r, planned, decided)
	for _, p := range planned {
		c := Quotient(ruleOf(p), *p.from, *p.to)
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

// decidedPairs returns the comparisons that a budget had to decide, without their estimates. It also has each pair of
// arms without a metric.
func decidedPairs(r *result.Result) map[result.Ratio]bool {
	decided := map[result.Ratio]bool{}
	if s := r.Summary.Sequential; s != nil {
		for _, p := range s.Pairs {
			decided[result.Ratio{From: p.From, To: p.To}] = true
			decided[result.Ratio{Metric: p.Metric, At: p.At, From: p.From, To: p.To}] = true
		}
	}
	return decided
}

// corrections returns the rule for each of a table's comparisons. One that was chosen before the measurement keeps the
// correction of its family. A primary metric is corrected for all primary comparisons, and any other for those too.
func corrections(r *result.Result, all []comparison, decided map[result.Ratio]bool) func(comparison) stats.Rule {
	var primary, secondary, parts, supplements int
	for _, c := range all {
		switch k := KeyOf(*c.from); {
		case c.from.Series.Supplement:
			supplements++
		case k.Part():
			parts++
		case k.Secondary():
			secondary++
		default:
			primary++
		}
	}

	sequential := r.Summary.Sequential
	pairRule := pairRules(sequential)
	return func(c comparison) stats.Rule {
		ratio := c.Ratio
		k := Key{ratio.Metric, ratio.At}
		n := primary
		switch {
		case InHeadline(r, k, ratio.From, ratio.To):
			return stats.Rule{Comparisons: r.Summary.Families.Headline}
		case decided[ratio]:
			return pairRule(k.Name)
		case sequential != nil:
			n = max(primary+secondary, sequential.Comparisons)
		case k.Secondary():
			n += secondary
		}

		if k.Part() {
			n += parts
		}
		if c.from.Series.Supplement {
			n += supplements
		}
		return stats.Rule{Comparisons: max(n, otherFamily(r))}
	}
}
