package effects

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// environments groups the names of the arms by their impairments, because an arm without delay or loss would always
// win. It returns the first and the last group that has several arms, or all arms if there is no such group.
func (e *Effects) environments() (groups [][]string) {
	name := func(a *model.Arm) string { return a.Name }
	injected := func(a *model.Arm) string { return fmt.Sprint(a.Injected()) }
	for _, group := range format.DistinctOf(e.arms, injected) {
		arms := slices.DeleteFunc(slices.Clone(e.arms), func(a *model.Arm) bool { return injected(a) != group })
		if len(arms) > 1 {
			groups = append(groups[:min(1, len(groups))], format.DistinctOf(arms, name))
		}
	}
	if len(groups) == 0 {
		return [][]string{format.DistinctOf(e.arms, name)}
	}
	return groups
}

// scope names the axis values that the given arms share, and that other arms do not have.
func (e *Effects) scope(arms []string) (text string) {
	axes, values := analysis.Axes(arms[0])
	for i, axis := range axes {
		differs := func(arm string) bool { return level(arm, axis) != values[i] }
		if len(e.levels(axis)) > 1 && !slices.ContainsFunc(arms, differs) {
			text += " " + with(axis, values[i])
		}
	}
	return text
}

// ranking ranks the given arms by a metric, or all arms if none is given. The intervals are corrected for the
// comparisons among all arms. It returns the zero value if fewer than two arms have the metric.
func (e *Effects) ranking(key analysis.Key, arms ...string) analysis.Ranking {
	ranks := e.ranks
	if len(arms) > 0 && len(arms) < len(e.arms) {
		subset := strings.Join(arms, "\n")
		if _, known := e.subsets[subset]; !known {
			_, e.subsets[subset] = analysis.EffectsAmong(e.result, func(arm string) bool { return slices.Contains(arms, arm) })
		}
		ranks = e.subsets[subset]
	}
	if i := slices.IndexFunc(ranks, func(k analysis.Ranking) bool { return includes(key, k.Key) }); i >= 0 {
		return ranks[i]
	}
	return analysis.Ranking{}
}

// duel is a pair of arms. Its ratios divide to by from.
type duel struct{ from, to string }

// duelsMax is the maximum number of pairs of a group that the answer shows.
const duelsMax = 3

// duels returns the pairs that answer a comparison of the arms by a metric. Up to three arms give every pair. With
// more, the best arm is compared with the nearest ones.
func (e *Effects) duels(key analysis.Key, arms []string) (all []duel) {
	k := e.ranking(key, arms...)
	if len(k.Others) >= duelsMax {
		for _, other := range k.Others[:duelsMax] {
			all = append(all, duel{k.Best, other.Arm})
		}
		return all
	}

	for i, from := range arms {
		for _, to := range arms[i+1:] {
			if _, ok := e.compare(key, duel{from, to}); ok {
				all = append(all, duel{from, to})
			}
		}
	}
	return all
}

// compare returns the ratio of a pair. ok is false if an arm lacks the metric.
func (e *Effects) compare(key analysis.Key, d duel) (c stats.Comparison, ok bool) {
	k := e.ranking(key, d.from, d.to)
	if len(k.Others) == 0 {
		return c, false
	}
	c = k.Others[0].Comparison
	if k.Best == d.to {
		c = analysis.Comparison(invert(analysis.Estimate(c)))
	}
	return c, true
}

// namer returns a function that names an arm of a group, without the axes that its scope names.
func (e *Effects) namer(arms []string) func(arm string) string {
	labels := e.s.Calls
	if len(arms) < len(e.arms) {
		labels = label.Of(arms)
	}
	return func(arm string) string { return format.Arm(labels.Of(arm)) }
}

// mixed reports whether the arms are not comparable, because only some have real packet loss.
func (e *Effects) mixed(arms []string) bool {
	outside := func(a result.Arm) bool { return !slices.Contains(arms, a.Name) }
	_, mixed := model.ModeledLoss(slices.DeleteFunc(slices.Clone(e.result.Summary.Arms), outside))
	return mixed
}
