package overview

import "github.com/raftmark/raftmark/reports/internal/model"

// fillsCaches reports whether a run of the arm stored more data than a node used memory. Otherwise the caches may still
// have been growing, and the memory use shows only what a node allocates at its start. This test needs no knowledge of
// the system's caches.
func fillsCaches(a *model.Arm) bool {
	return a.Steady != nil && a.StoredBytes() > 0 && a.StoredBytes() >= a.Steady.PeakMemoryBytes
}
