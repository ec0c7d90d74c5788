package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// Peak returns the level of an arm's closed loop that has the highest median throughput. It is zero without one.
func Peak(arm *result.Arm) (best result.ClosedPoint) {
	for i, level := range arm.Closed {
		if i == 0 || level.PerS > best.PerS {
			best = level
		}
	}
	return best
}

// ListedLevels returns the levels of an arm's closed loop without those that capacity.clients_max added, which can
// differ between repeats.
func ListedLevels(arm *result.Arm) []result.ClosedPoint {
	section, _ := arm.Config["capacity"].(map[string]any)
	listed, _ := section["clients"].([]any)
	if section["clients_max"] == nil {
		return arm.Closed
	}
	return arm.Closed[:min(len(listed), len(arm.Closed))]
}

// AtPeak returns the key of a metric at an arm's [Peak].
func AtPeak(arm *result.Arm, name string) Key { return Key{Name: name, At: ClosedPoint(Peak(arm))} }

// PeakRatio is like [Ratios] for one metric of a closed loop, but takes each arm at its own [Peak].
func PeakRatio(r *result.Result, from, to *result.Arm, name string) (c stats.Comparison, ok bool) {
	if Peak(from).Proposers == Peak(to).Proposers {
		return Ratios(r, from.Name, to.Name)(AtPeak(to, name))
	}

	axes, all := seriesOf(r)
	var groups []stats.Group
	var rule stats.Rule
	for _, arm := range []*result.Arm{from, to} {
		key := withoutAxes(AtPeak(arm, name), axes)
		i := slices.IndexFunc(all, func(s *series) bool { return s.Key == key && slices.Contains(s.arms, arm.Name) })
		if i < 0 {
			return stats.Comparison{}, false
		}

		s := all[i]
		groups = append(groups, s.cells[slices.Index(s.arms, arm.Name)].Group)
		rule = rules(r, all)(s)
	}
	return rule.Compare(groups[0], groups[1]), true
}
