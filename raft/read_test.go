package raft_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules in §8 of the Raft paper and §6.4 of the Raft thesis for reads that bypass the log.

// newLeader returns the leader of term 1 in a cluster with the given number of voters. Its no-op is committed, and no
// messages are in flight.
func newLeader(t *testing.T, cfg raft.Config, voters int) *testNode {
	t.Helper()
	cfg.ElectionTicksMin = electionTicks
	for id := range voters {
		cfg.Voters = append(cfg.Voters, raft.NodeID(id+1))
	}
	node := newTestNode(t, cfg, raft.Boot{})
	node.becomeLeader(t, voters)
	for id := 2; id <= voters; id++ {
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: raft.NodeID(id), Term: 1, Match: 1})
	}
	node.takeSent()
	return node
}

// roundSeq returns the sequence number (Seq) of the heartbeats in sent. They must form exactly one round, which is one
// heartbeat to each peer.
func roundSeq(t *testing.T, sent []raft.Message, peers int) uint64 {
	t.Helper()
	seqs := map[uint64]int{}
	for _, m := range sent {
		if m.Kind == raft.MsgHeartbeat {
			seqs[m.Seq]++
		}
	}
	for seq, n := range seqs {
		if len(seqs) == 1 && n == peers {
			return seq
		}
	}
	t.Fatalf("got %+v, want one round of heartbeats to %d peers", sent, peers)
	return 0
}

// read requests a read and returns the Seq of the round of heartbeats that it started.
func (node *testNode) read(t *testing.T, token uint64, peers int) uint64 {
	t.Helper()
	node.core.ReadIndex(token)
	node.handleReady()
	return roundSeq(t, node.takeSent(), peers)
}

// ackRound delivers a heartbeat reply to the leader, and returns the reads that it completes.
func (node *testNode) ackRound(t *testing.T, from raft.NodeID, seq uint64) []raft.Read {
	t.Helper()
	node.reads = nil
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: from, Term: node.core.Term(), Seq: seq})
	return node.reads
}

// confirmedTokens formats the tokens of the successful reads, such as "[1 2]".
func confirmedTokens(reads []raft.Read) string {
	var tokens []uint64
	for _, r := range reads {
		if r.Err == nil {
			tokens = append(tokens, r.Token)
		}
	}
	return fmt.Sprint(tokens)
}

// §8: "a leader must have the latest information on which entries are committed. [...] Raft handles this by
// having each leader commit a blank no-op entry into the log at the start of its term."
func TestReadWaitsForTheNoop(t *testing.T) {
	node := newServer(t, 3, 1)
	node.becomeLeader(t, 3)
	node.core.ReadIndex(1)
	for seq := range uint64(20) {
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 2, Seq: seq})
	}
	if len(node.reads) > 0 {
		t.Fatalf("got %+v before an entry of the term was committed", node.reads)
	}

	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 2, Match: 2})
	if len(node.reads) > 0 {
		t.Fatalf("got %+v, want no read: the round of heartbeats has only just started", node.reads)
	}

	node.core.ReadIndex(2)
	node.handleReady()
	var lastSeq uint64
	for _, m := range node.takeSent() {
		lastSeq = max(lastSeq, m.Seq)
	}

	node.ackRound(t, 2, lastSeq)
	if got := confirmedTokens(node.reads); got != "[1 2]" || node.reads[0].Index != 2 {
		t.Errorf("got %+v, want both reads confirmed at index 2", node.reads)
	}
}

// §8: "a leader must check whether it has been deposed before processing a read-only request [...] by
// having the leader exchange heartbeat messages with a majority of the cluster before responding to
// read-only requests."
func TestReadNeedsARoundOfHeartbeats(t *testing.T) {
	for voters := 1; voters <= 5; voters++ {
		node := newLeader(t, raft.Config{}, voters)
		node.core.ReadIndex(7)
		node.handleReady()
		replies := 0
		if voters > 1 {
			seq := roundSeq(t, node.takeSent(), voters-1)
			for len(node.reads) == 0 && replies < voters-1 {
				replies++
				node.ackRound(t, raft.NodeID(replies+1), seq-1) // a stale reply
				if len(node.reads) > 0 {
					t.Errorf("%d voters: a stale reply confirmed the read", voters)
				}
				node.ackRound(t, raft.NodeID(replies+1), seq)
			}
		}
		if want := voters / 2; replies != want {
			t.Errorf("%d voters: confirmed after %d replies, want %d", voters, replies, want)
		}
	}
}

// Raft thesis §6.4, steps 2 and 3: the read index is the commit index when the round starts, and the round starts after
// the read arrives. A reply to an earlier round, or a duplicate of one, does not confirm the read (etcd#20418).
func TestStaleRepliesDoNotConfirmLaterRead(t *testing.T) {
	node := newLeader(t, raft.Config{}, 5)
	firstSeq := node.read(t, 1, 4)
	node.core.Propose(commands(1, 1))
	node.handleReady()
	node.takeSent()
	secondSeq := node.read(t, 2, 4)
	if secondSeq <= firstSeq {
		t.Fatalf("the second read's round has Seq %d, want more than the first round's Seq %d", secondSeq, firstSeq)
	}

	for range 3 {
		node.ackRound(t, 2, firstSeq)
	}
	if got := node.ackRound(t, 3, firstSeq); confirmedTokens(got) != "[1]" || got[0].Index != 1 {
		t.Errorf("got %+v, want the first read confirmed at index 1", got)
	}

	for id := raft.NodeID(2); id <= 5; id++ {
		if got := node.ackRound(t, id, firstSeq); len(got) > 0 {
			t.Errorf("duplicate replies to the first round: got %+v, want no read", got)
		}
	}

	node.ackRound(t, 4, secondSeq)
	if got := node.ackRound(t, 5, secondSeq); confirmedTokens(got) != "[2]" {
		t.Errorf("got %+v, want the second read confirmed", got)
	}
}

// A reply to any message sent after a read confirms the read, because the follower still recognized this leader when it
// replied.
func TestReplyToAnyLaterMessageConfirmsRead(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	node.read(t, 1, 2)
	node.core.Propose(commands(1, 1))
	node.handleReady()
	var seq uint64
	for _, m := range node.takeSent() {
		if m.Kind == raft.MsgAppend {
			seq = m.Seq
		}
	}

	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 2, Seq: seq})
	if got := confirmedTokens(node.reads); got != "[1]" {
		t.Errorf("got confirmed reads %s, want [1]", got)
	}

	// A reply to a message that the leader never sent confirms no read.
	node.read(t, 2, 2)
	if got := node.ackRound(t, 2, 1<<40); len(got) > 0 {
		t.Errorf("reply with an unknown Seq: got %+v, want no read", got)
	}
}

// A reply to a request from an older term carries no Seq. Otherwise the leader of the current term could mistake the
// old Seq for one that it sent in this term.
func TestReplyToStaleTermHasNoSeq(t *testing.T) {
	for _, kind := range []raft.MessageKind{raft.MsgAppend, raft.MsgHeartbeat, raft.MsgSnapshot} {
		node := newServer(t, 3, 1, 5)
		m := raft.Message{Kind: kind, From: 2, Term: 4, Seq: 9}
		if kind == raft.MsgSnapshot {
			m.Chunk = &raft.Chunk{Snapshot: raft.Snapshot{
				Last:          raft.EntryID{Term: 4, Index: 9},
				Configuration: raft.NewConfiguration(1, 2, 3),
			}}
		}
		reply := requireOne(t, node.recv(t, m), raft.MsgAppendReply)
		if reply.Seq != 0 || !reply.Reject || reply.Term != 5 {
			t.Errorf("%v: got %+v, want a rejection with term 5 and no Seq", kind, reply)
		}
	}
}

// Raft thesis §6.4: "the leader can use a single round of heartbeats to satisfy any number of queries". While rounds
// are in flight, further reads wait for the next one, so the number of rounds is bounded.
func TestReadsShareHeartbeatRounds(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	heartbeats := 0
	for token := range uint64(1000) {
		node.core.ReadIndex(token)
		if token%10 == 0 {
			node.handleReady()
			for _, m := range node.takeSent() {
				if m.Kind == raft.MsgHeartbeat && m.To == 2 {
					heartbeats++
				}
			}
		}
	}

	if heartbeats < 1 || heartbeats > 4 {
		t.Errorf("got %d rounds in flight for 1000 reads, want at most 4", heartbeats)
	}
	for range 5 {
		node.core.Tick()
		node.handleReady()
		for _, m := range node.takeSent() {
			if m.Kind == raft.MsgHeartbeat && m.To == 2 {
				node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 1, Seq: m.Seq})
			}
		}
	}

	if got := len(node.reads); got != 1000 {
		t.Errorf("%d reads completed, want 1000", got)
	}
}

// A sole voter is its own majority, so it needs no round of heartbeats.
func TestSoleVoterReadsImmediately(t *testing.T) {
	node := newLeader(t, raft.Config{}, 1)
	node.core.ReadIndex(3)
	node.handleReady()
	if got := confirmedTokens(node.reads); got != "[3]" || node.reads[0].Index != 1 {
		t.Errorf("got %+v, want the read confirmed at index 1", node.reads)
	}
}

// §6: in a joint configuration, a read needs a majority of the old voters and a majority of the new voters.
func TestJointReadNeedsBothMajorities(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.join(1, 4)
	c.join(1, 5)
	c.tick(electionTicks)
	c.shouldDrop = func(m raft.Message) bool { return m.Kind == raft.MsgAppendReply || m.From > 3 }
	c.change(1, raft.Change{Kind: raft.Promote, ID: 4}, raft.Change{Kind: raft.Promote, ID: 5},
		raft.Change{Kind: raft.Remove, ID: 2}, raft.Change{Kind: raft.Remove, ID: 3})
	c.core(1).ReadIndex(1)
	c.settle()
	if got := c.nodes[1].reads; len(got) > 0 {
		t.Errorf("got reads %+v, want none: only the old voters have replied", got)
	}

	c.shouldDrop = func(m raft.Message) bool { return m.Kind == raft.MsgAppendReply || m.From == 2 || m.From == 3 }
	c.core(1).ReadIndex(2)
	c.settle()
	c.tick(electionTicks/3, 1)
	if got := confirmedTokens(c.nodes[1].reads); got != "[1]" {
		t.Errorf("got confirmed reads %s, want [1]: only read 1 has both majorities", got)
	}

	c.heal()
	c.tick(electionTicks, 1)
	if got := confirmedTokens(c.nodes[1].reads); got != "[1 2]" {
		t.Errorf("got confirmed reads %s, want [1 2]", got)
	}
}

// Raft thesis §6.4: a deposed leader serves no reads. It fails each pending read exactly once.
func TestDeposedLeaderFailsItsReads(t *testing.T) {
	for name, depose := range map[string]func(*testNode){
		"newer term": func(node *testNode) { node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 2}) },
		"no quorum": func(node *testNode) {
			for range 3 * electionTicks {
				node.core.Tick()
			}
		},
		"StepDown": func(node *testNode) { node.core.StepDown() },
	} {
		node := newLeader(t, raft.Config{}, 3)
		node.read(t, 1, 2)
		node.core.ReadIndex(2) // no round of heartbeats has started for this read
		node.recv(t, raft.Message{Kind: raft.MsgReadIndex, From: 3, Term: 1, Seq: 77})
		depose(node)
		node.handleReady()
		if len(node.reads) != 2 || !errors.Is(node.reads[0].Err, raft.ErrNotLeader) ||
			!errors.Is(node.reads[1].Err, raft.ErrNotLeader) {
			t.Errorf("%s: got %+v, want both reads rejected", name, node.reads)
		}
		rejected := slices.ContainsFunc(node.takeSent(), func(m raft.Message) bool {
			return m.Kind == raft.MsgReadIndexReply && m.To == 3 && m.Seq == 77 && m.Reject
		})
		if name == "StepDown" && !rejected {
			t.Errorf("%s: the follower that forwarded a read got no rejection", name)
		}
	}
}

// Raft thesis §6.4: "followers [...] issue a request to the leader that just asked for the current readIndex;
// the leader would execute steps 1–3".
func TestFollowerReadsThroughItsLeader(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.propose(1, 3)
	c.settle()
	c.core(2).ReadIndex(5)
	c.settle()
	if got := c.nodes[2].reads; len(got) != 1 || got[0].Err != nil || got[0].Token != 5 || got[0].Index != 4 {
		t.Fatalf("got %+v, want read 5 confirmed at index 4", got)
	}

	// The reply carries the commit index, so the read need not wait for the next heartbeat.
	if got := c.core(2).CommitIndex(); got != 4 {
		t.Errorf("the follower's commit index is %d, want 4", got)
	}

	c.isolate(1)
	c.core(3).ReadIndex(6)
	c.tick(1, 3)
	if got := c.nodes[3].reads; len(got) > 0 {
		t.Errorf("leader isolated: got reads %+v, want none before the election timeout", got)
	}

	c.tick(electionTicks, 3)
	if got := c.nodes[3].reads; len(got) != 1 || !errors.Is(got[0].Err, raft.ErrNotLeader) {
		t.Errorf("leader isolated: got %+v, want a rejection within an election timeout", got)
	}
}

// A forwarded read or its reply may be lost while heartbeats still arrive. The read then fails, so that the caller can
// retry.
func TestForwardedReadExpires(t *testing.T) {
	node := newServer(t, 3, 1)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	node.core.ReadIndex(1)
	for tick := 1; tick <= electionTicks; tick++ {
		node.handleReady()
		if len(node.reads) > 0 {
			t.Fatalf("tick %d: got %+v, want the read still pending", tick, node.reads)
		}
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		node.core.Tick()
	}
	node.handleReady()
	if len(node.reads) != 1 || !errors.Is(node.reads[0].Err, raft.ErrNotLeader) ||
		!strings.Contains(node.reads[0].Err.Error(), "server 2 does not answer") {
		t.Errorf("got %+v, want the read to fail after an election timeout", node.reads)
	}
}

// The follower adopts the leader's commit index only as far as its log is known to match the leader's.
func TestReadReplyCommitsOnlyMatchingEntries(t *testing.T) {
	node := newServer(t, 3, 1, 1, 1)
	node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 2, Span: raft.Span{Prev: node.entryID(1)}})
	node.core.ReadIndex(1)
	node.handleReady()
	m := requireOne(t, node.takeSent(), raft.MsgReadIndex)
	reply := raft.Message{Kind: raft.MsgReadIndexReply, From: 2, Term: 2, Commit: 3, Seq: m.Seq}
	for name, invalidReply := range map[string]raft.Message{
		"wrong Seq":      {Kind: raft.MsgReadIndexReply, From: 2, Term: 2, Commit: 3, Seq: m.Seq + 1},
		"not the leader": {Kind: raft.MsgReadIndexReply, From: 3, Term: 2, Commit: 3, Seq: m.Seq},
	} {
		node.recv(t, invalidReply)
		if len(node.reads) > 0 {
			t.Errorf("%s: got reads %+v, want none", name, node.reads)
		}
	}

	node.recv(t, reply)
	node.recv(t, reply)
	if len(node.reads) != 1 || node.reads[0].Index != 3 || node.core.CommitIndex() != 1 {
		t.Errorf("got reads %+v and commit index %d, want one read at index 3 and commit index 1", node.reads,
			node.core.CommitIndex())
	}
}

// Each incarnation (restart) of a server uses distinct read sequence numbers, so a reply to an earlier incarnation
// confirms no read.
func TestReadSeqIsUniqueAcrossIncarnations(t *testing.T) {
	seen := map[uint64]bool{}
	for incarnation := range uint64(3) {
		node := newTestNode(t, raft.Config{Incarnation: incarnation}, raft.Boot{})
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		for token := range uint64(5) {
			node.core.ReadIndex(token)
		}
		node.handleReady()
		for _, m := range node.takeSent() {
			if seen[m.Seq] {
				t.Errorf("Seq %d was used in two incarnations", m.Seq)
			}
			seen[m.Seq] = true
		}
	}
	if len(seen) != 15 {
		t.Errorf("got %d distinct sequence numbers, want 15", len(seen))
	}
}

func TestReadIndexErrors(t *testing.T) {
	node := newTestNode(t, raft.Config{ReadsMax: 2}, raft.Boot{})
	node.core.ReadIndex(1)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	for token := uint64(2); token <= 4; token++ {
		node.core.ReadIndex(token)
	}

	node.handleReady()
	if len(node.reads) != 2 || !errors.Is(node.reads[0].Err, raft.ErrNotLeader) || node.reads[0].Token != 1 ||
		!strings.Contains(node.reads[0].Err.Error(), "no leader is known") {
		t.Fatalf("got %+v, want token 1 rejected because there is no leader", node.reads)
	}
	if r := node.reads[1]; r.Token != 4 || !errors.Is(r.Err, raft.ErrBusy) ||
		!strings.Contains(r.Err.Error(), "limit is 2") {
		t.Errorf("got %+v, want token 4 rejected with an ErrBusy that states the limit", r)
	}

	// Reads forwarded by followers count toward the leader's limit.
	node = newLeader(t, raft.Config{ReadsMax: 2}, 3)
	for seq := uint64(1); seq <= 3; seq++ {
		node.recv(t, raft.Message{Kind: raft.MsgReadIndex, From: 2, Term: 1, Seq: seq})
	}

	node.core.ReadIndex(9)
	node.handleReady()
	if len(node.reads) != 1 || !errors.Is(node.reads[0].Err, raft.ErrBusy) {
		t.Errorf("got %+v, want %v", node.reads, raft.ErrBusy)
	}

	// A follower rejects a read that another follower forwards to it.
	node = newServer(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	if m := requireOne(t, node.recv(t, raft.Message{Kind: raft.MsgReadIndex, From: 3, Term: 1, Seq: 4}),
		raft.MsgReadIndexReply); !m.Reject || m.Seq != 4 {
		t.Errorf("got %+v, want a rejection with Seq 4", m)
	}
}

// If the round-trip time spans many heartbeat intervals, a read still completes after one round trip.
func TestReadsCompleteOnSlowNetwork(t *testing.T) {
	node := newTestNode(t, raft.Config{ElectionTicksMin: 30, HeartbeatTicks: 1, LeaseNanos: 1 << 40}, raft.Boot{})
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 1})
	node.takeSent()
	node.core.ReadIndex(1)
	node.handleReady()
	var delayed [][]raft.Message

	for tick := range 100 {
		node.core.Tick()
		node.handleReady()
		delayed = append(delayed, node.takeSent())
		if len(delayed) <= 25 {
			continue
		}
		for _, m := range delayed[0] {
			if m.To == 2 && m.Kind == raft.MsgHeartbeat {
				node.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 1, Seq: m.Seq})
			}
		}
		delayed = delayed[1:]
		if len(node.reads) != 1 {
			t.Fatalf("tick %d: got reads %v, want one, confirmed by the heartbeats sent 25 ticks earlier", tick, node.reads)
		}
	}

	if node.core.Role() != raft.Leader || !node.readsLocally(2) {
		t.Errorf("got role %v, want a leader that holds a lease from the acknowledged heartbeats", node.core.Role())
	}
}

// TestReadsAreCorrectUnderRandomReplies drives the leader of five servers with randomly delayed, duplicated and lost
// replies. Each read completes exactly once. It succeeds only after a majority has acknowledged a message sent after
// the request, and its index is at least the commit index at the time of the request.
func TestReadsAreCorrectUnderRandomReplies(t *testing.T) {
	rng := rand.New(rand.NewPCG(23, 24))
	type request struct {
		lastSeq uint64 // last Seq sent before the request
		commit  raft.Index
	}
	confirmedCount := 0

	for range 300 {
		node := newLeader(t, raft.Config{ReadsMax: 1 + rng.IntN(30)}, 5)
		requests := map[uint64]request{}
		completions := map[uint64]int{}
		var lastSeq uint64
		var inFlight []raft.Message
		ackedSeqs := map[raft.NodeID]uint64{}

		for token := range uint64(200) {
			switch rng.IntN(6) {
			case 0, 1:
				requests[token] = request{lastSeq: lastSeq, commit: node.core.CommitIndex()}
				node.core.ReadIndex(token)
			case 2:
				node.core.Propose(commands(1, 1))
			case 3:
				node.core.Tick()
			default:
				if len(inFlight) == 0 {
					break
				}
				i := rng.IntN(len(inFlight))
				m := inFlight[i]
				reply := raft.Message{Kind: raft.MsgHeartbeatReply, From: m.To, Term: 1, Seq: m.Seq}
				if m.Kind == raft.MsgAppend {
					reply.Kind, reply.Match = raft.MsgAppendReply, m.Span.LastIndex()
				}
				ackedSeqs[m.To] = max(ackedSeqs[m.To], m.Seq)
				node.recv(t, reply)
				inFlight = append(inFlight, node.takeSent()...)
				if rng.IntN(4) > 0 {
					inFlight = slices.Delete(inFlight, i, i+1)
				}
			}

			node.handleReady()
			for _, m := range node.takeSent() {
				lastSeq = max(lastSeq, m.Seq)
				inFlight = append(inFlight, m)
			}

			for _, m := range inFlight {
				lastSeq = max(lastSeq, m.Seq)
			}
			for _, r := range node.reads {
				completions[r.Token]++
				if r.Err != nil {
					continue
				}
				laterAcks := 0
				for _, seq := range ackedSeqs {
					if seq > requests[r.Token].lastSeq {
						laterAcks++
					}
				}
				if req := requests[r.Token]; laterAcks < 2 || r.Index < req.commit {
					t.Fatalf("token %d, requested after Seq %d at commit index %d, got index %d with acknowledgements %v",
						r.Token, req.lastSeq, req.commit, r.Index, ackedSeqs)
				}
				confirmedCount++
			}
			node.reads = nil
		}

		node.core.StepDown()
		node.handleReady()
		for _, r := range node.reads {
			completions[r.Token]++
		}

		for token := range requests {
			if completions[token] != 1 {
				t.Fatalf("read %d completed %d times, want once", token, completions[token])
			}
		}
	}

	if confirmedCount < 1000 {
		t.Errorf("too little coverage: only %d reads were confirmed", confirmedCount)
	}
}

// With four rounds in flight, the leader starts one more per tick, but only if the round trip exceeds a tick.
func TestLongLinkGetsOneMoreRoundPerTick(t *testing.T) {
	node := newLeader(t, raft.Config{HeartbeatTicks: electionTicks - 1}, 2)
	token := uint64(0)
	for tick, want := range []int{4, 0, 1, 1, 1} {
		for range 10 {
			token++
			node.core.ReadIndex(token)
			node.handleReady()
		}
		if got := len(node.takeSent()); got != want {
			t.Errorf("tick %d: got %d rounds, want %d", tick, got, want)
		}
		node.core.Tick()
	}
}
