package analysis

import (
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
		values = append(values, comparedValues(t, arm))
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
		c := Quotient(ruleOf(p.Ratio), *p.from, *p.to)
		p.Estimate = Estimate(c)
		p.Imprecise = c.Imprecise
		p.Unranked = whyUnranked(r, p)
		if p.Unranked != "" {
			p.Estimate = result.Estimate{Ratio: p.Estimate.Ratio, Low: p.Low, High: p.High, Outcome: result.NotRanked}
			p.Imprecise = false
		}
		all = append(all, p.Ratio)
	}
	return all
}

// comparedValues returns the values of an arm that can have ratios. The rate of a steady phase only repeats the offered
// rate, unless some arm is overloaded.
func comparedValues(t *result.Table, arm result.TableArm) []result.Value {
	if !arm.Status.Quotable() {
		return nil
	}

	overloaded := slices.ContainsFunc(t.Arms, func(a result.TableArm) bool { return a.Status == result.StatusOverloaded })
	return slices.DeleteFunc(slices.Clone(arm.Values), func(v result.Value) bool {
		return v.Pooled || (v.Metric == metric.Throughput && v.Point == "" && !overloaded)
	})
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

// comparisons returns the metrics that a pair of arms can be compared by. Two lower bounds have no ratio.
func comparisons(pair result.Ratio, from, to []result.Value) (all []comparison) {
	for i := range from {
		for j := range to {
			x := &from[i]
			y := &to[j]
			if x.Metric == y.Metric && x.At == y.At && (!x.Sample.LowerBound || !y.Sample.LowerBound) {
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
func corrections(r *result.Result, all []comparison, decided map[result.Ratio]bool) func(result.Ratio) stats.Rule {
	var primary, secondary, parts int
	for _, c := range all {
		switch k := KeyOf(*c.from); {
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
	return func(ratio result.Ratio) stats.Rule {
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
		return stats.Rule{Comparisons: max(n, otherFamily(r))}
	}
}
