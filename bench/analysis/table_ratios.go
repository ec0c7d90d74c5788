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
	from, to result.Value
}

// ratios compares each metric between the comparable arms of a table.
func ratios(r *result.Result, t *result.Table) []result.Ratio {
	var planned []comparison
	if len(t.Arms) <= sizeMax && sharedAxes(r) != nil {
		conditions := Conditions(armNames(t))
		for a := range t.Arms {
			for b := a + 1; b < len(t.Arms); b++ {
				if getsRatios(r, t, a, b, conditions) {
					planned = append(planned, comparisons(t, t.Arms[a], t.Arms[b])...)
				}
			}
		}
	}

	ruleOf := corrections(r, planned)
	all := []result.Ratio{}
	for _, p := range planned {
		c := Quotient(ruleOf(p.Ratio), p.from, p.to)
		p.Estimate = Estimate(c)
		p.Imprecise = c.Imprecise
		all = append(all, p.Ratio)
	}
	return all
}

// getsRatios reports whether two arms get ratios. They must differ in one axis, or be alternatives under the same
// conditions, so that a ratio always belongs to named settings of the other axes.
func getsRatios(r *result.Result, t *result.Table, a, b int, conditions map[string]string) bool {
	from := t.Arms[a]
	to := t.Arms[b]
	if _, mixed := ModeledLoss(r.Summary.Arms[a], r.Summary.Arms[b]); mixed {
		return false
	}
	alternatives := conditions != nil && conditions[from.Name] == conditions[to.Name]
	decided := decidedPair(r, result.Ratio{From: from.Name, To: to.Name})
	return from.Status.Quotable() && to.Status.Quotable() &&
		(alternatives || decided || len(DifferingAxes(from.Name, to.Name)) == 1)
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

// comparisons returns the metrics that two arms can be compared by.
func comparisons(t *result.Table, from, to result.TableArm) (all []comparison) {
	someOverloaded := slices.ContainsFunc(t.Arms, func(a result.TableArm) bool {
		return a.Status == result.StatusOverloaded
	})

	for _, x := range from.Values {
		y, ok := to.Value(x.Metric, x.At)
		offered := KeyOf(x) == Key{Name: metric.Throughput} && !someOverloaded
		if ok && !x.Pooled && !y.Pooled && !offered && (!x.Sample.LowerBound || !y.Sample.LowerBound) {
			all = append(all, comparison{result.Ratio{Metric: x.Metric, At: x.At, From: from.Name, To: to.Name}, x, y})
		}
	}
	return all
}

// decidedPair reports whether a budget had to decide a comparison. Without a metric, any metric of the two arms counts.
func decidedPair(r *result.Result, ratio result.Ratio) bool {
	s := r.Summary.Sequential
	return s != nil && slices.ContainsFunc(s.Pairs, func(p result.Pair) bool {
		return p.From == ratio.From && p.To == ratio.To &&
			(ratio.Metric == "" || (p.Metric == ratio.Metric && p.At == ratio.At))
	})
}

// corrections returns the rule for each of a table's comparisons. One that was chosen before the measurement keeps the
// correction of its family. A primary metric is corrected for all primary comparisons, and any other for those too.
func corrections(r *result.Result, all []comparison) func(result.Ratio) stats.Rule {
	var primary, secondary, parts int
	for _, c := range all {
		switch k := KeyOf(c.from); {
		case k.Part():
			parts++
		case k.Secondary():
			secondary++
		default:
			primary++
		}
	}

	return func(ratio result.Ratio) stats.Rule {
		k := Key{ratio.Metric, ratio.At}
		sequential := r.Summary.Sequential
		n := primary
		switch {
		case InHeadline(r, k, ratio.From, ratio.To):
			return stats.Rule{Comparisons: r.Summary.Families.Headline}
		case decidedPair(r, ratio):
			return PairRule(sequential, k)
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
