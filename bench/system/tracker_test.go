package system

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/system/product"
)

func TestTrackerPrefersNewestLeadershipClaim(t *testing.T) {
	var tracker Tracker
	for i, step := range []struct {
		claimants []uint64 // the nodes that claim to be the leader
		// silentNode is the node that does not reply, or 0 if all nodes reply.
		silentNode   uint64
		leader, term uint64
	}{
		{nil, 0, 0, 0},
		{[]uint64{1}, 0, 1, 1},
		{[]uint64{1, 2}, 0, 2, 2}, // node 1 is partitioned, and its claim is stale
		{[]uint64{1, 2}, 0, 2, 2},
		{[]uint64{1}, 2, 0, 2},
		{[]uint64{2}, 1, 2, 2},
		{[]uint64{1, 2}, 0, 2, 2},
		{nil, 0, 0, 2},
		{[]uint64{1}, 2, 1, 3},
		{[]uint64{1, 3}, 0, 3, 4},
		{[]uint64{1}, 2, 0, 4},
		{[]uint64{1}, 0, 1, 5}, // all nodes replied, so the claim of node 1 is not stale
	} {
		states := make([]*product.State, 3)
		for i := range states {
			if node := uint64(i + 1); node != step.silentNode {
				states[i] = &product.State{Leads: slices.Contains(step.claimants, node)}
			}
		}
		if leader := tracker.leader(states); leader != step.leader || tracker.term != step.term {
			t.Errorf("step %d: got leader %d in term %d, want leader %d in term %d", i, leader, tracker.term, step.leader,
				step.term)
		}
	}
}

// With KeepIncumbent, the current leader remains the leader if a restarted node also claims leadership. Each Seen value
// lists a node ID, whether the node is the leader, and the term.
func TestTrackerPrefersCurrentLeaderOverRestartedNode(t *testing.T) {
	leaderState := &product.State{Leads: true}
	followerState := &product.State{Follows: true}
	tracker := Tracker{KeepIncumbent: true}
	for i, step := range []struct {
		states []*product.State
		want   []Seen
	}{
		{[]*product.State{nil, leaderState, followerState}, []Seen{{2, true, 1}, {3, false, 1}}},
		{[]*product.State{leaderState, leaderState, leaderState}, []Seen{{2, true, 1}}},
		{[]*product.State{leaderState, nil, {}}, []Seen{{1, true, 2}}},
		{[]*product.State{nil, leaderState, nil}, []Seen{{2, true, 3}}},
	} {
		if got := tracker.Observe(step.states); !slices.Equal(got, step.want) {
			t.Errorf("step %d: got %v, want %v", i, got, step.want)
		}
	}
}
