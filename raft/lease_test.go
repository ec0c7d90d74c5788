package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules in §6.4.1 of the Raft thesis (using clocks to reduce messaging for read-only queries).

// newLeaseHolder returns the leader of three servers at time 1000, with a lease that lasts until 1100.
func newLeaseHolder(t *testing.T) *testNode {
	t.Helper()
	node := newLeader(t, raft.Config{LeaseNanos: 100}, 3)
	node.core.SetClock(1000)
	node.ackRound(t, 2, node.heartbeat(t))
	return node
}

// heartbeat ticks for one heartbeat interval, and returns the Seq of the heartbeats sent.
func (node *testNode) heartbeat(t *testing.T) uint64 {
	t.Helper()
	for range electionTicks / 3 {
		node.core.Tick()
	}
	node.handleReady()
	return roundSeq(t, node.takeSent(), 2)
}

// readsLocally reports whether a read is served without sending a message.
func (node *testNode) readsLocally(token uint64) bool {
	node.reads = nil
	node.core.ReadIndex(token)
	node.handleReady()
	return len(node.reads) == 1 && node.reads[0].Err == nil && node.reads[0].Token == token && len(node.takeSent()) == 0
}

// "Once the leader's heartbeats were acknowledged by a majority of the cluster, the leader would extend its lease to
// start + election timeout / clock drift bound". The start is when the heartbeats were sent, not when they were
// acknowledged.
func TestLeaseStartsWhenHeartbeatsAreSent(t *testing.T) {
	node := newLeader(t, raft.Config{LeaseNanos: 100}, 3)
	node.core.SetClock(1000)
	seq := node.heartbeat(t)
	if node.readsLocally(1) {
		t.Fatal("got a lease before any follower replied")
	}

	node.core.SetClock(1090)
	node.ackRound(t, 2, seq)
	if !node.readsLocally(2) {
		t.Error("no lease at time 1090, although the heartbeats sent at time 1000 were acknowledged")
	}

	node.core.SetClock(1099)
	if !node.readsLocally(3) {
		t.Error("no lease at time 1099, want it valid until time 1100")
	}

	node.core.SetClock(1100)
	if node.readsLocally(4) {
		t.Error("a lease of 100 ns that started at time 1000 is still valid at time 1100")
	}
}

// The core ignores a backward clock jump, which would otherwise extend the lease.
func TestLeaseIgnoresBackwardClock(t *testing.T) {
	node := newLeaseHolder(t)
	node.core.SetClock(1100)
	node.core.SetClock(1001)
	if node.readsLocally(1) {
		t.Error("an expired lease became valid again after the clock went backward")
	}
}

// Any round of heartbeats that a majority acknowledges renews the lease, including the periodic ones.
func TestHeartbeatsRenewTheLease(t *testing.T) {
	node := newLeaseHolder(t)
	for now := int64(1050); now < 3000; now += 50 {
		node.core.SetClock(now)
		seq := node.heartbeat(t)
		node.core.SetClock(now + 20)
		node.ackRound(t, 3, seq)
		node.core.SetClock(now + 99)
		if !node.readsLocally(uint64(now)) {
			t.Fatalf("no lease at time %d, although the heartbeats sent at time %d were acknowledged", now+99, now)
		}
	}
}

// Leases rely on clocks, so they must be enabled explicitly.
func TestNoLeaseByDefault(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	node.core.SetClock(1000)
	node.ackRound(t, 2, node.heartbeat(t))
	if node.readsLocally(1) {
		t.Error("a read was served without a round of heartbeats")
	}
}

// Raft paper §8 also applies with a lease: the leader serves no read before it has committed an entry of its term.
func TestNoLeaseBeforeTheNoopIsCommitted(t *testing.T) {
	node := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, LeaseNanos: 100}, raft.Boot{})
	node.becomeLeader(t, 3)
	node.core.SetClock(1000)
	node.ackRound(t, 2, node.heartbeat(t))
	if node.readsLocally(1) {
		t.Error("a read was served before an entry of the term was committed")
	}
}

// A lease assumes that no other server becomes leader. TimeoutNow asks another server to campaign, so sending it ends
// the lease.
func TestTransferEndsTheLease(t *testing.T) {
	node := newLeaseHolder(t)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 1})
	if err := node.core.Transfer(2); err != nil {
		t.Fatal(err)
	}

	node.handleReady()
	requireOne(t, node.takeSent(), raft.MsgTimeoutNow)
	if node.readsLocally(1) {
		t.Error("the lease is still valid after TimeoutNow was sent")
	}

	for range electionTicks {
		node.core.Tick()
	}
	node.handleReady()
	node.takeSent()
	node.core.SetClock(1010)
	node.ackRound(t, 3, node.heartbeat(t))
	if node.core.Role() != raft.Leader || node.core.TransferTo() != raft.None {
		t.Fatalf("got %+v, want a leader that has aborted the transfer", node.core.Status())
	}
	if node.readsLocally(2) {
		t.Error("got a new lease in this term, although TimeoutNow may still be in flight")
	}
}

// Until TimeoutNow is sent, no server has been asked to campaign, so the lease stays valid.
func TestLeaseStaysValidUntilTimeoutNowIsSent(t *testing.T) {
	node := newLeaseHolder(t)
	node.core.Propose(commands(1, 1))
	node.handleReady()
	node.takeSent()
	if err := node.core.Transfer(2); err != nil {
		t.Fatal(err)
	}
	if !node.readsLocally(1) {
		t.Error("the lease ended while the target was still catching up, before TimeoutNow was sent")
	}
}

// A lease is safe only if every voter honors it. After TrustLeases(false), reads need a round of heartbeats. After
// TrustLeases(true), only newly sent heartbeats can start a lease.
func TestLeaseIsSuspendedWhileNotTrusted(t *testing.T) {
	node := newLeaseHolder(t)
	node.core.TrustLeases(false)
	node.ackRound(t, 2, node.heartbeat(t))
	if node.readsLocally(1) {
		t.Error("the lease is used although leases are not trusted")
	}

	node.takeSent()
	seq := node.heartbeat(t)
	node.core.TrustLeases(true)
	node.ackRound(t, 3, seq)
	if node.readsLocally(2) {
		t.Error("a heartbeat sent while leases were not trusted started a lease")
	}

	node.takeSent()
	node.core.SetClock(1010)
	node.ackRound(t, 3, node.heartbeat(t))
	if !node.readsLocally(3) {
		t.Error("got no lease, although the heartbeats were sent after leases were trusted again")
	}
}

// A lease belongs to one term, and does not carry over if the leader is reelected.
func TestLeaseEndsWithTheLeadership(t *testing.T) {
	node := newLeaseHolder(t)
	node.core.StepDown()
	node.takeSent()
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 2, Match: 2})
	node.takeSent()
	if node.readsLocally(1) {
		t.Error("the lease from term 1 is still used in term 2")
	}
}

// A lease relies on the followers' promise not to vote (Raft thesis §4.2.3). A restarted server may have made that
// promise just before its crash, so it withholds its vote after the restart. A leadership transfer is the exception
// (§3.10), because the leader gives up its lease first.
func TestRestartedServerWithholdsVoteDuringLease(t *testing.T) {
	boot := raft.Boot{Log: raft.LogState{HardState: raft.HardState{Term: 3}}}
	for _, lease := range []int64{0, 100} {
		node := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, LeaseNanos: lease}, boot)
		for range electionTicks - 1 {
			node.core.Tick()
		}
		sent := node.recv(t, raft.Message{Kind: raft.MsgVote, From: 2, Term: 4})
		if voted := len(sent) == 1 && !sent[0].Reject; voted != (lease == 0) {
			t.Errorf("LeaseNanos %d, %d ticks after the restart: got vote granted = %v", lease, electionTicks-1, voted)
		}
		sent = node.recv(t, raft.Message{Kind: raft.MsgPreVote, From: 3, Term: 6})
		if granted := len(sent) == 1 && !sent[0].Reject; granted != (lease == 0) {
			t.Errorf("LeaseNanos %d, %d ticks after the restart: got pre-vote granted = %v", lease, electionTicks-1, granted)
		}
		sent = node.recv(t, raft.Message{Kind: raft.MsgVote, From: 3, Term: 7, Transfer: true})
		if len(sent) != 1 ||
			sent[0].Reject {
			t.Errorf("LeaseNanos %d: got %+v, want a vote for the transfer target", lease, sent)
		}
	}

	node := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, LeaseNanos: 100}, boot)
	for range electionTicks {
		node.core.Tick()
	}

	node.takeSent()
	if sent := node.recv(t, raft.Message{Kind: raft.MsgVote, From: 2, Term: 5}); len(sent) != 1 || sent[0].Reject {
		t.Errorf("got %+v, want a vote after the promise has expired", sent)
	}

	newNode := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, LeaseNanos: 100}, raft.Boot{})
	if sent := newNode.recv(t, raft.Message{Kind: raft.MsgVote, From: 2, Term: 1}); len(sent) != 1 || sent[0].Reject {
		t.Errorf("got %+v from a new server, want a vote", sent)
	}
}

// The promise not to vote also covers a server's vote for itself. QuietTicks is the duration of the promise that the
// server made before its restart, and may exceed the current election timeout. The server does not campaign until the
// promise expires.
func TestRestartedServerDoesNotCampaignDuringLease(t *testing.T) {
	for _, noPreVote := range []bool{false, true} {
		node := newTestNode(t, raft.Config{
			ElectionTicksMin: electionTicks,
			QuietTicks:       5 * electionTicks,
			NoPreVote:        noPreVote,
		}, raft.Boot{Log: raft.LogState{HardState: raft.HardState{Term: 3}}})
		for range 5*electionTicks - 1 {
			node.core.Tick()
		}
		if role := node.core.Status().Role; role != raft.Follower {
			t.Errorf("NoPreVote %v: became %v before the promise expired", noPreVote, role)
		}
		node.core.Tick()
		if role := node.core.Status().Role; role == raft.Follower {
			t.Errorf("NoPreVote %v: did not campaign after the promise expired", noPreVote)
		}
	}
}

// A lease needs a majority. In a joint configuration it needs both majorities, and learners do not count (see
// TestLearnersDoNotCountTowardQuorum).
func TestLeaseNeedsAMajority(t *testing.T) {
	node := newLeader(t, raft.Config{LeaseNanos: 100}, 5)
	node.core.SetClock(1000)
	for range electionTicks / 3 {
		node.core.Tick()
	}
	node.handleReady()
	seq := roundSeq(t, node.takeSent(), 4)
	node.ackRound(t, 2, seq)
	if node.readsLocally(1) {
		t.Error("got a lease with acknowledgements from only two of five servers")
	}
	node.reads = nil
	node.ackRound(t, 3, seq)
	if !node.readsLocally(2) {
		t.Error("got no lease with acknowledgements from three of five servers")
	}
}

// Only the leader can release a follower from its promise not to vote. A stray message with a newer term, such as a
// late reply from an earlier election, neither changes the follower's term nor lets it vote.
func TestStrayMessagesDoNotBreakLeasePromise(t *testing.T) {
	for _, stray := range []raft.Message{
		{Kind: raft.MsgPreVoteReply, Reject: true}, {Kind: raft.MsgVoteReply, Reject: true}, {Kind: raft.MsgVoteReply},
		{Kind: raft.MsgAppendReply, Reject: true}, {Kind: raft.MsgHeartbeatReply}, {Kind: raft.MsgTimeoutNow},
		{Kind: raft.MsgReadIndex}, {Kind: raft.MsgReadIndexReply},
		{Kind: raft.MsgSnapshotReply, Chunk: &raft.Chunk{}},
	} {
		node := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, LeaseNanos: 5}, raft.Boot{})
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 5, Seq: 1})
		stray.From = 3
		stray.Term = 7
		node.recv(t, stray)
		for _, term := range []raft.Term{7, 8} {
			for _, m := range node.recv(t, raft.Message{Kind: raft.MsgVote, From: 3, Term: term}) {
				if m.Kind == raft.MsgVoteReply && !m.Reject {
					t.Errorf("after a heartbeat and a stray %v of term 7, the follower voted in term %d", stray.Kind, term)
				}
			}
		}
		if s := node.core.Status(); s.Term != 5 || s.Leader != 2 {
			t.Errorf("%v of term 7: got term %d and leader %d, want term 5 and leader 2", stray.Kind, s.Term, s.Leader)
		}
	}
}
