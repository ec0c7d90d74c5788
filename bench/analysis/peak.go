package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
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

// BestLevel is the [Key.At] value for the highest throughput of a closed loop.
const BestLevel = "peak"

// HasLevels reports whether a closed loop ran with several numbers of clients.
func HasLevels(r *result.Result) bool {
	return slices.ContainsFunc(r.Summary.Arms, func(arm result.Arm) bool { return len(arm.Closed) > 1 })
}
