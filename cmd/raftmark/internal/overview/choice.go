package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/stats"
)

// Choose returns the first arm of a table that carried its load, unless a later one is confirmed to be better than it.
// It returns "" if no arm carried its load.
func Choose(t *result.Table) (chosen string) {
	for _, arm := range t.Arms {
		if arm.Status == result.StatusOK && (chosen == "" || improves(t, chosen, arm.Name)) {
			chosen = arm.Name
		}
	}
	return chosen
}

// improves reports whether the challenger is better than the incumbent in a metric that a budget decides, and worse in
// none. A lighter load or a better network is no improvement.
func improves(t *result.Table, incumbent, challenger string) (better bool) {
	if slices.ContainsFunc(analysis.DifferingAxes(incumbent, challenger), analysis.IsCondition) {
		return false
	}

	for _, v := range t.Arm(challenger).Values {
		ratio, ok := t.Ratio(v.Metric, v.At, incumbent, challenger)
		if !ok || !slices.Contains(analysis.DecisiveMetrics(), v.Metric) {
			continue
		}
		if stats.Outcome(ratio.Outcome) == stats.Worse {
			return false
		}
		better = better || stats.Outcome(ratio.Outcome) == stats.Better
	}
	return better
}

// Adopt gives a later built-in part the setting of the chosen arm. The setting is an axis with one value, so that the
// part's arms name it.
func (p Plan) Adopt(s *scenario.Scenario, chosen string) {
	axes, values := analysis.Axes(chosen)
	if i := slices.Index(axes, p.ComparedAxis()); i >= 0 && p.adopts(s.Name) {
		*s = s.Clone()
		if s.Axes == nil {
			s.Axes = map[string][]string{}
		}
		s.Axes[axes[i]] = []string{values[i]}
	}
}
