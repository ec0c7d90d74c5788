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
	l := newTestNode(t, cfg, raft.Boot{})
	l.becomeLeader(t, voters)
	for id := 2; id <= voters; id++ {
		l.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: raft.NodeID(id), Term: 1, Match: 1})
	}
	l.takeSent()
	return l
}

// roundSeq returns the Seq of the heartbeats in sent, which must be exactly one round to all other servers.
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
func (l *testNode) read(t *testing.T, token uint64, peers int) uint64 {
	t.Helper()
	l.core.ReadIndex(token)
	l.handleReady()
	return roundSeq(t, l.takeSent(), peers)
}

// ackRound delivers a heartbeat reply to the leader, and returns the reads that it completes.
func (l *testNode) ackRound(t *testing.T, from raft.NodeID, seq uint64) []raft.Read {
	t.Helper()
	l.reads = nil
	l.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: from, Term: l.core.Term(), Seq: seq})
	return l.reads
}

// confirmedTokens formats the tokens of the successful reads, such as "[1 2]".
func confirmedTokens(reads []raft.Read) string {
	var list []uint64
	for _, r := range reads {
		if r.Err == nil {
			list = append(list, r.Token)
		}
	}
	return fmt.Sprint(list)
}

// §8: "a leader must have the latest information on which entries are committed. [...] Raft handles this by
// having each leader commit a blank no-op entry into the log at the start of its term."
func TestReadWaitsForTheNoop(t *testing.T) {
	l := newServer(t, 3, 1)
	l.becomeLeader(t, 3)
	l.core.ReadIndex(1)
	for seq := range uint64(20) {
		l.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 2, Seq: seq})
	}
	if len(l.reads) > 0 {
		t.Fatalf("got %+v before an entry of the term was committed", l.reads)
	}
	l.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 2, Match: 2})
	if len(l.reads) > 0 {
		t.Fatalf("got %+v, want no read: the round of heartbeats has only just started", l.reads)
	}
	l.core.ReadIndex(2)
	l.handleReady()
	var last uint64
	for _, m := range l.takeSent() {
		last = max(last, m.Seq)
	}
	l.ackRound(t, 2, last)
	if got := confirmedTokens(l.reads); got != "[1 2]" || l.reads[0].Index != 2 {
		t.Errorf("got %+v, want both reads confirmed at index 2", l.reads)
	}
}

// §8: "a leader must check whether it has been deposed before processing a read-only request [...] by
// having the leader exchange heartbeat messages with a majority of the cluster before responding to
// read-only requests."
func TestReadNeedsARoundOfHeartbeats(t *testing.T) {
	for voters := 1; voters <= 5; voters++ {
		l := newLeader(t, raft.Config{}, voters)
		l.core.ReadIndex(7)
		l.handleReady()
		replies := 0
		if voters > 1 {
			seq := roundSeq(t, l.takeSent(), voters-1)
			for len(l.reads) == 0 && replies < voters-1 {
				replies++
				l.ackRound(t, raft.NodeID(replies+1), seq-1) // a stale reply
				if len(l.reads) > 0 {
					t.Errorf("%d voters: a stale reply confirmed the read", voters)
				}
				l.ackRound(t, raft.NodeID(replies+1), seq)
			}
		}
		if want := voters / 2; replies != want {
			t.Errorf("%d voters: confirmed after %d replies, want %d", voters, replies, want)
		}
	}
}

// thesis §6.4, steps 2 and 3: the read index is the commit index when the round starts, and the round starts after the
// read arrives. A reply to an earlier round, or a duplicate of one, does not confirm the read (etcd#20418).
func TestStaleRepliesDoNotConfirmLaterRead(t *testing.T) {
	l := newLeader(t, raft.Config{}, 5)
	first := l.read(t, 1, 4)
	l.core.Propose(commands(1, 1))
	l.handleReady()
	l.takeSent()
	second := l.read(t, 2, 4)
	if second <= first {
		t.Fatalf("the second read's round has Seq %d, want more than the first round's Seq %d", second, first)
	}
	for range 3 {
		l.ackRound(t, 2, first)
	}
	if got := l.ackRound(t, 3, first); confirmedTokens(got) != "[1]" || got[0].Index != 1 {
		t.Errorf("got %+v, want the first read confirmed at index 1", got)
	}
	for id := raft.NodeID(2); id <= 5; id++ {
		if got := l.ackRound(t, id, first); len(got) > 0 {
			t.Errorf("duplicate replies to the first round: got %+v, want no read", got)
		}
	}
	l.ackRound(t, 4, second)
	if got := l.ackRound(t, 5, second); confirmedTokens(got) != "[2]" {
		t.Errorf("got %+v, want the second read confirmed", got)
	}
}

// A reply to any message sent after a read confirms the read, because the follower still recognized this leader when it
// replied.
func TestReplyToAnyLaterMessageConfirmsRead(t *testing.T) {
	l := newLeader(t, raft.Config{}, 3)
	l.read(t, 1, 2)
	l.core.Propose(commands(1, 1))
	l.handleReady()
	var seq uint64
	for _, m := range l.takeSent() {
		if m.Kind == raft.MsgAppend {
			seq = m.Seq
		}
	}
	l.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 2, Seq: seq})
	if got := confirmedTokens(l.reads); got != "[1]" {
		t.Errorf("got confirmed reads %s, want [1]", got)
	}
	// A reply to a message that the leader never sent confirms no read.
	l.read(t, 2, 2)
	if got := l.ackRound(t, 2, 1<<40); len(got) > 0 {
		t.Errorf("reply with an unknown Seq: got %+v, want no read", got)
	}
}

// A reply to a request from an older term carries no Seq. Otherwise the leader of the current term could mistake the
// old Seq for one of its own.
func TestReplyToStaleTermHasNoSeq(t *testing.T) {
	for _, kind := range []raft.MessageKind{raft.MsgAppend, raft.MsgHeartbeat, raft.MsgSnapshot} {
		l := newServer(t, 3, 1, 5)
		m := raft.Message{Kind: kind, From: 2, Term: 4, Seq: 9}
		if kind == raft.MsgSnapshot {
			m.Chunk = &raft.Chunk{Snapshot: raft.Snapshot{
				Last: raft.EntryID{Term: 4, Index: 9}, Configuration: raft.NewConfiguration(1, 2, 3),
			}}
		}
		reply := requireOne(t, l.recv(t, m), raft.MsgAppendReply)
		if reply.Seq != 0 || !reply.Reject || reply.Term != 5 {
			t.Errorf("%v: got %+v, want a rejection with term 5 and no Seq", kind, reply)
		}
	}
}

// thesis §6.4: "the leader can use a single round of heartbeats to satisfy any number of queries". While rounds are in
// flight, further reads wait for the next one, so the number of rounds is bounded.
func TestReadsShareHeartbeatRounds(t *testing.T) {
	l := newLeader(t, raft.Config{}, 3)
	heartbeats := 0
	for token := range uint64(1000) {
		l.core.ReadIndex(token)
		if token%10 == 0 {
			l.handleReady()
			for _, m := range l.takeSent() {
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
		l.core.Tick()
		l.handleReady()
		for _, m := range l.takeSent() {
			if m.Kind == raft.MsgHeartbeat && m.To == 2 {
				l.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 1, Seq: m.Seq})
			}
		}
	}
	if got := len(l.reads); got != 1000 {
		t.Errorf("%d reads completed, want 1000", got)
	}
}

// A sole voter is its own majority, so it needs no round of heartbeats.
func TestSoleVoterReadsImmediately(t *testing.T) {
	l := newLeader(t, raft.Config{}, 1)
	l.core.ReadIndex(3)
	l.handleReady()
	if got := confirmedTokens(l.reads); got != "[3]" || l.reads[0].Index != 1 {
		t.Errorf("got %+v, want the read confirmed at index 1", l.reads)
	}
}

// §6: in a joint configuration, a read needs a majority of the old voters and a majority of the new voters.
func TestJointReadNeedsBothMajorities(t *testing.T) {
	c := newTestCluster(t, raft.Config{}, 1, 2, 3)
	c.elect(1)
	c.join(1, 4)
	c.join(1, 5)
	c.tick(electionTicks)
	c.cut = func(m raft.Message) bool { return m.Kind == raft.MsgAppendReply || m.From > 3 }
	c.change(1, raft.Change{Kind: raft.Promote, ID: 4}, raft.Change{Kind: raft.Promote, ID: 5},
		raft.Change{Kind: raft.Remove, ID: 2}, raft.Change{Kind: raft.Remove, ID: 3})
	c.core(1).ReadIndex(1)
	c.settle()
	if got := c.nodes[1].reads; len(got) > 0 {
		t.Errorf("the old servers alone confirmed %+v", got)
	}
	c.cut = func(m raft.Message) bool { return m.Kind == raft.MsgAppendReply || m.From == 2 || m.From == 3 }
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

// thesis §6.4: a deposed leader serves no reads. It fails each pending read exactly once.
func TestDeposedLeaderFailsItsReads(t *testing.T) {
	for name, depose := range map[string]func(*testNode){
		"newer term": func(l *testNode) { l.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 2}) },
		"no quorum": func(l *testNode) {
			for range 3 * electionTicks {
				l.core.Tick()
			}
		},
		"StepDown": func(l *testNode) { l.core.StepDown() },
	} {
		l := newLeader(t, raft.Config{}, 3)
		l.read(t, 1, 2)
		l.core.ReadIndex(2) // no round of heartbeats has started for this read
		l.recv(t, raft.Message{Kind: raft.MsgReadIndex, From: 3, Term: 1, Seq: 77})
		depose(l)
		l.handleReady()
		if len(l.reads) != 2 || !errors.Is(l.reads[0].Err, raft.ErrNotLeader) ||
			!errors.Is(l.reads[1].Err, raft.ErrNotLeader) {
			t.Errorf("%s: got %+v, want both reads rejected", name, l.reads)
		}
		rejected := slices.ContainsFunc(l.takeSent(), func(m raft.Message) bool {
			return m.Kind == raft.MsgReadIndexReply && m.To == 3 && m.Seq == 77 && m.Reject
		})
		if name == "StepDown" && !rejected {
			t.Errorf("%s: the follower that forwarded a read got no rejection", name)
		}
	}
}

// thesis §6.4: "followers [...] issue a request to the leader that just asked for the current readIndex;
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
		t.Errorf("leader isolated: got %+v before the timeout", got)
	}
	c.tick(electionTicks, 3)
	if got := c.nodes[3].reads; len(got) != 1 || !errors.Is(got[0].Err, raft.ErrNotLeader) {
		t.Errorf("leader isolated: got %+v, want a rejection within an election timeout", got)
	}
}

// A forwarded read or its reply may be lost while heartbeats still arrive. The read then fails, so that the caller can
// retry.
func TestForwardedReadExpires(t *testing.T) {
	l := newServer(t, 3, 1)
	l.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	l.core.ReadIndex(1)
	for tick := 1; tick <= electionTicks; tick++ {
		if l.handleReady(); len(l.reads) > 0 {
			t.Fatalf("tick %d: got %+v, want the read still pending", tick, l.reads)
		}
		l.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		l.core.Tick()
	}
	l.handleReady()
	if len(l.reads) != 1 || !errors.Is(l.reads[0].Err, raft.ErrNotLeader) ||
		!strings.Contains(l.reads[0].Err.Error(), "server 2 does not answer") {
		t.Errorf("got %+v, want the read to fail after an election timeout", l.reads)
	}
}

// The follower adopts the leader's commit index only as far as its log is known to match the leader's.
func TestReadReplyCommitsOnlyMatchingEntries(t *testing.T) {
	l := newServer(t, 3, 1, 1, 1)
	l.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 2, Span: raft.Span{Prev: l.id(1)}})
	l.core.ReadIndex(1)
	l.handleReady()
	m := requireOne(t, l.takeSent(), raft.MsgReadIndex)
	reply := raft.Message{Kind: raft.MsgReadIndexReply, From: 2, Term: 2, Commit: 3, Seq: m.Seq}
	for name, wrong := range map[string]raft.Message{
		"wrong Seq":      {Kind: raft.MsgReadIndexReply, From: 2, Term: 2, Commit: 3, Seq: m.Seq + 1},
		"not the leader": {Kind: raft.MsgReadIndexReply, From: 3, Term: 2, Commit: 3, Seq: m.Seq},
	} {
		if l.recv(t, wrong); len(l.reads) > 0 {
			t.Errorf("%s: got reads %+v, want none", name, l.reads)
		}
	}
	l.recv(t, reply)
	l.recv(t, reply)
	if len(l.reads) != 1 || l.reads[0].Index != 3 || l.core.CommitIndex() != 1 {
		t.Errorf("got reads %+v and commit index %d, want one read at index 3 and commit index 1", l.reads,
			l.core.CommitIndex())
	}
}

// Each incarnation of a server uses distinct read sequence numbers, so a reply to an earlier incarnation confirms
// nothing.
func TestReadSeqIsUniqueAcrossIncarnations(t *testing.T) {
	seen := map[uint64]bool{}
	for incarnation := range uint64(3) {
		l := newTestNode(t, raft.Config{Incarnation: incarnation}, raft.Boot{})
		l.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		for token := range uint64(5) {
			l.core.ReadIndex(token)
		}
		l.handleReady()
		for _, m := range l.takeSent() {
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
	l := newTestNode(t, raft.Config{ReadsMax: 2}, raft.Boot{})
	l.core.ReadIndex(1)
	l.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	for token := uint64(2); token <= 4; token++ {
		l.core.ReadIndex(token)
	}
	l.handleReady()
	if len(l.reads) != 2 || !errors.Is(l.reads[0].Err, raft.ErrNotLeader) || l.reads[0].Token != 1 ||
		!strings.Contains(l.reads[0].Err.Error(), "no leader is known") {
		t.Fatalf("got %+v, want token 1 rejected because there is no leader", l.reads)
	}
	if r := l.reads[1]; r.Token != 4 || !errors.Is(r.Err, raft.ErrBusy) || !strings.Contains(r.Err.Error(), "limit is 2") {
		t.Errorf("got %+v, want token 4 rejected with ErrBusy and the limit", r)
	}
	// Reads forwarded by followers count toward the leader's limit.
	l = newLeader(t, raft.Config{ReadsMax: 2}, 3)
	for seq := uint64(1); seq <= 3; seq++ {
		l.recv(t, raft.Message{Kind: raft.MsgReadIndex, From: 2, Term: 1, Seq: seq})
	}
	l.core.ReadIndex(9)
	l.handleReady()
	if len(l.reads) != 1 || !errors.Is(l.reads[0].Err, raft.ErrBusy) {
		t.Errorf("got %+v, want %v", l.reads, raft.ErrBusy)
	}
	// A follower rejects a read that another follower forwards to it.
	l = newServer(t, 3)
	l.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
	if m := requireOne(t, l.recv(t, raft.Message{Kind: raft.MsgReadIndex, From: 3, Term: 1, Seq: 4}),
		raft.MsgReadIndexReply); !m.Reject || m.Seq != 4 {
		t.Errorf("got %+v, want a rejection with Seq 4", m)
	}
}

// If the round-trip time spans many heartbeat intervals, a read still completes after one round trip.
func TestReadsCompleteOnSlowNetwork(t *testing.T) {
	l := newTestNode(t, raft.Config{ElectionTicksMin: 30, HeartbeatTicks: 1, LeaseNanos: 1 << 40}, raft.Boot{})
	l.becomeLeader(t, 3)
	l.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 1})
	l.takeSent()
	l.core.ReadIndex(1)
	l.handleReady()
	var delayed [][]raft.Message
	for tick := range 100 {
		l.core.Tick()
		l.handleReady()
		delayed = append(delayed, l.takeSent())
		if len(delayed) <= 25 {
			continue
		}
		for _, m := range delayed[0] {
			if m.To == 2 && m.Kind == raft.MsgHeartbeat {
				l.recv(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, Term: 1, Seq: m.Seq})
			}
		}
		delayed = delayed[1:]
		if len(l.reads) != 1 {
			t.Fatalf("tick %d: got reads %v, want one, confirmed by the heartbeats sent 25 ticks earlier", tick, l.reads)
		}
	}
	if l.core.Role() != raft.Leader || !l.readsLocally(2) {
		t.Errorf("got %v, want a leader with a lease from the acknowledged rounds", l.core.Role())
	}
}

// TestReadsAreCorrectUnderRandomReplies drives the leader of five servers with randomly delayed, duplicated and lost
// replies. Each read completes exactly once. It succeeds only after a majority has acknowledged a message sent after
// the request, and its index is at least the commit index at the time of the request.
func TestReadsAreCorrectUnderRandomReplies(t *testing.T) {
	rng := rand.New(rand.NewPCG(23, 24))
	type request struct {
		sent   uint64 // last Seq sent before the request
		commit raft.Index
	}
	confirmed := 0
	for range 300 {
		l := newLeader(t, raft.Config{ReadsMax: 1 + rng.IntN(30)}, 5)
		waiting, completions := map[uint64]request{}, map[uint64]int{}
		var sent uint64
		var inFlight []raft.Message
		acked := map[raft.NodeID]uint64{}
		for token := range uint64(200) {
			switch rng.IntN(6) {
			case 0, 1:
				waiting[token] = request{sent: sent, commit: l.core.CommitIndex()}
				l.core.ReadIndex(token)
			case 2:
				l.core.Propose(commands(1, 1))
			case 3:
				l.core.Tick()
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
				acked[m.To] = max(acked[m.To], m.Seq)
				l.recv(t, reply)
				inFlight = append(inFlight, l.takeSent()...)
				if rng.IntN(4) > 0 {
					inFlight = slices.Delete(inFlight, i, i+1)
				}
			}
			l.handleReady()
			for _, m := range l.takeSent() {
				sent = max(sent, m.Seq)
				inFlight = append(inFlight, m)
			}
			for _, m := range inFlight {
				sent = max(sent, m.Seq)
			}
			for _, r := range l.reads {
				completions[r.Token]++
				if r.Err != nil {
					continue
				}
				after := 0
				for _, seq := range acked {
					if seq > waiting[r.Token].sent {
						after++
					}
				}
				if a := waiting[r.Token]; after < 2 || r.Index < a.commit {
					t.Fatalf("token %d, requested after Seq %d at commit index %d, got index %d with acknowledgements %v",
						r.Token, a.sent, a.commit, r.Index, acked)
				}
				confirmed++
			}
			l.reads = nil
		}
		l.core.StepDown()
		l.handleReady()
		for _, r := range l.reads {
			completions[r.Token]++
		}
		for token := range waiting {
			if completions[token] != 1 {
				t.Fatalf("read %d completed %d times, want once", token, completions[token])
			}
		}
	}
	if confirmed < 1000 {
		t.Errorf("too little coverage: only %d reads were confirmed", confirmed)
	}
}
