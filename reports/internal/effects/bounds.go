package effects

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// hasLowerBound reports whether a metric is only a lower bound in one of the arms that is selects.
func (e *Effects) hasLowerBound(key analysis.Key, is func(arm string) bool) bool {
	return slices.ContainsFunc(e.arms, func(a *model.Arm) bool {
		return is(a.Name) && slices.ContainsFunc(e.lowerBounds[a.Name], func(own analysis.Key) bool {
			return includes(own, key)
		})
	})
}

// boundMark returns the mark of a ratio that is only a bound, and has no interval that would say so.
func (e *Effects) boundMark(key analysis.Key, d duel, c stats.Comparison) string {
	from := e.hasLowerBound(key, func(arm string) bool { return arm == d.from })
	to := e.hasLowerBound(key, func(arm string) bool { return arm == d.to })

	switch {
	case c.Low > 0 || !math.IsInf(c.High, 1) || from == to:
		return ""
	case to:
		return "≥ "
	}
	return "≤ "
}
