package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Lag is measured in ticks, not in entries. A follower that keeps up with a busy leader has a small lag, however many
// entries are in flight. The lag of a follower that receives heartbeats but no entries keeps growing.
func TestLagIsMeasuredInTime(t *testing.T) {
	l := newTestNode(t, raft.Config{}, raft.Boot{})
	step := func(m raft.Message) {
		m.To = 1
		if err := l.core.Step(m); err != nil {
			t.Fatal(err)
		}
		l.handleReady()
	}
	heartbeat := func(term raft.Term, commit raft.Index) {
		l.core.Tick()
		step(raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: term, Match: commit})
	}
	receive := func(upto raft.Index) {
		span := raft.Span{Prev: raft.EntryID{Index: l.core.LastIndex(), Term: min(1, raft.Term(l.core.LastIndex()))}}
		for range upto - span.Prev.Index {
			span.Entries = append(span.Entries, raft.Entry{Term: 1, Kind: raft.EntryCommand})
		}
		step(raft.Message{Kind: raft.MsgAppend, From: 2, Term: 1, Span: span, Commit: upto})
	}
	expect := func(when string, want uint64) {
		t.Helper()
		if got := l.core.Status().LagTicks; got != want {
			t.Errorf("%s: got a lag of %d ticks, want %d", when, got, want)
		}
	}
	expect("without a leader", raft.LagUnknown)
	heartbeat(1, 100)
	receive(2)
	expect("at entry 2 of 100", raft.LagUnknown)
	receive(100)
	expect("at entry 100 of 100", 0)
	for commit := raft.Index(200); commit <= 500; commit += 100 {
		heartbeat(1, commit)
		expect("one heartbeat behind", 1)
		receive(commit)
	}
	for range 30 {
		heartbeat(1, 501)
	}
	expect("after 30 heartbeats without entries", 30)
	heartbeat(2, 502)
	expect("under a new leader", raft.LagUnknown)
}

// Abstain makes a server step down and stop campaigning. It must stop even a sole voter, which needs no peer and would
// therefore keep committing if it were only disconnected.
func TestAbstainingSoleVoterCommitsNothing(t *testing.T) {
	l := newTestNode(t, raft.Config{Voters: []raft.NodeID{1}}, raft.Boot{})
	for _, abstains := range []bool{false, true, false} {
		l.core.Abstain(abstains)
		for range 1000 {
			l.core.Tick()
			l.handleReady()
		}
		if accepted := l.core.Propose([]raft.Entry{{Data: []byte("x")}}); (accepted == 0) != abstains {
			t.Errorf("after Abstain(%v): accepted %d proposals, want 0 if abstaining and 1 otherwise", abstains, accepted)
		}
	}
}
