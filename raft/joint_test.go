package raft_test

import (
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules for joint consensus in §6 of the Raft paper.

// randomVoterSets returns random old and new voter sets from servers 1 to 6. Server 1 is in at least one of them.
func randomVoterSets(rng *rand.Rand) (oldVoters, newVoters []raft.NodeID) {
	for len(oldVoters) == 0 || len(newVoters) == 0 || (oldVoters[0] != 1 && newVoters[0] != 1) {
		oldVoters = nil
		newVoters = nil
		for id := raft.NodeID(1); id <= 6; id++ {
			if rng.IntN(2) == 0 {
				oldVoters = append(oldVoters, id)
			}
			if rng.IntN(2) == 0 {
				newVoters = append(newVoters, id)
			}
		}
	}
	return oldVoters, newVoters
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
	wonCount := 0
	lostCount := 0
	for range 3000 {
		oldVoters, newVoters := randomVoterSets(rng)
		c := jointConfiguration(oldVoters, newVoters)
		node := newServerWithConfiguration(t, c)
		node.campaignWithPreVotesFrom(t, peersOf(c))
		grantedVotes := uint64(1) << 1
		rejectedVotes := uint64(0)
		for _, id := range peersOf(c) {
			choice := rng.IntN(3)
			if choice == 0 || node.core.Role() != raft.Candidate {
				continue
			}
			if choice == 1 {
				grantedVotes |= 1 << id
			} else {
				rejectedVotes |= 1 << id
			}
			node.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: id, Term: node.core.Term(), Reject: choice == 2})
		}

		want := raft.Candidate
		switch {
		case isQuorum(c, grantedVotes):
			want = raft.Leader
			wonCount++
		case !isQuorum(c, ^rejectedVotes):
			want = raft.Follower
			lostCount++
		}

		if got := node.core.Role(); got != want {
			t.Fatalf("configuration %v, granted votes %b, rejected votes %b: got role %v, want %v", c, grantedVotes,
				rejectedVotes, got, want)
		}
	}

	if wonCount < 300 || lostCount < 300 {
		t.Errorf("too little coverage: %d elections won, %d lost", wonCount, lostCount)
	}
}

// Commitment also needs both majorities: after random acknowledgements, the commit index is the largest index that is
// stored on a majority of the old voters and on a majority of the new voters.
func TestJointCommitNeedsBothMajorities(t *testing.T) {
	rng := rand.New(rand.NewPCG(19, 20))
	runsWithCommit := 0
	for range 3000 {
		oldVoters, newVoters := randomVoterSets(rng)
		c := jointConfiguration(oldVoters, newVoters)
		if len(peersOf(c)) == 0 {
			continue // a sole voter commits everything without acknowledgements
		}

		node := newServerWithConfiguration(t, c)
		node.campaignWithPreVotesFrom(t, peersOf(c))
		for _, id := range peersOf(c) {
			if node.core.Role() == raft.Candidate {
				node.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: id, Term: 1})
			}
		}

		node.core.Propose(commands(5, 1))
		node.handleReady()
		match := map[raft.NodeID]raft.Index{1: 6}
		for _, id := range peersOf(c) {
			match[id] = raft.Index(rng.IntN(7))
			if node.core.CommitIndex() > 0 || match[id] == 0 {
				match[id] = 0 // send no acknowledgement; after the first commit, the joint phase is over
				continue
			}
			ack := raft.Message{Kind: raft.MsgAppendReply, From: id, To: 1, Term: 1, Match: match[id]}
			if err := node.core.Step(ack); err != nil {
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

		if got := node.core.CommitIndex(); got != want {
			t.Fatalf("configuration %v, match indexes %v: got commit index %d, want %d", c, match, got, want)
		}
		if want > 0 {
			runsWithCommit++
		}
	}

	if runsWithCommit < 300 {
		t.Errorf("too little coverage: only %d runs committed an entry", runsWithCommit)
	}
}

// A candidate's vote for itself counts only in the voter set that the candidate belongs to (scylladb#10618). If the
// candidate is only in C_old, that vote does not count toward C_new.
func TestOwnVoteCountsOnlyInOwnVoterSet(t *testing.T) {
	node := newServerWithConfiguration(t, jointConfiguration([]raft.NodeID{1}, []raft.NodeID{2}))
	node.campaignWithPreVotesFrom(t, []raft.NodeID{2})
	if got := node.core.Role(); got != raft.Candidate {
		t.Errorf("after only its own vote: got role %v, want candidate, because C_new consists of server 2", got)
	}
	node.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: 2, Term: 1})
	if got := node.core.Role(); got != raft.Leader {
		t.Errorf("after both votes: got role %v, want leader", got)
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

		newConfigSenders := map[raft.NodeID]int{}
		c.onSend = func(m raft.Message) {
			for _, e := range m.Span.Entries {
				if decoded, err := raft.DecodeConfiguration(e.Data); err == nil && e.Kind == raft.EntryConfig && !decoded.Joint() {
					newConfigSenders[m.From]++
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
		c.shouldDrop = func(m raft.Message) bool {
			otherPreVote := m.Kind == raft.MsgPreVote && m.From != successor
			return otherPreVote || (m.Kind == raft.MsgAppendReply && m.To == 1)
		}
		c.change(1, changes...)
		c.tick(2)
		if joint, _ := c.core(1).Configuration(); !joint.Joint() || len(newConfigSenders) > 0 {
			t.Fatalf("before the commit: got configuration %q and C_new senders %v, want a joint configuration and no senders",
				joint, newConfigSenders)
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

		configEntries := 0
		for _, e := range c.nodes[successor].log {
			if e.Kind == raft.EntryConfig {
				configEntries++
			}
		}
		if configEntries != 4 || len(newConfigSenders) != 1 || newConfigSenders[successor] == 0 {
			t.Errorf("leader %d: got %d configuration entries and C_new senders %v, want 4 entries and only sender %d",
				successor, configEntries, newConfigSenders, successor)
		}
		c.requireSameLogs(1, 4, 5)
	}
}
