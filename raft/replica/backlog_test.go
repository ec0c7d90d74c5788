package replica

import (
	"errors"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// newLeaderLoop returns the event loop of a leader with followers 2 and 3, and with the given queue limits.
//
// The loop keeps proposals in two lists. Backlogged proposals (l.backlog) wait to be appended to the log. Pending
// proposals (l.pending) are in the log and wait to be applied.
func newLeaderLoop(t *testing.T, entriesMax, bytesMax int) *loop {
	t.Helper()
	core, err := raft.New(raft.Config{ID: 1, Voters: []raft.NodeID{1, 2, 3}, NoPreVote: true}, raft.Boot{})
	if err != nil {
		t.Fatal(err)
	}
	l := &loop{core: core, Replica: &Replica{inbox: newInbox(entriesMax, bytesMax), meter: newMeter()}}
	for core.Role() != raft.Candidate {
		core.Tick()
	}
	core.Ready(&l.ready)
	core.Synced(l.ready.Write)
	l.mustStep(t, raft.Message{Kind: raft.MsgVoteReply, From: 2})
	if core.Role() != raft.Leader {
		t.Fatalf("role is %v, want leader", core.Role())
	}
	return l
}

func (l *loop) mustStep(t *testing.T, m raft.Message) {
	t.Helper()
	m.To, m.Term = 1, l.core.Term()
	if err := l.core.Step(m); err != nil {
		t.Fatal(err)
	}
}

// The followers acknowledge every entry immediately, so all entries commit. The leader's own disk never finishes a
// write, so no entry is applied.
func TestProposalsAreBoundedWhileTheLeadersDiskStalls(t *testing.T) {
	const proposalBytes = 100
	for _, c := range []struct {
		name                 string
		entriesMax, bytesMax int
		want                 int // expected length of both l.pending and l.backlog
	}{
		{"entry limit", 10, 1 << 30, 10},
		{"byte limit", 1 << 30, 5 * (proposalBytes + raft.EntryOverheadBytes), 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLeaderLoop(t, c.entriesMax, c.bytesMax)
			rejectedCount := 0
			for range 100 {
				l.work.proposals = []*Proposal{{
					Data: make([]byte, proposalBytes),
					Done: func(p *Proposal) {
						if !errors.Is(p.Err, ErrBusy) {
							t.Errorf("got %v, want ErrBusy", p.Err)
						}
						rejectedCount++
					},
				}}
				l.propose()
				l.core.Ready(&l.ready)
				for _, from := range []raft.NodeID{2, 3} {
					l.mustStep(t, raft.Message{Kind: raft.MsgAppendReply, From: from, Match: l.core.LastIndex()})
				}
			}

			if l.core.CommitIndex() != l.core.LastIndex() {
				t.Fatalf("commit index is %d, want the last index %d despite the leader's stalled disk", l.core.CommitIndex(),
					l.core.LastIndex())
			}
			if len(l.pending) != c.want || len(l.backlog) != c.want || rejectedCount != 100-2*c.want {
				t.Errorf(
					"got %d pending, %d backlogged and %d rejected proposals; want %d pending, %d backlogged and the rest rejected",
					len(l.pending), len(l.backlog), rejectedCount, c.want, c.want)
			}
		})
	}
}

func TestBacklogIsProposedWhenDiskRecovers(t *testing.T) {
	l := newLeaderLoop(t, 2, 1<<20)
	l.applies = newQueue[applyTask]()
	l.writes, l.fetches = newQueue[writeTask](), newQueue[raft.Fetch]()
	for range 4 {
		l.work.proposals = append(l.work.proposals,
			&Proposal{Done: func(p *Proposal) { t.Errorf("a proposal completed unexpectedly, with error %v", p.Err) }})
	}

	l.propose()
	l.work.reset()
	l.core.Ready(&l.ready)
	l.core.Synced(l.ready.Write)
	l.mustStep(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Match: l.core.LastIndex()})
	l.ready.SendNow = nil
	l.ready.Append = nil
	l.ready.Write = 0
	l.core.Ready(&l.ready)
	if len(l.ready.Apply) == 0 {
		t.Fatal("Ready has no entries to apply")
	}

	for _, a := range l.ready.Apply {
		l.applies.put(applyTask{apply: a, waiting: l.takePending(a.Upto)})
	}
	l.propose()
	if len(l.pending) != 2 || len(l.backlog) != 0 || l.backlogBytes != 0 || l.pendingBytes != sizeOf(l.pending) {
		t.Errorf(
			"got %d pending proposals (%d bytes) and %d backlogged proposals (%d bytes), want 2 pending and an empty backlog",
			len(l.pending), l.pendingBytes, len(l.backlog), l.backlogBytes)
	}
}
