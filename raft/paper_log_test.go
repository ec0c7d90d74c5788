package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Raft paper §5.3: "If followers crash or run slowly, or if network packets are lost, the leader retries AppendEntries
// RPCs indefinitely."
func TestLeaderRetriesAppends(t *testing.T) {
	node := newServer(t, 3)
	node.becomeLeader(t, 3)
	retries := 0
	for i := range 50 * electionTicks {
		node.core.Tick()
		node.handleReady()
		if i%electionTicks == 0 {
			node.core.Step(raft.Message{Kind: raft.MsgHeartbeatReply, From: 2, To: 1, Term: 1})
			node.handleReady()
		}
		for _, m := range node.takeSent() {
			if m.Kind == raft.MsgAppend && m.To == 2 {
				retries++
			}
		}
	}

	if retries < 40 {
		t.Errorf("got %d retries for %d heartbeat replies, want at least 40", retries, 50)
	}
}

// §5.3: "If the follower does not find an entry in its log with the same index and term, then it refuses the
// new entries", and: "If an existing entry conflicts with a new one [...] delete the existing entry and all
// that follow it" (Figure 2).
func TestFollowerEnforcesLogMatching(t *testing.T) {
	for _, c := range []struct {
		name       string
		log        []raft.Term
		prev       raft.EntryID
		entries    []raft.Term
		want       string
		wantMatch  raft.Index
		wantReject bool
	}{
		{"append", []raft.Term{1}, raft.EntryID{Term: 1, Index: 1}, []raft.Term{1, 2}, "[1 1 2]", 3, false},
		{"empty log", nil, raft.EntryID{}, []raft.Term{1, 2}, "[1 2]", 2, false},
		{"gap", []raft.Term{1}, raft.EntryID{Term: 1, Index: 2}, []raft.Term{2}, "[1]", 2, true},
		{"previous term differs", []raft.Term{1, 1}, raft.EntryID{Term: 2, Index: 2}, []raft.Term{2}, "[1 1]", 2, true},
		{"conflict", []raft.Term{1, 1, 1}, raft.EntryID{Term: 1, Index: 1}, []raft.Term{2}, "[1 2]", 2, false},
		{"conflict in the middle", []raft.Term{1, 1, 1, 1}, raft.EntryID{}, []raft.Term{1, 1, 2}, "[1 1 2]", 3, false},
		{"duplicate", []raft.Term{1, 2, 2}, raft.EntryID{Term: 1, Index: 1}, []raft.Term{2}, "[1 2 2]", 2, false},
		// A delayed message must not truncate the entries that later messages have appended.
		{"delayed message", []raft.Term{1, 2, 2, 2}, raft.EntryID{}, []raft.Term{1, 2}, "[1 2 2 2]", 2, false},
		{"without entries", []raft.Term{1, 2, 2}, raft.EntryID{Term: 1, Index: 1}, nil, "[1 2 2]", 1, false},
	} {
		node := newServer(t, 3, c.log...)
		reply := requireOne(t, node.recv(t, raft.Message{
			Kind: raft.MsgAppend,
			From: 2,
			Term: 5,
			Span: raft.Span{Prev: c.prev, Entries: entriesOf(c.entries...)},
		}), raft.MsgAppendReply)
		if reply.Reject != c.wantReject || reply.Match != c.wantMatch {
			t.Errorf("%s: got Reject %v and Match %d, want Reject %v and Match %d", c.name, reply.Reject, reply.Match,
				c.wantReject, c.wantMatch)
		}
		if got := node.terms(); got != c.want {
			t.Errorf("%s: got log %s, want %s", c.name, got, c.want)
		}
		if got, want := node.core.LastIndex(), raft.Index(len(node.log)); got != want {
			t.Errorf("%s: the last index is %d in memory, but %d on disk", c.name, got, want)
		}
	}
}

// Figure 2: "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)". The
// follower's entries after the last new one may come from another leader.
func TestFollowerCommitsOnlyUpToLastNewEntry(t *testing.T) {
	for _, c := range []struct {
		entries []raft.Term
		commit  raft.Index
		want    raft.Index
	}{
		{[]raft.Term{1}, 1, 1}, {[]raft.Term{1}, 9, 1}, {[]raft.Term{1, 1}, 1, 1}, {[]raft.Term{1, 1}, 3, 2}, {nil, 3, 0},
	} {
		node := newServer(t, 3, 1, 1, 1)
		span := raft.Span{Entries: entriesOf(c.entries...)}
		node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 2, Span: span, Commit: c.commit})
		if got := node.core.CommitIndex(); got != c.want {
			t.Errorf("%d new entries, leaderCommit %d: got commit index %d, want %d", len(c.entries), c.commit, got, c.want)
		}
	}
}

// §5.2: a heartbeat has no consistency check, so its commit index must not exceed the follower's match index.
func TestHeartbeatCommitIndexIsCappedByMatch(t *testing.T) {
	node := newServer(t, 3, 1, 1)
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 2, Match: 3})
	node.takeSent()
	for range electionTicks / 3 {
		node.core.Tick()
	}
	node.handleReady()
	for _, m := range node.takeSent() {
		if want := map[raft.NodeID]raft.Index{2: 3, 3: 0}[m.To]; m.Kind == raft.MsgHeartbeat && m.Commit != want {
			t.Errorf("heartbeat to server %d: got commit index %d, want %d", m.To, m.Commit, want)
		}
	}
}

// §5.3: "A log entry is committed once the leader that created the entry has replicated it on a majority of
// the servers."
func TestLeaderCommitsOnAMajority(t *testing.T) {
	for voters := 1; voters <= 5; voters++ {
		node := newServer(t, voters)
		node.becomeLeader(t, voters)
		for followerAcks := range voters {
			want := raft.Index(0)
			if 2*(followerAcks+1) > voters {
				want = 1
			}
			if got := node.core.CommitIndex(); got != want {
				t.Errorf("durable on %d of %d servers: got commit index %d, want %d", followerAcks+1, voters, got, want)
			}
			if followerAcks+1 < voters {
				node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: raft.NodeID(followerAcks + 2), Term: 1, Match: 1})
			}
		}
	}
}

// §5.3: acknowledgements may be delayed, duplicated or reordered. matchIndex never decreases (Figure 2: "increases
// monotonically"), and an acknowledgement from an older term is ignored.
func TestLeaderIgnoresStaleAcknowledgements(t *testing.T) {
	node := newServer(t, 3, 1, 1)
	node.becomeLeader(t, 3)
	match := func() raft.Index { return node.core.Status().Peers[0].Match }
	ack := func(term raft.Term, index raft.Index, reject bool) {
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: term, Match: index, Reject: reject})
	}
	ack(1, 2, false)
	if got := match(); got != 0 {
		t.Errorf("in term 2, an acknowledgement from term 1 set the match index to %d, want 0", got)
	}

	ack(2, 3, false)
	ack(2, 1, false)
	ack(2, 2, true)
	ack(2, 1, true)
	if got, want := match(), raft.Index(3); got != want {
		t.Errorf("after late replies: got match index %d, want %d", got, want)
	}

	ack(2, 99, false)
	if got, want := match(), raft.Index(3); got != want {
		t.Errorf("after an acknowledgement beyond the log: got match index %d, want %d", got, want)
	}
}

// Raft thesis §10.2.1 (pipelining): sending advances nextIndex, but only an acknowledgement advances matchIndex.
func TestSendingDoesNotAdvanceMatchIndex(t *testing.T) {
	node := newServer(t, 3)
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 1})
	node.core.Propose(commands(3, 1))
	node.handleReady()
	if p := node.core.Status().Peers[0]; p.Match != 1 || p.Next != 5 {
		t.Errorf("got match index %d and next index %d, want match index 1 and next index 5", p.Match, p.Next)
	}
	if got, want := node.core.CommitIndex(), raft.Index(1); got != want {
		t.Errorf("got commit index %d, want %d: no follower acknowledged a later entry", got, want)
	}
}

// §5.4.1: "Raft determines which of two logs is more up-to-date by comparing the index and term of the last entries in
// the logs." A voter denies its vote if its own log is more up-to-date.
func TestVoteRequiresUpToDateLog(t *testing.T) {
	for _, c := range []struct {
		voterLog []raft.Term
		last     raft.EntryID
		want     bool
	}{
		{nil, raft.EntryID{}, true},
		{[]raft.Term{1}, raft.EntryID{Term: 1, Index: 1}, true},
		{[]raft.Term{1}, raft.EntryID{Term: 1, Index: 2}, true},
		{[]raft.Term{1, 1}, raft.EntryID{Term: 1, Index: 1}, false},
		{[]raft.Term{1, 1, 1}, raft.EntryID{Term: 2, Index: 1}, true},
		{[]raft.Term{1, 2}, raft.EntryID{Term: 1, Index: 9}, false},
		{[]raft.Term{2}, raft.EntryID{Term: 1, Index: 1}, false},
		{[]raft.Term{2}, raft.EntryID{}, false},
	} {
		for _, kind := range []raft.MessageKind{raft.MsgPreVote, raft.MsgVote} {
			node := newServer(t, 3, c.voterLog...)
			sent := node.recv(t, raft.Message{Kind: kind, From: 2, Term: 7, Last: c.last})
			if len(sent) != 1 || sent[0].Reject == c.want {
				t.Errorf("%v with last entry %v, voter's log %v: got %+v, want granted = %v", kind, c.last, c.voterLog, sent,
					c.want)
			}
		}
	}
}

// §5.4.2: "Raft never commits log entries from previous terms by counting replicas. Only log entries from the
// leader's current term are committed by counting replicas."
func TestLeaderCommitsOnlyCurrentTerm(t *testing.T) {
	node := newServer(t, 5, 1, 2)
	node.becomeLeader(t, 5)
	for id := raft.NodeID(2); id <= 5; id++ {
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: id, Term: 3, Match: 2})
	}
	if got := node.core.CommitIndex(); got != 0 {
		t.Errorf("got commit index %d, want 0: entry 2 is on all servers, but belongs to an older term", got)
	}
	for id := raft.NodeID(2); id <= 3; id++ {
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: id, Term: 3, Match: 3})
	}
	if got, want := node.core.CommitIndex(), raft.Index(3); got != want {
		t.Errorf("got commit index %d, want %d, which includes the older entries", got, want)
	}
}

// §8: "each leader commit[s] a blank no-op entry into the log at the start of its term."
func TestNewLeaderAppendsNoop(t *testing.T) {
	node := newServer(t, 3, 1)
	node.becomeLeader(t, 3)
	if last := node.log[len(node.log)-1]; len(node.log) != 2 || last.Kind != raft.EntryNoop || last.Term != 2 {
		t.Errorf("the new leader of term 2 has log %+v, want a no-op appended", node.log)
	}
	if node.core.TermCommitted() {
		t.Error("the no-op is committed before any follower has it")
	}
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 2, Match: 2})
	if !node.core.TermCommitted() {
		t.Error("the no-op is durable on two of three servers, but not committed")
	}
}

// Raft thesis §4.2.3: "if a server receives a RequestVote request within the minimum election timeout of hearing from a
// current leader, it does not update its term or grant its vote." This also applies to the leader itself.
func TestServerWithActiveLeaderGrantsNoVote(t *testing.T) {
	for _, isLeader := range []bool{false, true} {
		node := newServer(t, 3)
		if isLeader {
			node.becomeLeader(t, 3)
		} else {
			node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		}

		request := raft.Message{From: 3, Term: 2, Last: raft.EntryID{Term: 1, Index: 9}}
		request.Kind = raft.MsgVote
		if sent := node.recv(t, request); len(sent) != 0 || node.core.Term() != 1 {
			t.Errorf("isLeader %v, RequestVote: got %+v and term %d, want no reply and term 1", isLeader, sent, node.core.Term())
		}

		request.Kind = raft.MsgPreVote
		if sent := node.recv(t, request); len(sent) != 1 || !sent[0].Reject || node.core.Term() != 1 {
			t.Errorf("isLeader %v, PreVote: got %+v and term %d, want a rejection and term 1", isLeader, sent, node.core.Term())
		}
		if isLeader {
			continue
		}

		for range electionTicks {
			node.core.Tick()
		}
		node.takeSent()
		request.Kind = raft.MsgVote
		if sent := node.recv(t, request); len(sent) != 1 || sent[0].Reject {
			t.Errorf("RequestVote %d ticks after the last heartbeat: got %+v, want a vote", electionTicks, sent)
		}
	}
}

// Raft thesis §6.2: "a leader [...] steps down if an election timeout elapses without a successful round of
// heartbeats to a majority of its cluster."
func TestLeaderWithoutAMajorityStepsDown(t *testing.T) {
	for replyingFollowers := range 4 {
		node := newServer(t, 5)
		node.becomeLeader(t, 5)
		for range 5 * electionTicks {
			node.core.Tick()
			node.handleReady()
			for i := range replyingFollowers {
				m := raft.Message{Kind: raft.MsgHeartbeatReply, From: raft.NodeID(2 + i), To: 1, Term: node.core.Term()}
				if err := node.core.Step(m); err != nil {
					t.Fatal(err)
				}
			}
		}
		if got, want := node.core.Role() == raft.Leader, replyingFollowers >= 2; got != want {
			t.Errorf("%d of 4 followers reply: got leader = %v, want %v", replyingFollowers, got, want)
		}
	}
}

// Raft thesis §9.6: "the Pre-Vote phase [...] a candidate only increments its term if it first learns from a
// majority of the cluster that they would be willing to grant the candidate their votes."
func TestPreVoteDoesNotIncreaseTerm(t *testing.T) {
	node := newServer(t, 3, 1)
	for range 100 * electionTicks {
		node.core.Tick()
		node.handleReady()
	}
	if got := node.core.Term(); got != 1 {
		t.Errorf("an isolated server is in term %d, want 1", got)
	}

	follower := newServer(t, 3, 1)
	reply := requireOne(t, follower.recv(t, raft.Message{
		Kind: raft.MsgPreVote,
		From: 2,
		Term: 9,
		Last: raft.EntryID{Term: 1, Index: 1},
	}), raft.MsgPreVoteReply)
	if s := follower.core.Status(); reply.Reject || reply.Term != 9 || s.Term != 1 || s.Vote != raft.None {
		t.Errorf("got reply %+v, term %d and vote %d; want a pre-vote granted for term 9, term 1 and no vote",
			reply, s.Term, s.Vote)
	}
}

// Figure 2: "Persistent state on all servers: (Updated on stable storage before responding to RPCs)".
func TestRepliesWaitForDurableState(t *testing.T) {
	for _, c := range []struct {
		name string
		m    raft.Message
		want raft.MessageKind
	}{
		{"vote", raft.Message{Kind: raft.MsgVote, Term: 2, Last: raft.EntryID{Term: 1, Index: 1}}, raft.MsgVoteReply},
		{"rejected vote in a new term", raft.Message{Kind: raft.MsgVote, Term: 2}, raft.MsgVoteReply},
		{"append", raft.Message{
			Kind: raft.MsgAppend,
			Term: 2,
			Span: raft.Span{
				Prev:    raft.EntryID{Term: 1, Index: 1},
				Entries: entriesOf(2),
			},
		}, raft.MsgAppendReply},
	} {
		node := newServer(t, 3, 1)
		c.m.From = 2
		c.m.To = 1
		if err := node.core.Step(c.m); err != nil {
			t.Fatal(err)
		}

		var r raft.Ready
		if !node.core.Ready(&r) || len(r.SendNow) != 0 || r.Write == 0 || r.HardState == nil {
			t.Fatalf("%s: got %+v, want a write and nothing to be sent now", c.name, r)
		}
		if len(r.SendAfterSync) != 1 || r.SendAfterSync[0].Kind != c.want || r.HardState.Term != 2 {
			t.Errorf("%s: got %+v, want %v after term 2 is durable", c.name, r, c.want)
		}

		// A reply that needs no write of its own still waits for the earlier writes.
		if c.want == raft.MsgAppendReply {
			emptyAppend := raft.Message{
				Kind: raft.MsgAppend,
				From: 2,
				To:   1,
				Term: 2,
				Span: raft.Span{
					Prev: raft.EntryID{Term: 2, Index: 2},
				},
			}
			if err := node.core.Step(emptyAppend); err != nil {
				t.Fatal(err)
			}
			if !node.core.Ready(&r) || len(r.SendNow) != 0 || len(r.SendAfterSync) != 1 || r.Write != 0 {
				t.Errorf("empty AppendEntries: got %+v, want a reply in SendAfterSync", r)
			}
		}
	}
}

// Raft thesis §10.2.1: "The leader can write to its disk in parallel with replicating to the followers". It counts
// itself toward the majority only when its write is durable, so "the leader may even commit an entry before it has been
// written to its own disk".
func TestLeaderWritesInParallel(t *testing.T) {
	node := newServer(t, 3)
	node.becomeLeader(t, 3)
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: 1})
	node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 1, Match: 1})
	node.core.Propose(commands(1, 1))
	var r raft.Ready
	if !node.core.Ready(&r) || len(r.SendNow) != 2 || len(r.Append) != 1 || len(r.SendAfterSync) != 0 {
		t.Fatalf("got %+v, want two AppendEntries sent concurrently with the write", r)
	}

	ack := raft.Message{Kind: raft.MsgAppendReply, From: 2, To: 1, Term: 1, Match: 2}
	if err := node.core.Step(ack); err != nil {
		t.Fatal(err)
	}
	if got := node.core.CommitIndex(); got != 1 {
		t.Errorf("got commit index %d, want 1: the entry is durable on one follower, and the leader's write is pending", got)
	}

	ack.From = 3
	if err := node.core.Step(ack); err != nil {
		t.Fatal(err)
	}
	if got := node.core.CommitIndex(); got != 2 {
		t.Errorf("got commit index %d, want 2: the entry is durable on both followers, which form a majority", got)
	}

	write := r.Write
	node.core.Ready(&r)
	if len(r.Apply) != 0 {
		t.Errorf("got apply work %+v, want none before the leader's own write is durable", r.Apply)
	}

	node.core.Synced(write)
	if !node.core.Ready(&r) || len(r.Apply) != 1 || r.Apply[0].Upto != 2 {
		t.Errorf("got %+v, want entry 2 to be applied", r.Apply)
	}
}

// Figure 3, Leader Append-Only: "a leader never overwrites or deletes entries in its log; it only appends new
// entries."
func TestLeaderRejectsAppendEntriesInOwnTerm(t *testing.T) {
	node := newServer(t, 3, 1)
	node.becomeLeader(t, 3)
	err := node.core.Step(raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		To:   1,
		Term: 2,
		Span: raft.Span{Entries: entriesOf(2)},
	})
	if err == nil || node.core.Role() != raft.Leader || node.core.LastIndex() != 2 {
		t.Errorf("got error %v, role %v and last index %d; want an error and an unchanged leader",
			err, node.core.Role(), node.core.LastIndex())
	}
}
