package answer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// ranking orders the arms of a group that carried their load by one metric.
type ranking struct {
	s    *model.Study
	key  analysis.Key
	arms []string // best value first
}

// rank returns the ranking of those arms that are valid and have a value.
func rank(s *model.Study, key analysis.Key, arms []string) ranking {
	r := ranking{s: s, key: key}
	for _, name := range arms {
		arm := s.Results.Arm(name)
		if _, ok := arm.Value(key.Name, key.At); ok && arm.Status == result.StatusOK {
			r.arms = append(r.arms, name)
		}
	}

	slices.SortStableFunc(r.arms, func(a, b string) int {
		if key.HigherIsBetter() {
			a, b = b, a
		}
		return cmp.Compare(r.value(a).Value, r.value(b).Value)
	})
	return r
}

func (r ranking) value(arm string) result.Value {
	v, _ := r.s.Results.Arm(arm).Value(r.key.Name, r.key.At)
	return v
}

// ratio divides the value of an arm by the best.
func (r ranking) ratio(arm string) (result.Ratio, bool) {
	return r.s.Results.Ratio(r.key.Name, r.key.At, r.arms[0], arm)
}

// rivals returns the arms that have an outcome relative to the best one, best first.
func (r ranking) rivals(outcome stats.Outcome) (arms []string) {
	for _, arm := range r.arms[1:] {
		if ratio, ok := r.ratio(arm); ok && stats.Outcome(ratio.Outcome) == outcome {
			arms = append(arms, arm)
		}
	}
	return arms
}

func (r ranking) differs() bool { return len(r.rivals(stats.Worse)) > 0 }

// gap returns the factor, above 1, between the best arm and the nearest that is worse.
func (r ranking) gap() float64 {
	ratio, _ := r.ratio(r.rivals(stats.Worse)[0])
	return max(ratio.Ratio, 1/ratio.Ratio)
}

// winner names the best arm without the conditions of its group.
func (r ranking) winner() string {
	_, labels := naming(r.s, r.arms)
	return labels[0]
}

// form returns the outcome that the first sentence states, or "" if no arm can be compared with the best.
func (r ranking) form() stats.Outcome {
	for _, outcome := range []stats.Outcome{stats.Worse, stats.Inconclusive, stats.Equivalent} {
		if len(r.rivals(outcome)) > 0 {
			return outcome
		}
	}
	return ""
}

// sentences compares the best arm with the others, with one sentence for each outcome. A difference comes first.
func (r ranking) sentences() (all []string) {
	name := MetricLabel(r.s, r.key)
	if worse := r.rivals(stats.Worse); len(worse) > 0 {
		given, labels := naming(r.s, []string{r.arms[0], worse[0]})
		all = append(all, fmt.Sprintf("%s%s beats %s, whose %s is %s times as high", given, labels[0], labels[1], name,
			r.factor(worse[0])))
	}

	if open := r.rivals(stats.Inconclusive); len(open) > 0 && r.onlyBounds(open) {
		all = append(all, r.notComparable(r.withBest(open)))
	} else if len(open) > 0 {
		given, labels := naming(r.s, r.withBest(open))
		all = append(all, fmt.Sprintf("%smore %ss are needed to compare the %s of %s", given, sampleNoun(r.key), name,
			listed(labels)))
	}

	if equal := r.rivals(stats.Equivalent); len(equal) > 0 {
		given, labels := naming(r.s, r.withBest(equal))
		all = append(all, fmt.Sprintf("%s%s are equal within %.0f%% in %s", given, listed(labels), 100*stats.DefaultMargin,
			name))
	}

	if len(all) == 0 {
		all = append(all, r.notComparable(r.withBest(r.arms[1:])))
	}
	return all
}

func (r ranking) notComparable(arms []string) string {
	given, labels := naming(r.s, arms)
	return fmt.Sprintf("%sthe %s of %s cannot be compared", given, MetricLabel(r.s, r.key), listed(labels))
}

// onlyBounds reports whether each comparison with the best arm involves a lower bound, so that more runs do not help.
func (r ranking) onlyBounds(arms []string) bool {
	return r.value(r.arms[0]).Sample.LowerBound ||
		!slices.ContainsFunc(arms, func(arm string) bool { return !r.value(arm).Sample.LowerBound })
}

// factor formats the ratio of an arm to the best one, and says if it is only a bound.
func (r ranking) factor(arm string) string {
	ratio, _ := r.ratio(arm)
	switch {
	case r.value(arm).Sample.LowerBound:
		return "at least " + format.Factor(ratio.Ratio)
	case r.value(r.arms[0]).Sample.LowerBound:
		return "at most " + format.Factor(ratio.Ratio)
	default:
		return format.Factor(ratio.Ratio)
	}
}

// withBest returns the given arms and the best one, in the order of the table.
func (r ranking) withBest(others []string) (arms []string) {
	for _, arm := range r.s.Results.Arms {
		if arm.Name == r.arms[0] || slices.Contains(others, arm.Name) {
			arms = append(arms, arm.Name)
		}
	}
	return arms
}

func overloaded(s *model.Study) (arms []string) {
	for _, arm := range s.Results.Arms {
		if arm.Status == result.StatusOverloaded {
			arms = append(arms, arm.Name)
		}
	}
	return arms
}

// overloadSentence names the arms that did not carry their load, or returns "".
func overloadSentence(s *model.Study) string {
	var labels []string
	for _, arm := range overloaded(s) {
		labels = append(labels, quoted(s.Calls.Of(arm)))
	}

	switch len(labels) {
	case 0:
		return ""
	case len(s.Arms):
		return "no setting carried the load"
	default:
		return listed(labels) + " did not carry the load"
	}
}
