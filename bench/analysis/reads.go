package analysis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// ReadsText states the hits and misses of all arms. It returns "" if no reads were counted.
func ReadsText(s *result.Summary) string {
	var hits, misses int64
	preloaded := 0
	for _, a := range s.Arms {
		hits += a.Reads.Hits
		misses += a.Reads.Misses
		if a.Reads.AutomaticPreload {
			preloaded++
		}
	}

	text := fmt.Sprintf("%d hits", hits)
	if hits == 1 {
		text = "1 hit"
	}

	switch {
	case hits+misses == 0:
		return ""
	case misses == 0:
		text += ", no misses"
	case misses == 1:
		text += ", 1 miss" + missCause(s, "a key")
	default:
		text += fmt.Sprintf(", %d misses", misses) + missCause(s, "keys")
	}

	switch {
	case preloaded == len(s.Arms):
		return text + ", after an automatic preload"
	case preloaded > 0:
		return fmt.Sprintf("%s, after an automatic preload in %d of %d arms", text, preloaded, len(s.Arms))
	}
	return text
}

// missCause says why reads found no value. It returns "" unless the safety checks rule out a lost write.
func missCause(s *result.Summary, keys string) string {
	unverified := slices.ContainsFunc(s.Arms, func(a result.Arm) bool {
		return a.Reads.Misses > 0 && (a.Safety.Violated() || a.Safety.Linearizable != result.SafetyOK)
	})
	evicted := slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Code == finding.ServerEvicted })

	if unverified || evicted || s.Unverified() {
		return ""
	}
	return " (" + keys + " not yet written)"
}
