package analysis

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/result"
)

// ReadsText states the hits and misses of all arms. It returns "" if no reads were counted.
func ReadsText(arms []result.Arm) string {
	var hits, misses int64
	preloaded := 0
	for _, a := range arms {
		hits += a.Reads.Hits
		misses += a.Reads.Misses
		if a.Reads.AutomaticPreload {
			preloaded++
		}
	}

	text := fmt.Sprintf("%d found a value, %d did not", hits, misses)
	switch {
	case hits+misses == 0:
		return ""
	case preloaded == len(arms):
		return text + ", after an automatic preload"
	case preloaded > 0:
		return fmt.Sprintf("%s, after an automatic preload in %d of %d arms", text, preloaded, len(arms))
	}
	return text
}
