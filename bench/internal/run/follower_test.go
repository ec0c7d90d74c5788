package run

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/internal/clock"
)

// unresponsiveLeaderCluster is a cluster whose leader is missing from the first missedReplies status replies.
type unresponsiveLeaderCluster struct {
	system.System
	missedReplies int
}

func (c *unresponsiveLeaderCluster) Status(context.Context, bool) []sut.NodeStatus {
	followerStatuses := []sut.NodeStatus{{Node: 1}}
	c.missedReplies--
	if c.missedReplies >= 0 {
		return followerStatuses
	}
	return append(followerStatuses, sut.NodeStatus{Node: 2, Leads: true, Term: 1})
}

func TestFollowerLookupWaitsForLeaderStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for missedReplies, want := range map[int]uint64{0: 1, 3: 1, 1 << 30: 0} {
			r := &Run{Cluster: clusterOf(&unresponsiveLeaderCluster{missedReplies: missedReplies})}
			r.Progress = &experiment.Progress{}
			if got, err := r.Follower(t.Context()); got != want || (err != nil) != (want == 0) {
				t.Errorf("leader missing from %d status replies: got follower %d and error %v, want follower %d", missedReplies,
					got, err, want)
			}
		}
	})
}

// clusterOf returns the Cluster of a fake system.
func clusterOf(sys system.System) *sut.Cluster { return sut.New(sys, scenario.Scenario{}, clock.New()) }
