package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// A follower's lag behind its leader is measured in ticks, not in entries. A follower that keeps up with a busy leader
// has a small lag, however many entries are in flight. If a follower receives heartbeats but no entries, its lag keeps
// growing.
func TestLagIsMeasuredInTime(t *testing.T) {
	node := newTestNode(t, raft.Config{}, raft.Boot{})
	step := func(m raft.Message) {
		m.To = 1
		if err := node.core.Step(m); err != nil {
			t.Fatal(err)
		}
		node.handleReady()
	}

	heartbeat := func(term raft.Term, commit raft.Index) {
		node.core.Tick()
		step(raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: term, Match: commit})
	}
	receiveEntries := func(upto raft.Index) {
		span := raft.Span{Prev: raft.EntryID{Index: node.core.LastIndex(), Term: min(1, raft.Term(node.core.LastIndex()))}}
		for range upto - span.Prev.Index {
			span.Entries = append(span.Entries, raft.Entry{Term: 1, Kind: raft.EntryCommand})
		}
		step(raft.Message{Kind: raft.MsgAppend, From: 2, Term: 1, Span: span, Commit: upto})
	}

	checkLag := func(description string, want uint64) {
		t.Helper()
		if got := node.core.Status().LagTicks; got != want {
			t.Errorf("%s: got a lag of %d ticks, want %d", description, got, want)
		}
	}

	checkLag("without a leader", raft.LagUnknown)
	heartbeat(1, 100)
	receiveEntries(2)
	checkLag("after receiving 2 of 100 entries", raft.LagUnknown)
	receiveEntries(100)
	checkLag("after receiving all 100 entries", 0)
	for commit := raft.Index(200); commit <= 500; commit += 100 {
		heartbeat(1, commit)
		checkLag("one heartbeat behind", 1)
		receiveEntries(commit)
	}

	for range 30 {
		heartbeat(1, 501)
	}
	checkLag("after 30 heartbeats without entries", 30)
	heartbeat(2, 502)
	checkLag("under a new leader", raft.LagUnknown)
}

// Abstain makes a server step down and stop campaigning. This must also work for a sole voter, which needs no peer and
// so cannot be stopped by a disconnection.
func TestAbstainingSoleVoterCommitsNothing(t *testing.T) {
	node := newTestNode(t, raft.Config{Voters: []raft.NodeID{1}}, raft.Boot{})
	for _, abstains := range []bool{false, true, false} {
		node.core.Abstain(abstains)
		for range 1000 {
			node.core.Tick()
			node.handleReady()
		}
		if accepted := node.core.Propose([]raft.Entry{{Data: []byte("x")}}); (accepted == 0) != abstains {
			t.Errorf("after Abstain(%v): accepted %d proposals, want 0 if abstaining and 1 otherwise", abstains, accepted)
		}
	}
}
