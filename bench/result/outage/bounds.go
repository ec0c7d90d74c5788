package outage

import (
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

// The bounds of an outage may differ by toleranceShare of the upper one, within these limits. The maximum leaves 10 ms
// for the client to find the new leader, if a measurement must be within 50 ms of the nodes' own record.
const (
	toleranceShare = 0.05
	toleranceMinMs = 10
	toleranceMaxMs = 40
)

// Coarse reports whether an outage with these bounds, in milliseconds, must be quoted as an upper bound.
func Coarse(lowMs, highMs float64) bool {
	return highMs-lowMs > min(max(toleranceShare*highMs, toleranceMinMs), toleranceMaxMs)
}

// CoarseStatistic is like [Coarse] for a statistic that a result stores. It is false if the result lacks a bound.
func CoarseStatistic(lowMs, highMs *float64) bool {
	return lowMs != nil && highMs != nil && Coarse(*lowMs, *highMs)
}

// Sample has the bounds of several outages.
type Sample struct{ LowsMs, HighsMs []float64 }

// Add appends an outage of which idleMs can be idle time.
func (s *Sample) Add(ms, idleMs float64) {
	s.LowsMs = append(s.LowsMs, ms-idleMs)
	s.HighsMs = append(s.HighsMs, ms)
}

// Quantile returns the bounds of a quantile, or zeros if the sample is empty. They are the order statistics that
// results store and reports quote.
func (s Sample) Quantile(q float64) (lowMs, highMs float64) {
	if len(s.HighsMs) == 0 {
		return 0, 0
	}
	return stats.Quantile(slices.Sorted(slices.Values(s.LowsMs)), q),
		stats.Quantile(slices.Sorted(slices.Values(s.HighsMs)), q)
}

// Coarse reports whether a quantile must be quoted as an upper bound.
func (s Sample) Coarse(q float64) bool { return Coarse(s.Quantile(q)) }
