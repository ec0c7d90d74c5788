package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
)

// Ratios compares two arms of a result that differ in one axis. Its result gives a metric of arm to, divided by that of
// arm from. The intervals are corrected like those of the result's effects.
func Ratios(r *result.Result, from, to string) func(Key) (c stats.Comparison, ok bool) {
	axes, was := Axes(from)
	ratios := map[Key]stats.Comparison{}
	effects, _ := EffectsAmong(r, func(arm string) bool { return arm == from || arm == to })
	for _, e := range effects {
		c := Comparison(e.Estimate)
		if i := slices.Index(axes, e.Axis); i >= 0 && was[i] != e.From {
			c.Ratio, c.Low, c.High = 1/c.Ratio, 1/c.High, 1/c.Low
			if c.Differs() {
				c.Outcome = map[stats.Outcome]stats.Outcome{stats.Better: stats.Worse, stats.Worse: stats.Better}[c.Outcome]
			}
		}
		ratios[Key{e.Metric, e.At}] = c
	}

	return func(key Key) (stats.Comparison, bool) {
		c, ok := ratios[withoutAxes(key, axes)]
		return c, ok
	}
}
