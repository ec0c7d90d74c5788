package effects

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// alternativesMax is the maximum number of axis values for which tables show pairwise comparisons.
const alternativesMax = 8

// between returns the change between two values of an axis. The result is empty if they have no comparable arms.
func (e *Effects) between(key analysis.Key, axis, from, to string) []change {
	pair := [3]string{axis, from, to}
	if _, known := e.pairs[pair]; !known {
		effects, _ := analysis.EffectsAmong(e.result, func(arm string) bool {
			return level(arm, axis) == from || level(arm, axis) == to
		})
		e.pairs[pair] = nil
		for _, effect := range effects {
			if effect.Axis == axis {
				c := e.change(effect)
				c.levels = 2
				e.pairs[pair] = append(e.pairs[pair], c)
			}
		}
	}

	return slices.DeleteFunc(slices.Clone(e.pairs[pair]), func(c change) bool { return !includes(key, c.key) })
}

// expand splits the effect of an axis with several values into pairwise comparisons, because comparing only the best
// and the worst value would exaggerate the effect. It compares the first value with each of the others. If there are
// exactly three values, it compares all pairs.
func (e *Effects) expand(changes ...change) (all []change) {
	for _, c := range changes {
		if !c.ranking() || c.levels <= 2 || c.levels > alternativesMax {
			all = append(all, c)
			continue
		}

		var pairs []change
		levels := e.levels(c.Axis)
		for _, to := range levels[1:] {
			pairs = append(pairs, e.between(c.key, c.Axis, levels[0], to)...)
		}

		if len(levels) == 3 {
			pairs = append(pairs, e.between(c.key, c.Axis, levels[1], levels[2])...)
		}
		if len(pairs) == 0 { // the metric was not measured for the first value
			pairs = []change{c}
		}

		slices.SortStableFunc(pairs, func(a, b change) int { return cmp.Compare(size(b.Estimate), size(a.Estimate)) })
		all = append(all, pairs...)
	}

	return all
}

// featured returns the change to highlight for a metric. QUIC is always encrypted, so it is compared with TLS if
// possible.
func (e *Effects) featured(key analysis.Key) change {
	top := e.on(key)[0]
	if top.Axis == "transport" && top.levels > 2 {
		if pair := e.between(key, top.Axis, "tls", "quic"); len(pair) > 0 {
			return pair[0]
		}
	}
	return top
}

// Separates reports whether arm b was shown to be worse than the best arm for a metric, and arm a was not.
func (e *Effects) Separates(key analysis.Key, a, b *model.Arm) bool {
	k := e.ranking(key)
	worse := k.With(stats.Worse)
	return k.Affected && !slices.Contains(worse, a.Name) && slices.Contains(worse, b.Name)
}
