package raft_test

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules that the Raft paper and thesis state for a single server, in the order of those texts.
// Each test drives one Raft core directly. The scripts in testdata and random_test.go check the rules for clusters.

const electionTicks = 10

// newServer returns server 1 of a cluster with the given number of voters. Its log has one entry per element of terms,
// and its current term is the term of the last entry.
func newServer(t *testing.T, voters int, terms ...raft.Term) *testNode {
	t.Helper()
	cfg := raft.Config{ElectionTicksMin: electionTicks}
	for id := range voters {
		cfg.Voters = append(cfg.Voters, raft.NodeID(id+1))
	}
	var boot raft.Boot
	for _, term := range terms {
		boot.Tail.Entries = append(boot.Tail.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand})
		boot.Log.HardState.Term = term
	}
	boot.Log.Last = boot.Tail.Last()
	node := newTestNode(t, cfg, boot)
	node.log = append(node.log, boot.Tail.Entries...)
	return node
}

// recv delivers a message to the server, processes the resulting work, and returns the messages that it sends.
func (node *testNode) recv(t *testing.T, m raft.Message) []raft.Message {
	t.Helper()
	m.To = node.core.Status().ID
	if err := node.core.Step(m); err != nil {
		t.Fatalf("Step(%+v): %v", m, err)
	}
	node.handleReady()
	return node.takeSent()
}

// campaign makes the server a candidate: it ticks until the election timeout, and grants the pre-vote.
func (node *testNode) campaign(t *testing.T, voters int) {
	t.Helper()
	term := node.core.Term()
	for range 10 * electionTicks {
		if node.core.Role() != raft.Follower {
			break
		}
		node.core.Tick()
	}
	node.handleReady()
	for id := 2; id <= voters && node.core.Role() == raft.PreCandidate; id++ {
		node.recv(t, raft.Message{Kind: raft.MsgPreVoteReply, From: raft.NodeID(id), Term: term + 1})
	}
	if node.core.Role() == raft.PreCandidate || node.core.Term() != term+1 {
		t.Fatalf("got %v in term %d, want a candidate in term %d", node.core.Role(), node.core.Term(), term+1)
	}
}

// becomeLeader makes the server the leader of the next term.
func (node *testNode) becomeLeader(t *testing.T, voters int) {
	t.Helper()
	node.campaign(t, voters)
	for id := 2; id <= voters && node.core.Role() == raft.Candidate; id++ {
		node.recv(t, raft.Message{Kind: raft.MsgVoteReply, From: raft.NodeID(id), Term: node.core.Term()})
	}
	if node.core.Role() != raft.Leader {
		t.Fatalf("got %v, want a leader", node.core.Role())
	}
	node.takeSent()
}

// terms formats the terms of the log entries, such as "[1 1 2]".
func (node *testNode) terms() string {
	var terms []raft.Term
	for _, e := range node.log {
		terms = append(terms, e.Term)
	}
	return fmt.Sprint(terms)
}

// requireOne checks that sent is a single message of the given kind, and returns that message.
func requireOne(t *testing.T, sent []raft.Message, kind raft.MessageKind) raft.Message {
	t.Helper()
	if len(sent) != 1 || sent[0].Kind != kind {
		t.Fatalf("got %+v, want one %v", sent, kind)
	}
	return sent[0]
}

// entriesOf returns one command entry for each of the given terms.
func entriesOf(terms ...raft.Term) []raft.Entry {
	var entries []raft.Entry
	for _, term := range terms {
		entries = append(entries, raft.Entry{Term: term, Kind: raft.EntryCommand})
	}
	return entries
}

// §5.1: "If a candidate or leader discovers that its term is out of date, it immediately reverts to follower state."
func TestNewerTermRevertsServerToFollower(t *testing.T) {
	for _, role := range []raft.Role{raft.Follower, raft.Candidate, raft.Leader} {
		for _, kind := range []raft.MessageKind{
			raft.MsgAppend, raft.MsgAppendReply, raft.MsgHeartbeat, raft.MsgHeartbeatReply, raft.MsgVoteReply,
		} {
			node := newServer(t, 3, 1)
			switch role {
			case raft.Candidate:
				node.campaign(t, 3)
			case raft.Leader:
				node.becomeLeader(t, 3)
			}
			node.recv(t, raft.Message{Kind: kind, From: 2, Term: 7, Reject: true})
			if s := node.core.Status(); s.Role != raft.Follower || s.Term != 7 || s.Vote != raft.None {
				t.Errorf("%v after %v from term 7: got role %v, term %d and vote %d; want a follower in term 7 that has not voted",
					role, kind, s.Role, s.Term, s.Vote)
			}
		}
	}
}

// §5.1: "If a server receives a request with a stale term number, it rejects the request."
func TestStaleTermRequestsAreRejected(t *testing.T) {
	for _, kind := range []raft.MessageKind{raft.MsgPreVote, raft.MsgVote, raft.MsgAppend, raft.MsgHeartbeat} {
		node := newServer(t, 3, 1, 5)
		sent := node.recv(t, raft.Message{
			Kind:   kind,
			From:   2,
			Term:   4,
			Last:   raft.EntryID{Term: 4, Index: 9},
			Commit: 2,
			Span:   raft.Span{Prev: raft.EntryID{Term: 1, Index: 1}, Entries: entriesOf(4)},
		})
		if len(sent) != 1 || !sent[0].Reject || sent[0].Term != 5 {
			t.Errorf("%v from term 4 to a server in term 5: got %+v, want a rejection with term 5", kind, sent)
		}
		s := node.core.Status()
		if s.Term != 5 || s.Leader != raft.None || s.CommitIndex != 0 || s.Vote != raft.None || node.terms() != "[1 5]" {
			t.Errorf("%v from term 4 changed the server to status %+v and log %s", kind, s, node.terms())
		}
	}
}

// §5.2: "When servers start up, they begin as followers". This includes a server that was the leader before it crashed.
func TestServersStartAsFollowers(t *testing.T) {
	boot := raft.Boot{Log: raft.LogState{HardState: raft.HardState{Term: 3, Vote: 1}}}
	node := newTestNode(t, raft.Config{}, boot)
	if s := node.core.Status(); s.Role != raft.Follower || s.Leader != raft.None || s.Vote != 1 {
		t.Errorf("got %+v, want a follower that has no leader and remembers its vote", s)
	}
}

// §5.2: "A server remains in follower state as long as it receives valid RPCs from a leader or candidate."
func TestLeaderMessagesPreventElection(t *testing.T) {
	for _, m := range []raft.Message{
		{Kind: raft.MsgHeartbeat, From: 2, Term: 1},
		{Kind: raft.MsgAppend, From: 2, Term: 1},
		// A rejected AppendEntries also shows that the leader is alive.
		{Kind: raft.MsgAppend, From: 2, Term: 1, Span: raft.Span{Prev: raft.EntryID{Term: 1, Index: 9}}},
	} {
		node := newServer(t, 3)
		for range 20 {
			for range electionTicks - 1 {
				node.core.Tick()
			}
			if got := node.core.Role(); got != raft.Follower {
				t.Fatalf("with %v every %d ticks: got role %v, want a follower", m.Kind, electionTicks-1, got)
			}
			node.recv(t, m)
		}
	}
}

// §5.2: "To begin an election, a follower increments its current term [...] votes for itself and issues RequestVote
// RPCs in parallel to each of the other servers." With pre-vote (Raft thesis §9.6), the election takes two rounds.
func TestElectionTimeoutStartsElection(t *testing.T) {
	node := newServer(t, 3, 1, 4)
	for range 2 * electionTicks {
		node.core.Tick()
	}

	node.handleReady()
	for i, m := range node.takeSent() {
		if want := (raft.EntryID{Term: 4, Index: 2}); m.Kind != raft.MsgPreVote || m.Term != 5 || m.Last != want {
			t.Errorf("message %d: got %+v, want a pre-vote for term 5 with last entry %v", i, m, want)
		}
	}
	if s := node.core.Status(); s.Term != 4 || s.Vote != raft.None {
		t.Errorf("the pre-vote changed the term to %d and the vote to %d", s.Term, s.Vote)
	}

	sent := node.recv(t, raft.Message{Kind: raft.MsgPreVoteReply, From: 2, Term: 5})
	if s := node.core.Status(); s.Term != 5 || s.Vote != 1 || s.Role != raft.Candidate {
		t.Errorf("got %+v, want a candidate in term 5 that voted for itself", s)
	}
	if len(sent) != 2 || sent[0].Kind != raft.MsgVote || sent[0].To != 2 || sent[1].To != 3 {
		t.Errorf("got %+v, want RequestVote to servers 2 and 3", sent)
	}
}

// §5.2: "A candidate wins an election if it receives votes from a majority of the servers in the full cluster for the
// same term."
func TestMajorityOfVotesWins(t *testing.T) {
	for _, c := range []struct {
		voters, grants, rejections int
		want                       raft.Role
	}{
		{1, 0, 0, raft.Leader},
		{2, 0, 0, raft.Candidate}, {2, 1, 0, raft.Leader}, {2, 0, 1, raft.Follower},
		{3, 0, 0, raft.Candidate}, {3, 1, 0, raft.Leader}, {3, 0, 1, raft.Candidate}, {3, 0, 2, raft.Follower},
		{4, 1, 0, raft.Candidate}, {4, 2, 0, raft.Leader}, {4, 1, 2, raft.Follower},
		{5, 1, 2, raft.Candidate}, {5, 2, 2, raft.Leader}, {5, 1, 3, raft.Follower},
	} {
		node := newServer(t, c.voters)
		node.campaign(t, c.voters)
		for i := range c.grants + c.rejections {
			reply := raft.Message{Kind: raft.MsgVoteReply, From: raft.NodeID(i + 2), Term: 1, Reject: i >= c.grants}
			if node.core.Role() == raft.Candidate {
				node.recv(t, reply)
				node.recv(t, reply) // a duplicate counts once
			}
		}
		if got := node.core.Role(); got != c.want {
			t.Errorf("%d of %d peers grant their vote and %d reject it: got role %v, want %v", c.grants, c.voters-1,
				c.rejections, got, c.want)
		}
	}
}

// §5.2: "Each server will vote for at most one candidate in a given term, on a first-come-first-served basis."
func TestOneVotePerTerm(t *testing.T) {
	node := newServer(t, 3)
	requestVote := func(from raft.NodeID, term raft.Term) bool {
		m := raft.Message{Kind: raft.MsgVote, From: from, Term: term}
		return !requireOne(t, node.recv(t, m), raft.MsgVoteReply).Reject
	}
	if !requestVote(2, 1) {
		t.Error("the first request in term 1 was rejected")
	}
	if requestVote(3, 1) {
		t.Error("granted two votes in term 1")
	}
	if !requestVote(2, 1) {
		t.Error("a repeated request from the same candidate was rejected")
	}
	if !requestVote(3, 2) {
		t.Error("the vote in term 1 prevented a vote in term 2")
	}
}

// §5.2 and Figure 2 (votedFor): a server that steps down within a term keeps its vote for that term.
func TestStepDownKeepsTheVote(t *testing.T) {
	for _, role := range []raft.Role{raft.Candidate, raft.Leader} {
		node := newServer(t, 3)
		if role == raft.Candidate {
			node.campaign(t, 3)
			node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 1})
		} else {
			node.becomeLeader(t, 3)
			for range 2 * electionTicks { // no follower replies
				node.core.Tick()
			}
			node.handleReady()
		}

		for range electionTicks {
			node.core.Tick() // let the server forget the current leader
		}
		node.takeSent()
		if s := node.core.Status(); s.Role == role || s.Term != 1 || s.Vote != 1 {
			t.Fatalf("%v stepped down: got %+v, want a vote for itself in term 1", role, s)
		}

		node.core.Step(raft.Message{Kind: raft.MsgVote, From: 3, To: 1, Term: 1, Last: raft.EntryID{Term: 1, Index: 9}})
		node.handleReady()
		for _, m := range node.takeSent() {
			if m.Kind == raft.MsgVoteReply && !m.Reject {
				t.Errorf("a %v of term 1 stepped down and voted for another server in the same term", role)
			}
		}
	}
}

// §5.2: "If the leader's term [...] is at least as large as the candidate's current term, then the candidate
// recognizes the leader as legitimate and returns to follower state. If the term in the RPC is smaller [...]
// continues in candidate state."
func TestCandidateRecognizesLegitimateLeader(t *testing.T) {
	for term, want := range map[raft.Term]raft.Role{1: raft.Candidate, 2: raft.Follower, 3: raft.Follower} {
		for _, kind := range []raft.MessageKind{raft.MsgAppend, raft.MsgHeartbeat} {
			node := newServer(t, 3, 1)
			node.campaign(t, 3)
			node.recv(t, raft.Message{Kind: kind, From: 2, Term: term})
			if got := node.core.Role(); got != want {
				t.Errorf("candidate in term 2, after %v of term %d: got role %v, want %v", kind, term, got, want)
			}
		}
	}
}

// §5.2: "Raft uses randomized election timeouts to ensure that split votes are rare [...] chosen randomly from a fixed
// interval." The server draws a new timeout each time.
func TestElectionTimeoutsAreRandom(t *testing.T) {
	node := newServer(t, 3)
	countByTimeout := map[int]int{}
	for range 1000 {
		node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: node.core.Term() + 1})
		ticks := 0
		for node.core.Role() == raft.Follower {
			node.core.Tick()
			ticks++
		}
		countByTimeout[ticks]++
		if ticks < electionTicks || ticks > 2*electionTicks {
			t.Fatalf("got an election timeout of %d ticks, want %d to %d", ticks, electionTicks, 2*electionTicks)
		}
	}

	for ticks := electionTicks; ticks <= 2*electionTicks; ticks++ {
		if countByTimeout[ticks] < 1000/(electionTicks+1)/3 {
			t.Errorf("only %d of 1000 election timeouts were %d ticks long, want a uniform distribution", countByTimeout[ticks],
				ticks)
		}
	}
}

// Figure 2: only a message from the leader or a granted vote resets the election timer. Otherwise a candidate that
// cannot win could delay the servers that can.
func TestOnlyLeaderOrGrantedVoteResetsElectionTimer(t *testing.T) {
	const ticksBeforeEvent = electionTicks - 1 // no timeout is shorter than electionTicks
	for _, c := range []struct {
		name      string
		event     raft.Message
		wantReset bool
	}{
		{"heartbeat", raft.Message{Kind: raft.MsgHeartbeat, From: 2, Term: 4}, true},
		{"granted vote", raft.Message{Kind: raft.MsgVote, From: 2, Term: 5, Last: raft.EntryID{Term: 4, Index: 2}}, true},
		{"rejected vote", raft.Message{Kind: raft.MsgVote, From: 2, Term: 5, Last: raft.EntryID{Term: 1, Index: 1}}, false},
		{"reply from a newer term", raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 5, Reject: true}, false},
		{"pre-vote", raft.Message{Kind: raft.MsgPreVote, From: 2, Term: 5, Last: raft.EntryID{Term: 4, Index: 2}}, false},
	} {
		resets := 0
		const rounds = 200
		for seed := range uint64(rounds) {
			boot := raft.Boot{Tail: raft.Span{Entries: []raft.Entry{{Term: 1}, {Term: 4}}}}
			boot.Log.HardState.Term, boot.Log.Last = 4, boot.Tail.Last()
			node := newTestNode(t, raft.Config{ElectionTicksMin: electionTicks, Seed: seed}, boot)
			node.log = append(node.log, boot.Tail.Entries...)
			for range ticksBeforeEvent {
				node.core.Tick()
			}
			node.recv(t, c.event)
			ticks := 0
			for node.core.Role() == raft.Follower {
				node.core.Tick()
				ticks++
			}
			if ticks >= electionTicks { // the event restarted the timer
				resets++
			}
		}

		// Timeouts range from electionTicks to 2*electionTicks. In a few runs, the timer therefore expires electionTicks or
		// more after the event even without a reset.
		if (c.wantReset && resets != rounds) || (!c.wantReset && resets > rounds/4) {
			t.Errorf("%s: the timer was reset in %d of %d runs", c.name, resets, rounds)
		}
	}
}

// Split votes are rare only if servers have different election timeouts (§9.3). The timeouts must therefore differ even
// if the servers share a random seed.
func TestServersDrawDifferentTimeouts(t *testing.T) {
	timeoutsOf := func(id raft.NodeID) (ticks [20]int) {
		node := newTestNode(t, raft.Config{ID: id, ElectionTicksMin: 100, Seed: 1}, raft.Boot{})
		for i := range ticks {
			m := raft.Message{Kind: raft.MsgHeartbeat, From: id%3 + 1, To: id, Term: node.core.Term() + 1}
			if err := node.core.Step(m); err != nil {
				t.Fatal(err)
			}
			for ; node.core.Role() == raft.Follower; ticks[i]++ {
				node.core.Tick()
			}
		}
		return ticks
	}
	if timeoutsOf(1) == timeoutsOf(2) || timeoutsOf(2) == timeoutsOf(3) {
		t.Error("two servers draw the same election timeouts, so they would always campaign at the same time")
	}
	if secondDraw := timeoutsOf(1); secondDraw != timeoutsOf(1) {
		t.Error("the same server draws different timeouts from the same seed")
	}
}
