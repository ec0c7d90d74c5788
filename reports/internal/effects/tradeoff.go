package effects

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/internal/stats"
)

// drawback returns a clause such as ", but has 38% higher p50 latency" about the first metric in which the winner of a
// pair is worse. It returns "" if there is none.
func (e *Effects) drawback(keys []analysis.Key, winner, loser string) string {
	for _, key := range slices.Concat(keys, e.metrics) {
		c, ok := e.compare(key, duel{loser, winner})
		if !ok || key.Part() || c.Outcome != stats.Worse {
			continue
		}

		size := fmt.Sprintf("%.0f%% lower", min(99, 100*(1-c.Ratio)))
		if c.Ratio >= largeFactor {
			size = factor(c.Ratio) + " times the"
		} else if c.Ratio > 1 {
			size = fmt.Sprintf("%.0f%% higher", 100*(c.Ratio-1))
		}
		return ", but has " + size + " " + e.metricLabel(key)
	}
	return ""
}

// winner returns the better value of the axis, or "" if neither is.
func (c change) winner() string {
	return map[stats.Outcome]string{stats.Better: c.To, stats.Worse: c.From}[stats.Outcome(c.Outcome)]
}

// otherSide returns a clause about the first metric in which another system wins than in first. It returns "" if there
// is none, or if first does not rank systems.
func (e *Effects) otherSide(first change) string {
	if first.Axis != "system" || first.winner() == "" {
		return ""
	}

	for _, key := range e.metrics {
		for _, c := range e.on(key) {
			if c.Axis != first.Axis || c.winner() == "" || c.winner() == first.winner() {
				continue
			}
			if c.levels > 2 {
				return e.bestClause(key, e.metricLabel(key))
			}
			return c.winner() + " is better in " + e.metricLabel(key) + " by a factor of " + factor(size(c.Estimate))
		}
	}
	return ""
}
