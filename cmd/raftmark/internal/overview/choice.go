package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/stats"
)

// Choose returns the first arm that carried its load, unless a later one is confirmed to be better than it. The arms
// are those of the first table, and the other tables may have more of their metrics. Choose returns "" if no arm
// carried its load.
func Choose(tables ...*result.Table) (chosen string) {
	for _, arm := range tables[0].Arms {
		if arm.Status == result.StatusOK && (chosen == "" || improves(tables, chosen, arm.Name)) {
			chosen = arm.Name
		}
	}
	return chosen
}

// improves reports whether the challenger is better than the incumbent in the median, the tail or the outage, and worse
// in none of them. A lighter load or a better network is no improvement.
func improves(tables []*result.Table, incumbent, challenger string) (better bool) {
	if slices.ContainsFunc(analysis.DifferingAxes(incumbent, challenger), analysis.IsCondition) {
		return false
	}

	metrics := []string{metric.ResponseP50, metric.SlowestOf100, metric.Outage}
	arms := len(tables[0].Arms)
	comparisons := len(metrics) * arms * (arms - 1) / 2
	for _, t := range tables {
		for _, v := range t.Arm(challenger).Values {
			ratio, ok := t.Ratio(v.Metric, v.At, incumbent, challenger)
			if !ok || !slices.Contains(metrics, v.Metric) {
				continue
			}
			if stats.Outcome(ratio.Outcome) == stats.Worse {
				return false
			}
			better = better || analysis.Claim(t, ratio, comparisons) == stats.Better
		}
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

// Advised returns the settings that a deployment's page advises, and the arm of the part latency that has them. chosen
// is the result of [Choose], and part is the last built-in part. A transport that the user has set takes precedence.
func (p Plan) Advised(part scenario.Scenario, chosen string) (s scenario.Scenario, arm string) {
	arms, _ := scenario.Arms(part) // the caller has validated them
	if len(arms) == 0 {
		return part, chosen
	}

	i := slices.IndexFunc(arms, func(a scenario.Arm) bool { return a.Name == chosen })
	s = arms[max(0, i)].Scenario
	if p.comparesStacks() && p.setsTransport() {
		return s, "stack=" + scenario.StackOf(s)
	}
	return s, chosen
}
