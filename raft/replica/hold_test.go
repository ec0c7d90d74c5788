package replica

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// To form larger batches, a leader holds new proposals back in l.backlog until the entries of the current replication
// round commit. The leader does so only if many proposals are in flight and a round takes less than the maximum hold
// time, proposalHold.max.
func TestProposalsAreHeldOnlyUnderLoadWithFastCommits(t *testing.T) {
	const ms = time.Millisecond
	l := newLeaderLoop(t, 1000, 1<<20)
	l.proposalHold.max = 4 * ms
	for _, step := range []struct {
		name                   string
		startTime              time.Duration
		commitRound            bool
		newProposals, wantHeld int
	}{
		{"idle leader", 0, false, holdRequestsMin - 2, 0},
		{"few proposals in flight", 0, false, 1, 0},
		{"many proposals in flight", 1 * ms, false, 20, 20},
		{"the round has committed", 2 * ms, true, 1, 0},
		{"during the next round", 3 * ms, false, 5, 5},
		{"the round exceeds the maximum hold time", 6 * ms, false, 0, 0},
		{"a slow round has committed", 50 * ms, true, 20, 0},
		{"during the round after a slow round", 51 * ms, false, 5, 0},
	} {
		l.turnStart = step.startTime
		l.work.proposals = nil
		for range step.newProposals {
			l.work.proposals = append(l.work.proposals, &Proposal{})
		}
		if step.commitRound {
			for _, from := range []raft.NodeID{2, 3} {
				l.mustStep(t, raft.Message{Kind: raft.MsgAppendReply, From: from, Match: l.core.LastIndex()})
			}
		}
		l.propose()
		if len(l.backlog) != step.wantHeld {
			t.Errorf("%s: got %d proposals held back, want %d", step.name, len(l.backlog), step.wantHeld)
		}
		l.core.Ready(&l.ready)
	}
}
