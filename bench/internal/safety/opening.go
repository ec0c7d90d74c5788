package safety

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/scenario"
)

// openingRetries is the number of partitions that may have no effect before a search gives up on deposing the leader.
const openingRetries = 2

// deposes reports whether the step with the given name is meant to depose the leader behind a partition.
func deposes(name string) bool {
	first, _, _ := strings.Cut(name, "+")
	return scenario.Deposes(first)
}

// opening returns the step that must come next, after n steps, or nil if any step may. A search is invalid unless it
// has deposed the leader behind a partition, so it does that first, however short its duration is.
func (r *search) opening(n int) step {
	keptLeader := slices.ContainsFunc(r.episodes, func(e episode) bool { return e.failover == 0 })
	if r.deposed() || keptLeader || n >= r.targets+openingRetries {
		return nil
	}

	steps := round(r.Scenario.Faults, nil)
	if i := slices.IndexFunc(steps, func(s step) bool { return deposes(s.String()) }); i >= 0 {
		return steps[i]
	}
	return nil
}

// deposed reports whether the run has deposed the leader behind a partition.
func (r *search) deposed() bool {
	nodes := map[uint64]bool{}
	for _, e := range r.episodes {
		if e.failover > 0 && deposes(e.name) {
			nodes[e.node] = true
		}
	}
	return len(nodes) >= r.targets
}
