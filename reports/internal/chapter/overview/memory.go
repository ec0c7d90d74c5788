package overview

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// fillsCaches reports whether a run of the arm stored more data than a node used memory. Otherwise the caches may still
// have been growing, and the memory use shows only what a node allocates at its start. This test needs no knowledge of
// the system's caches.
func fillsCaches(a *model.Arm) bool {
	settings := a.Settings()
	payload, ok := quantity.Bytes(settings["load.payload"])
	if !ok || a.Steady == nil {
		return false
	}

	values := float64(a.Safety.Acked) / float64(max(1, len(a.SteadyRuns)))
	newKeys := slices.Contains([]string{"sequential", "hashed"}, settings["load.key_dist"])
	if !newKeys || cmp.Or(settings["load.incr_share"], settings["load.cas_share"], settings["load.hot_share"]) != "" {
		keys, _ := strconv.ParseFloat(settings["load.keys"], 64) // 0 if unknown
		values = min(values, keys)
	}
	return values*float64(payload) >= a.Steady.PeakMemoryBytes
}
