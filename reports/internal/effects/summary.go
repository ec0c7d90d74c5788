package effects

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/label"
)

// answersMax is the maximum number of lines below the heading of the summary.
const answersMax = 4

// Summary returns the answer of a comparison in at most five lines: for each main metric, the winner and the ratio of
// the other arms to it. It returns "" if no arms can be compared.
func (e *Effects) Summary() string {
	var lines []string
	groups := e.environments()
	for _, key := range e.metrics {
		for _, group := range groups {
			if k := group.ranking(key); k.Best != "" {
				name := metricLabel(key)
				if len(groups) > 1 {
					name += group.scope(e)
				}
				lines = append(lines, "  "+name+": "+group.answer(k))
			}
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return "Summary (ratio to the first arm named, 95% confidence interval):\n" +
		strings.Join(lines[:min(len(lines), answersMax)], "\n")
}

// environments splits the arms by their impairments, because an arm without delay or loss would always win. It returns
// the first and the last group that has several arms, or e itself if there is none.
func (e *Effects) environments() (groups []*Effects) {
	injected := func(a *study.Arm) string { return "with " + show.Listed(a.Injected()) }
	var all [][]*study.Arm
	for _, name := range show.DistinctOf(e.arms, injected) {
		arms := slices.DeleteFunc(slices.Clone(e.arms), func(a *study.Arm) bool { return injected(a) != name })
		if len(arms) > 1 && len(arms) < len(e.arms) {
			all = append(all, arms)
		}
	}
	if len(all) == 0 {
		return []*Effects{e}
	}
	for _, i := range slices.Compact([]int{0, len(all) - 1}) {
		groups = append(groups, of(e.s, all[i], nil))
	}
	return groups
}

// scope names the values of the axes that all arms of e share, but that vary in whole.
func (e *Effects) scope(whole *Effects) (text string) {
	axes, values := analysis.Axes(e.arms[0].Name)
	for i, axis := range axes {
		if len(e.levels(axis)) == 1 && len(whole.levels(axis)) > 1 {
			text += " " + with(axis, values[i])
		}
	}
	return text
}

// ranking returns the ranking by a metric, or the zero value if fewer than two arms have the metric.
func (e *Effects) ranking(key analysis.Key) analysis.Ranking {
	if i := slices.IndexFunc(e.ranks, func(k analysis.Ranking) bool { return includes(key, k.Key) }); i >= 0 {
		return e.ranks[i]
	}
	return analysis.Ranking{}
}

// answer names the best arm and compares the others with it. If more than two others exist, the nearest arm with each
// outcome represents the rest.
func (e *Effects) answer(k analysis.Ranking) string {
	if _, mixed := study.ModeledLoss(e.result.Summary.Arms); mixed {
		return "not comparable, because TCP's loss is modeled"
	}
	labels := e.s.Calls
	if len(e.arms) < len(e.s.Arms) && !slices.ContainsFunc(e.s.Arms, (*study.Arm).Baseline) { // omit the shared axes
		labels = label.Of(show.DistinctOf(e.arms, func(a *study.Arm) string { return a.Name }))
	}
	name := func(arm string) string { return show.Arm(labels.Of(arm)) }
	parts := []string{name(k.Best) + " wins"}
	switch {
	case len(k.With(stats.Inconclusive)) > 0:
		parts[0] = name(k.Best) + " leads, unconfirmed"
	case len(k.With(stats.Worse)) == 0:
		parts[0] = name(k.Best) + " leads"
	}
	for _, other := range k.Others {
		alike := k.With(other.Outcome)
		text := fmt.Sprintf("%s ×%.2f %s %s", name(other.Arm), other.Ratio, other.Bounds(),
			stats.Rule{}.Describe(other.Comparison, change{key: k.Key}.unit()))
		switch {
		case len(k.Others) <= 2 || len(alike) == 1:
			parts = append(parts, text)
		case other.Arm == alike[0]:
			parts = append(parts, text+" (and "+show.Plural(len(alike)-1, "more arm")+")")
		}
	}
	if n := len(e.arms) - 1 - len(k.Others); n > 0 {
		parts = append(parts, show.Plural(n, "arm")+" without a value")
	}
	return strings.Join(parts, "; ")
}
