package raft_test

import (
	"errors"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func TestPausedLeaderAppendsNothingUntilConfirmed(t *testing.T) {
	node := newLeader(t, raft.Config{TickNanos: tickNanos}, 5)
	before := node.read(t, 1, 4)
	node.core.SetClock(electionTicks * tickNanos)
	node.handleReady()
	after := roundSeq(t, node.takeSent(), 4)

	for id := raft.NodeID(2); id <= 5; id++ { // these replies were queued during the pause
		node.ackRound(t, id, before)
	}
	node.ackRound(t, 2, after)
	change := []raft.Change{{Kind: raft.AddLearner, ID: 6}}
	n := node.core.Propose(commands(1, 1))
	if err := node.core.ChangeConfig(change); n != 0 || !errors.Is(err, raft.ErrTermNotCommitted) {
		t.Errorf("confirmed by 2 of 5: accepted %d commands, and a change gave %v; want 0 and %v", n, err,
			raft.ErrTermNotCommitted)
	}

	node.ackRound(t, 3, after)
	n = node.core.Propose(commands(1, 1))
	if err := node.core.ChangeConfig(change); n != 1 || err != nil {
		t.Errorf("confirmed by 3 of 5: accepted %d commands, and a change gave %v; want 1 and no error", n, err)
	}
}

func TestPauseCountsOnceAFollowerCouldCampaign(t *testing.T) {
	usual := raft.Config{TickNanos: tickNanos, HeartbeatTicks: 1}
	adaptive := raft.Config{TickNanos: tickNanos, HeartbeatTicks: 1, AdaptiveTimeout: true}
	for name, c := range map[string]struct {
		cfg    raft.Config
		voters int
		nanos  int64
		want   bool
	}{
		"below the election timeout": {usual, 3, 9*tickNanos - 1, false},
		"election timeout":           {usual, 3, 9 * tickNanos, true},
		"below the adaptive timeout": {adaptive, 3, 3*tickNanos - 1, false},
		"adaptive timeout":           {adaptive, 3, 3 * tickNanos, true},
		"longest heartbeat interval": {raft.Config{TickNanos: tickNanos, HeartbeatTicks: 9}, 3, 9 * tickNanos, false},
		"sole voter":                 {usual, 1, 100 * tickNanos, false},
		"no tick length":             {raft.Config{}, 3, 100 * tickNanos, false},
	} {
		node := newLeader(t, c.cfg, c.voters)
		node.core.SetClock(c.nanos / 2) // two pauses add up if the leader sends nothing between them
		node.core.SetClock(c.nanos)
		if got := node.core.InDoubt(); got != c.want {
			t.Errorf("%s: got InDoubt = %v, want %v", name, got, c.want)
		}
	}
}

// A driver that misses ticks under load is not paused, because its entries reset the followers' timers.
func TestReplicatingLeaderIsNotInDoubt(t *testing.T) {
	node := newLeader(t, raft.Config{TickNanos: tickNanos}, 3)
	for turn := range int64(10) {
		node.core.SetClock(turn * electionTicks / 2 * tickNanos)
		if node.core.Propose(commands(1, 1)) != 1 {
			t.Fatalf("turn %d: the leader accepts no command", turn)
		}
		node.handleReady()
	}
}

func TestDoubtEndsWithTheLeadership(t *testing.T) {
	node := newLeader(t, raft.Config{TickNanos: tickNanos}, 3)
	node.core.SetClock(electionTicks * tickNanos)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 2})
	if node.core.InDoubt() || node.core.Leader() != 2 {
		t.Errorf("got InDoubt = %v and the leader %d, want a follower of 2", node.core.InDoubt(), node.core.Leader())
	}
}

// Replies from before the pause commit the joint configuration, after which no other server is left to reply.
func TestDoubtEndsIfTheLeaderBecomesTheSoleVoter(t *testing.T) {
	node := newLeader(t, raft.Config{TickNanos: tickNanos, HeartbeatTicks: 1}, 3)
	if err := node.core.ChangeConfig([]raft.Change{{Kind: raft.Remove, ID: 2}, {Kind: raft.Remove, ID: 3}}); err != nil {
		t.Fatal(err)
	}
	node.handleReady()
	node.core.SetClock(electionTicks * tickNanos)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: node.core.LastIndex()})

	node.core.Tick()
	if configuration, _ := node.core.Configuration(); len(configuration.Members) != 1 || node.core.InDoubt() {
		t.Errorf("got the members %v and InDoubt = %v, want a sole voter without doubt", configuration, node.core.InDoubt())
	}
}
