package replica

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
)

func TestProposalsAreHeldOnlyInFastAndBusyRounds(t *testing.T) {
	const ms = time.Millisecond
	l := newLeaderLoop(t, 1000, 1<<20)
	l.proposalHold.max = 4 * ms
	for _, step := range []struct {
		what            string
		at              time.Duration
		commit          bool
		proposals, held int
	}{
		{"an idle leader", 0, false, holdRequestsMin - 2, 0},
		{"few in flight", 0, false, 1, 0},
		{"many in flight", 1 * ms, false, 20, 20},
		{"the round has ended", 2 * ms, true, 1, 0},
		{"the next round", 3 * ms, false, 5, 5},
		{"the round is late", 6 * ms, false, 0, 0},
		{"a slow round has ended", 50 * ms, true, 20, 0},
		{"rounds are slow", 51 * ms, false, 5, 0},
	} {
		l.turnStart, l.work.proposals = step.at, nil
		for range step.proposals {
			l.work.proposals = append(l.work.proposals, &Proposal{})
		}
		if step.commit {
			for _, from := range []raft.NodeID{2, 3} {
				l.mustStep(t, raft.Message{Kind: raft.MsgAppendReply, From: from, Match: l.core.LastIndex()})
			}
		}
		if l.propose(); len(l.backlog) != step.held {
			t.Errorf("%s: %d proposals are held, want %d", step.what, len(l.backlog), step.held)
		}
		l.core.Ready(&l.ready)
	}
}
