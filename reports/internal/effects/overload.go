package effects

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// overloadSplit divides the arms of one offered rate. An arm that fell behind on a disturbed host is on neither side.
type overloadSplit struct {
	rate                 string
	overloaded, carrying []*model.Arm
}

// splitByOverload returns the lowest rate at which some arms are overloaded and others carry the load. It returns the
// zero value if there is none, or if the arms are not comparable.
func (e *Effects) splitByOverload() overloadSplit {
	if _, mixed := model.ModeledLoss(e.result.Summary.Arms); mixed {
		return overloadSplit{}
	}

	arms := slices.DeleteFunc(slices.Clone(e.arms), func(a *model.Arm) bool {
		return a.Invalid || a.Steady == nil || a.Steady.OfferedPerS <= 0
	})
	slices.SortStableFunc(arms, func(a, b *model.Arm) int { return cmp.Compare(a.Rate(), b.Rate()) })
	rateOf := func(a *model.Arm) string { return format.Offered(a.Rate()) }

	for _, rate := range format.DistinctOf(arms, rateOf) {
		split := overloadSplit{rate: rate}
		for _, a := range e.arms {
			switch {
			case !slices.Contains(arms, a) || rateOf(a) != rate:
			case e.s.OverloadedRuns(a) > 0:
				split.overloaded = append(split.overloaded, a)
			case e.s.CarriesLoad(a):
				split.carrying = append(split.carrying, a)
			}
		}
		if len(split.overloaded) > 0 && len(split.carrying) > 0 {
			return split
		}
	}
	return overloadSplit{}
}

// OverloadTitle returns the title of a comparison in which some arms are overloaded and others carry the same load. It
// names both, and then compares the latter. It returns "" for any other result.
func (e *Effects) OverloadTitle() string {
	split := e.splitByOverload()
	if len(split.overloaded) == 0 {
		return ""
	}

	is, carries := " are", " carry"
	if len(split.overloaded) == 1 {
		is = " is"
	}
	if len(split.carrying) == 1 {
		carries = " carries"
	}

	title := e.listed(split.overloaded, "arm") + is + " overloaded at " + split.rate + " " +
		e.inRuns(split.overloaded...) + "; " + e.listed(split.carrying, "other arm") + carries + " the load"
	if comparison := e.compareCarrying(split.carrying); comparison != "" {
		title += ", and " + comparison
	}
	return e.s.Sentence(model.Under(slices.Concat(split.overloaded, split.carrying), title))
}

// listed names arms in a sentence, or counts them if the list would be long.
func (e *Effects) listed(arms []*model.Arm, noun string) string {
	if len(arms) > 1 && slices.ContainsFunc(arms, func(a *model.Arm) bool { return strings.Contains(a.Label, ",") }) {
		return format.Plural(len(arms), noun)
	}
	return format.Named(format.DistinctOf(arms, func(a *model.Arm) string { return e.inSentence(a.Name) }), noun)
}

// inSentence returns the label of an arm, in quotation marks if it has several words.
func (e *Effects) inSentence(arm string) string {
	if label := e.labels([]string{arm})[0]; !strings.Contains(label, " ") {
		return label
	}
	return e.quoted(arm)
}

// inRuns says in how many of their runs the arms were overloaded.
func (e *Effects) inRuns(arms ...*model.Arm) string {
	var overloaded, runs int
	for _, a := range arms {
		overloaded += e.s.OverloadedRuns(a)
		runs += len(analysis.SteadyRuns(&a.Arm))
	}

	switch {
	case runs == 1:
		return "in its only run"
	case len(arms) == 1:
		return fmt.Sprintf("in %d of %d runs", overloaded, runs)
	}
	return fmt.Sprintf("in %d of their %d runs", overloaded, runs)
}

// compareCarrying returns a clause that compares the arms that carry the load, in agreement with the table of ratios.
// It returns "" for a single arm, and for arms with different impairments.
func (e *Effects) compareCarrying(carrying []*model.Arm) string {
	arms := armNames(carrying)
	environments := format.DistinctOf(carrying, func(a *model.Arm) string { return fmt.Sprint(a.Injected()) })
	if len(arms) < 2 || len(environments) > 1 {
		return ""
	}

	keys := e.quotable(e.answerKeys(arms))
	if len(keys) == 0 {
		return ""
	}
	if len(arms) == 2 {
		return e.compareCarryingPair(keys, duel{arms[0], arms[1]})
	}

	key := e.mainKey(keys, arms)
	switch k := e.ranking(key, arms...); {
	case len(k.With(stats.Worse)) == len(arms)-1:
		return e.inSentence(k.Best) + " is the best of them in " + e.metricLabel(key)
	case len(k.With(stats.Worse)) > 0:
		return "differ in " + e.metricLabel(key)
	case len(k.With(stats.Equivalent)) == len(arms)-1:
		return "are within 10% of the best in " + e.metricLabel(key)
	}
	return "their differences in " + e.metricLabel(key) + " are inconclusive"
}

func (e *Effects) compareCarryingPair(keys []analysis.Key, d duel) string {
	key := e.verdictKey(keys, d)
	switch c, _ := e.compare(key, d); {
	case c.Outcome == stats.Equivalent && e.stallsOf(d.from) == e.stallsOf(d.to):
		return "are equivalent within 10% in " + e.metricLabel(key)
	case c.Outcome == stats.Equivalent || c.Differs():
		return strings.TrimSuffix(e.verdict(keys, d, e.inSentence), ".")
	}
	return "their difference in " + e.metricLabel(key) + " is inconclusive"
}

// contenders returns the arms of a group that its table of ratios compares, and a sentence about the others. If at
// least two arms carry the load, the overloaded ones are omitted, because their ratios depend on the length of a run.
func (e *Effects) contenders(arms []string) (kept []string, note string) {
	split := e.splitByOverload()
	outside := func(a *model.Arm) bool { return !slices.Contains(arms, a.Name) }
	overloaded := slices.DeleteFunc(split.overloaded, outside)
	if len(overloaded) == 0 || len(slices.DeleteFunc(split.carrying, outside)) < 2 {
		return arms, ""
	}

	omitted := armNames(overloaded)
	kept = slices.DeleteFunc(slices.Clone(arms), func(arm string) bool { return slices.Contains(omitted, arm) })
	return kept, "Omitted as overloaded: " + e.listed(overloaded, "arm") + "."
}

// overloadVerdict returns a sentence if one arm of a pair is overloaded and the other carries the load, or else "".
func (e *Effects) overloadVerdict(d duel, name func(string) string) string {
	split := e.splitByOverload()
	inPair := func(a *model.Arm) bool { return a.Name == d.from || a.Name == d.to }
	i, j := slices.IndexFunc(split.overloaded, inPair), slices.IndexFunc(split.carrying, inPair)
	if i < 0 || j < 0 {
		return ""
	}

	return name(split.overloaded[i].Name) + " is overloaded " + e.inRuns(split.overloaded[i]) + ", and " +
		name(split.carrying[j].Name) + " carries the load."
}

// onlyOfferedRate reports whether a metric is the throughput of open loops that all kept up, which is no property of
// the arms.
func (e *Effects) onlyOfferedRate(key analysis.Key, arms []string) bool {
	return key == analysis.Key{Name: metric.Throughput} && !slices.ContainsFunc(e.arms, func(a *model.Arm) bool {
		return slices.Contains(arms, a.Name) && (a.Steady == nil || a.Overloaded)
	})
}

func armNames(arms []*model.Arm) []string {
	return format.DistinctOf(arms, func(a *model.Arm) string { return a.Name })
}
