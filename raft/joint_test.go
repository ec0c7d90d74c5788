package raft_test

import (
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules for joint consensus in §6 of the Raft paper.

// randomVoterSets returns random old and new voter sets from servers 1 to 6. Server 1 is in at least one of them.
func randomVoterSets(rng *rand.Rand) (old, next []raft.NodeID) {
	for len(old) == 0 || len(next) == 0 || (old[0] != 1 && next[0] != 1) {
		old, next = nil, nil
		for id := raft.NodeID(1); id <= 6; id++ {
			if rng.IntN(2) == 0 {
				old = append(old, id)
			}
			if rng.IntN(2) == 0 {
				next = append(next, id)
			}
		}
	}
	return old, next
}

// peersOf returns the IDs of all members except server 1.
func peersOf(c raft.Configuration) []raft.NodeID {
	var ids []raft.NodeID
	for _, m := range c.Members {
		if m.ID != 1 {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// §6: "Agreement (for elections and entry commitment) requires separate majorities from both the old and new
// configurations." This test compares elections with random voter sets and random votes against a direct count.
func TestJointElectionNeedsBothMajorities(t *testing.T) {
	rng := rand.New(rand.NewPCG(17, 18))
	won, lost := 0, 0
	for range 3000 {
		old, next := randomVoterSets(rng)
		c := jointOf(old, next)
		l := newServerWithConfiguration(t, c)
		l.campaignWith(t, peersOf(c))
		yes, no := uint64(1)<<1, uint64(0)
		for _, id := range peersOf(c) {
			choice := rng.IntN(3)
			if choice == 0 || l.core.Role() != raft.Candidate {
				continue
			}
			if choice == 1 {
				yes |= 1 << id
			} else {
				no |= 1 << id
			}
			l.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: id, Term: l.core.Term(), Reject: choice == 2})
		}
		want := raft.Candidate
		switch {
		case isQuorum(c, yes):
			want = raft.Leader
			won++
		case !isQuorum(c, ^no):
			want = raft.Follower
			lost++
		}
		if got := l.core.Role(); got != want {
			t.Fatalf("configuration %v, granted votes %b, rejected votes %b: got role %v, want %v", c, yes, no, got, want)
		}
	}
	if won < 300 || lost < 300 {
		t.Errorf("too little coverage: %d elections won, %d lost", won, lost)
	}
}

// Commitment also needs both majorities: after random acknowledgements, the commit index is the largest index that is
// stored on a majority of the old voters and on a majority of the new voters.
func TestJointCommitNeedsBothMajorities(t *testing.T) {
	rng := rand.New(rand.NewPCG(19, 20))
	committed := 0
	for range 3000 {
		old, next := randomVoterSets(rng)
		c := jointOf(old, next)
		if len(peersOf(c)) == 0 {
			continue // a sole voter commits everything without acknowledgements
		}
		l := newServerWithConfiguration(t, c)
		l.campaignWith(t, peersOf(c))
		for _, id := range peersOf(c) {
			if l.core.Role() == raft.Candidate {
				l.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: id, Term: 1})
			}
		}
		l.core.Propose(commands(5, 1))
		l.handleReady()
		match := map[raft.NodeID]raft.Index{1: 6}
		for _, id := range peersOf(c) {
			match[id] = raft.Index(rng.IntN(7))
			if l.core.CommitIndex() > 0 || match[id] == 0 {
				match[id] = 0 // the first commit ends the joint phase
				continue
			}
			ack := raft.Message{Kind: raft.MsgAppendReply, From: id, To: 1, Term: 1, Match: match[id]}
			if err := l.core.Step(ack); err != nil {
				t.Fatal(err)
			}
		}
		want := raft.Index(0)
		for index := raft.Index(1); index <= 6; index++ {
			set := uint64(0)
			for id, m := range match {
				if m >= index {
					set |= 1 << id
				}
			}
			if isQuorum(c, set) {
				want = index
			}
		}
		if got := l.core.CommitIndex(); got != want {
			t.Fatalf("configuration %v, match indexes %v: got commit index %d, want %d", c, match, got, want)
		}
		if want > 0 {
			committed++
		}
	}
	if committed < 300 {
		t.Errorf("too little coverage: only %d runs committed an entry", committed)
	}
}

// A candidate's own vote counts only in the voter set that the candidate belongs to (scylladb#10618). The own vote of
// an outgoing voter does not count toward C_new.
func TestOwnVoteCountsOnlyInOwnVoterSet(t *testing.T) {
	l := newServerWithConfiguration(t, jointOf([]raft.NodeID{1}, []raft.NodeID{2}))
	l.campaignWith(t, []raft.NodeID{2})
	if got := l.core.Role(); got != raft.Candidate {
		t.Errorf("got %v with only its own vote, want a candidate: C_new consists of server 2", got)
	}
	l.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: 2, Term: 1})
	if got := l.core.Role(); got != raft.Leader {
		t.Errorf("got %v with both votes, want a leader", got)
	}
}

// §6: "Once C_old,new has been committed [...] it is now safe for the leader to create a log entry describing C_new".
// The leader or its successor appends C_new exactly once, and only after that commit. "Log entries are replicated to
// all servers in both configurations."
func TestLeaderAppendsNewConfigurationAfterJointCommits(t *testing.T) {
	for _, successor := range []raft.NodeID{1, 2, 4} {
		c := newTestCluster(t, raft.Config{}, 1, 2, 3)
		c.elect(1)
		for _, id := range []raft.NodeID{4, 5} {
			c.join(1, id)
		}
		finalSenders := map[raft.NodeID]int{}
		c.seen = func(m raft.Message) {
			for _, e := range m.Span.Entries {
				if final, err := raft.DecodeConfiguration(e.Data); err == nil && e.Kind == raft.EntryConfig && !final.Joint() {
					finalSenders[m.From]++
				}
			}
		}
		changes := []raft.Change{
			{Kind: raft.Promote, ID: 4}, {Kind: raft.Promote, ID: 5}, {Kind: raft.Remove, ID: 2}, {Kind: raft.Remove, ID: 3},
		}
		if successor == 2 {
			changes = changes[:2]
		}
		// All servers receive the joint entry, but their acknowledgements are dropped.
		c.cut = func(m raft.Message) bool {
			otherPreVote := m.Kind == raft.MsgPreVote && m.From != successor
			return otherPreVote || m.Kind == raft.MsgAppendReply && m.To == 1
		}
		c.change(1, changes...)
		c.tick(2)
		if joint, _ := c.core(1).Configuration(); !joint.Joint() || len(finalSenders) > 0 {
			t.Fatalf("before the joint entry commits: got configuration %q and C_new senders %v, want joint and no senders",
				joint, finalSenders)
		}
		if successor != 1 {
			c.elect(successor)
		}
		c.heal()
		c.tick(2 * electionTicks)
		want := map[bool]string{true: "1 2 3 4 5", false: "1 4 5"}[successor == 2]
		if got := c.configuration(successor); got != want || c.core(successor).Role() != raft.Leader {
			t.Errorf("leader %d: got configuration %q, want %q", successor, got, want)
		}
		configs := 0
		for _, e := range c.nodes[successor].log {
			if e.Kind == raft.EntryConfig {
				configs++
			}
		}
		if configs != 4 || len(finalSenders) != 1 || finalSenders[successor] == 0 {
			t.Errorf("leader %d: got %d configuration entries and C_new senders %v, want 4 entries and only sender %d",
				successor, configs, finalSenders, successor)
		}
		c.requireSameLogs(1, 4, 5)
	}
}
