package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// followerOf2 returns server 1 of three, which has just heard from the leader 2 in term 1.
func followerOf2(t *testing.T, config raft.Config) *raft.Core {
	t.Helper()
	config.ID, config.Voters = 1, []raft.NodeID{1, 2, 3}
	core, err := raft.New(config, raft.Boot{})
	if err == nil {
		err = core.Step(raft.Message{Kind: raft.MsgHeartbeat, From: 2, To: 1, Term: 1})
	}
	if err != nil {
		t.Fatal(err)
	}
	return core
}

// Another server may have a lease, which an early vote would violate.
func TestCoreIgnoresHintsByDefault(t *testing.T) {
	core := followerOf2(t, raft.Config{})
	core.Disconnected(2)
	if got := core.Leader(); got != 2 {
		t.Errorf("got the leader %d, want 2", got)
	}
}

// With five servers, a deposed leader and the candidate that deposed it are not a majority.
func TestFollowerGivesUpOnlyOnItsDeposedLeader(t *testing.T) {
	for name, c := range map[string]struct {
		config raft.Config
		from   raft.NodeID
		term   raft.Term
		want   bool
	}{
		"the leader, from a newer term": {raft.Config{DisconnectHints: true}, 2, 3, true},
		"the leader, from its own term": {raft.Config{DisconnectHints: true}, 2, 2, false},
		"another server":                {raft.Config{DisconnectHints: true}, 3, 3, false},
		"without hints":                 {raft.Config{}, 2, 3, false},
	} {
		core := followerOf2(t, c.config)
		if err := core.Step(raft.Message{Kind: raft.MsgPreVote, From: c.from, To: 1, Term: c.term}); err != nil {
			t.Fatal(err)
		}
		if got := core.Leader() == raft.None; got != c.want {
			t.Errorf("pre-vote of %s: the follower gave up on its leader: %v, want %v", name, got, c.want)
		}
	}
}
