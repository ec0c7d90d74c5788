package answer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// ranking orders the arms of a group by one metric.
type ranking struct {
	s     *model.Study
	key   analysis.Key
	label string   // of the metric, as in the table of arms
	arms  []string // best value first

	direction   direction
	comparisons int                      // see correctFor
	claims      map[string]stats.Outcome // of each arm that has a ratio to the best one
}

// rank returns the ranking of those arms that carried their load and have a value. The throughput of an open loop ranks
// the arms only if all are overloaded.
func rank(s *model.Study, key analysis.Key, arms []string, d direction) ranking {
	status := result.StatusOK
	if key == achieved {
		if slices.ContainsFunc(arms, func(name string) bool { return s.Results.Arm(name).Status == result.StatusOK }) {
			return ranking{s: s, key: key}
		}
		status = result.StatusOverloaded
	}

	r := ranking{s: s, key: key, direction: d}
	for _, name := range arms {
		arm := s.Results.Arm(name)
		if _, ok := valueOf(arm, key); ok && arm.Status == status {
			r.arms = append(r.arms, name)
		}
	}
	if rivals := slices.DeleteFunc(slices.Clone(r.arms), r.outOfCompetition); len(rivals) > 1 {
		r.arms = rivals
	}

	slices.SortStableFunc(r.arms, func(a, b string) int {
		if key.HigherIsBetter() {
			a, b = b, a
		}
		return cmp.Compare(r.value(a).Value, r.value(b).Value)
	})
	return r
}

func (r ranking) arm(name string) *model.Arm {
	return r.s.Arms[slices.IndexFunc(r.s.Arms, func(a *model.Arm) bool { return a.Name == name })]
}

// outOfCompetition reports whether an arm must not win: the baseline, which is not a Raft, or raftmark with disconnect
// hints next to another system. That applies to the outage after a crash. It applies to every metric if raftmark also
// ran without hints, because it would otherwise compete with the better of two arms.
func (r ranking) outOfCompetition(name string) bool {
	a := r.arm(name)
	otherSystem := func(other string) bool { return r.arm(other).System() != a.System() }
	crash := ofFault(r.key) && faultkind.CrashesLeader(r.key.At)
	hinted := model.Hints(a) && (crash || r.s.WithoutHints(a) != nil)
	return a.Baseline() || (hinted && slices.ContainsFunc(r.arms, otherSystem))
}

func (r ranking) value(arm string) result.Value {
	v, _ := valueOf(r.s.Results.Arm(arm), r.key)
	return v
}

// ratio compares an arm with the best one. It divides the worse value by the better one, or the better by the worse if
// higher is better, so that it is not below 1. The outcome always rates the given arm.
func (r ranking) ratio(arm string) (result.Ratio, bool) {
	ratio, ok := r.s.Results.Ratio(r.key.Name, r.key.At, r.arms[0], arm)
	if ok && r.key.HigherIsBetter() {
		inverse, _ := r.s.Results.Ratio(r.key.Name, r.key.At, arm, r.arms[0])
		inverse.Outcome = ratio.Outcome
		ratio = inverse
	}
	return ratio, ok
}

// correctFor decides what a sentence may claim about each arm, if it is chosen from the given number of ratios.
func (r *ranking) correctFor(comparisons int) {
	r.comparisons = comparisons
	r.claims = map[string]stats.Outcome{}
	for _, arm := range r.arms[1:] {
		if ratio, ok := r.ratio(arm); ok {
			r.claims[arm] = analysis.Claim(r.s.Results, ratio, comparisons)
		}
	}
}

// rivals returns the arms for which a sentence may claim an outcome relative to the best one, best first.
func (r ranking) rivals(outcome stats.Outcome) []string {
	return slices.DeleteFunc(slices.Clone(r.arms), func(arm string) bool { return r.claims[arm] != outcome })
}

// leftOpenByCPUWait returns the arms whose difference from the best one may be only their waits for a CPU.
func (r ranking) leftOpenByCPUWait() []string {
	return slices.DeleteFunc(r.rivals(result.NotRanked), func(arm string) bool {
		ratio, _ := r.ratio(arm)
		return !ratio.CPUWait
	})
}

func (r ranking) differs() bool { return len(r.rivals(stats.Worse)) > 0 }

// loser returns the worse arm that a sentence compares with the best one. That is the nearest of those that differ in
// the fewest axes, so that the ratio is the effect of one setting. Another system always competes with its best arm.
func (r ranking) loser() string {
	otherSystem := func(arm string) bool { return r.arm(arm).System() != r.arm(r.arms[0]).System() }
	worse := r.rivals(stats.Worse)
	if otherSystem(worse[0]) {
		return worse[0]
	}

	axes := func(arm string) int { return len(analysis.DifferingAxes(r.arms[0], arm)) }
	return slices.MinFunc(slices.DeleteFunc(worse, otherSystem), func(a, b string) int { return axes(a) - axes(b) })
}

// gap returns the factor, above 1, between the best arm and the loser.
func (r ranking) gap() float64 {
	ratio, _ := r.ratio(r.loser())
	return ratio.Ratio
}

// winner names the best arm without the conditions of its group.
func (r ranking) winner() string {
	_, labels := naming(r.s, r.arms)
	return labels[0]
}

// form returns the outcome that the first sentence states, or "" if no arm can be compared with the best.
func (r ranking) form() stats.Outcome {
	for _, outcome := range []stats.Outcome{stats.Worse, stats.Unconfirmed, stats.Inconclusive, stats.Equivalent} {
		if len(r.rivals(outcome)) > 0 {
			return outcome
		}
	}
	if len(r.leftOpenByCPUWait()) > 0 {
		return result.NotRanked
	}
	return ""
}

// sentences compares the best arm with the others, with one sentence for each outcome. A difference comes first.
func (r ranking) sentences() (all []string) {
	name := r.label
	if r.differs() {
		loser := r.loser()
		given, labels := naming(r.s, []string{r.arms[0], loser})
		all = append(all, fmt.Sprintf("%s%s %s %s, %s%s", given, labels[0], r.verb(loser), labels[1], r.margin(loser),
			r.qualifier(r.arms[0], loser)))
	}

	if unconfirmed := r.rivals(stats.Unconfirmed); len(unconfirmed) > 0 {
		given, labels := naming(r.s, r.withBest(unconfirmed))
		all = append(all, fmt.Sprintf("%sthe difference in %s between %s %s", given, name, listed(labels), r.chance()))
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
		all = append(all, fmt.Sprintf("%s%s are equal within %.0f%% in %s%s", given, listed(labels),
			100*stats.DefaultMargin, name, r.qualifier(r.withBest(equal)...)))
	}

	if waited := r.leftOpenByCPUWait(); len(waited) > 0 {
		given, labels := naming(r.s, r.withBest(waited))
		all = append(all, fmt.Sprintf("%s%s are not ranked by %s, because %s", given, listed(labels), name,
			analysis.CPUWaitReason))
	}

	if len(all) == 0 {
		all = append(all, r.notComparable(r.withBest(r.arms[1:])))
	}
	return all
}

// brief returns a short form of the first sentence, for arms whose names are too long for a title. It may be empty.
func (r ranking) brief() string {
	if r.differs() {
		loser := r.loser()
		given, labels := naming(r.s, []string{r.arms[0], loser})
		return fmt.Sprintf("%s%s %s %s in %s%s", given, labels[0], r.verb(loser), labels[1], r.label,
			r.qualifier(r.arms[0], loser))
	}
	if r.form() == stats.Unconfirmed {
		return fmt.Sprintf("the difference in %s %s", r.label, r.chance())
	}
	if open := r.rivals(stats.Inconclusive); len(open) > 0 && !r.onlyBounds(open) {
		given, _ := naming(r.s, r.withBest(open))
		return fmt.Sprintf("%smore %ss are needed to compare the %s", given, sampleNoun(r.key), r.label)
	}
	if r.form() == result.NotRanked {
		return fmt.Sprintf("the %s is not ranked, because %s", r.label, analysis.CPUWaitReason)
	}
	return ""
}

// chance says why a sentence does not claim a difference that the table shows.
func (r ranking) chance() string {
	if r.comparisons < 2 {
		return "may be chance"
	}
	return fmt.Sprintf("may be chance, given %d comparisons", r.comparisons)
}

// verb says that the best arm is better than another. Loads and networks are not rivals.
func (r ranking) verb(arm string) string {
	if slices.ContainsFunc(analysis.DifferingAxes(r.arms[0], arm), analysis.IsCondition) {
		return "does better than"
	}
	return "beats"
}

// undecidedSystems returns a clause that names the other systems which the best arm does not beat, or "". A title must
// not leave out a rival that may be as good.
func (r ranking) undecidedSystems() string {
	var labels []string
	clause := "; it does not beat "
	for _, arm := range r.arms[1:] {
		if r.arm(arm).System() == r.arm(r.arms[0]).System() || r.claims[arm] == stats.Worse {
			continue
		}
		labels = append(labels, quoted(r.s.Calls.Of(arm)))
		if r.claims[arm] == stats.Unconfirmed {
			clause = "; it may not beat "
		}
	}

	if !r.differs() || len(labels) == 0 {
		return ""
	}
	return clause + listed(labels)
}

func (r ranking) notComparable(arms []string) string {
	given, labels := naming(r.s, arms)
	return fmt.Sprintf("%sthe %s of %s cannot be compared", given, r.label, listed(labels))
}

// onlyBounds reports whether each comparison with the best arm involves a lower bound, so that more runs do not help.
func (r ranking) onlyBounds(arms []string) bool {
	return r.value(r.arms[0]).Sample.LowerBound ||
		!slices.ContainsFunc(arms, func(arm string) bool { return !r.value(arm).Sample.LowerBound })
}

// margin states the ratio of the best arm and a worse one, and says if that is only a bound.
func (r ranking) margin(loser string) string {
	if r.key.Name == metric.Errors {
		return r.errorMargin(loser)
	}

	ratio, _ := r.ratio(loser)
	if r.direction == laterByEarlier && ratio.From != r.withBest([]string{loser})[0] {
		ratio = ratio.Inverse()
	}

	factor := format.Factor(ratio.Ratio)
	switch boundOf(r.value(ratio.From), r.value(ratio.To)) {
	case result.AtLeast:
		factor = "at least " + factor
	case result.AtMost:
		factor = "at most " + factor
	default:
	}

	if ratio.To == loser {
		return fmt.Sprintf("whose %s is %s times as high", r.label, factor)
	}
	return fmt.Sprintf("with %s times the %s", factor, r.label)
}

func (r ranking) qualifier(arms ...string) string {
	var values []result.Value
	for _, arm := range arms {
		values = append(values, r.value(arm))
	}
	return Qualifier(values...)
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

// lossSentence says that the arms lost packets in different ways, or returns "".
func lossSentence(s *model.Study) string {
	if _, mixed := analysis.ModeledLoss(s.Summary.Arms...); mixed {
		return "TCP's modeled packet loss and QUIC's real loss cannot be compared"
	}
	return ""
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
