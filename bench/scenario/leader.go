package scenario

import (
	"fmt"
	"slices"
	"time"
)

// QuorumTrip returns the round trip in the network lab from a leader to its nearest quorum, or 0 without a lab.
func QuorumTrip(s Scenario, leader int) time.Duration {
	if !PlacementOf(s).lab || s.Nodes < 2 {
		return 0
	}
	plan := LabPlan(s, 0)
	var trips []time.Duration
	for node := 1; node <= s.Nodes; node++ {
		if node != leader {
			trips = append(trips, plan.Between(leader, node).Delay+plan.Between(node, leader).Delay)
		}
	}
	slices.Sort(trips)
	return trips[s.Nodes/2-1]
}

// majorityTrip returns the QuorumTrip of the scenario's leader, or else of the best-placed node.
func (s Scenario) majorityTrip() time.Duration {
	if s.Leader != 0 {
		return QuorumTrip(s, s.Leader)
	}
	nearest := QuorumTrip(s, 1)
	for leader := 2; leader <= s.Nodes; leader++ {
		nearest = min(nearest, QuorumTrip(s, leader))
	}
	return nearest
}

// SamePlace reports whether two nodes have the same emulated links to their peers, so that it does not matter which of
// them leads.
func SamePlace(s Scenario, a, b int) bool {
	plan := LabPlan(s, 0)
	links := func(from int) (all []string) {
		for to := 1; to <= s.Nodes; to++ {
			if to != from {
				all = append(all, fmt.Sprintf("%#v %#v", plan.Between(from, to), plan.Between(to, from)))
			}
		}
		slices.Sort(all)
		return all
	}
	return len(s.Links) == 0 || slices.Equal(links(a), links(b))
}
