package raft_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// newFollowerOfServer2 returns server 1 of three, which follows server 2 in term 5. Its log entries have the terms 1,
// 1, 5 and 5, and the first three are committed.
func newFollowerOfServer2(t *testing.T) *testNode {
	t.Helper()
	node := newServer(t, 3, 1, 1, 5, 5)
	node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5, Commit: 3, Span: raft.Span{Prev: node.entryID(4)}})
	return node
}

// A message that no correct server would send changes nothing except Status.Dropped.
func TestImpossibleMessagesAreDroppedAndCounted(t *testing.T) {
	span := func(prev raft.EntryID, entries ...raft.Entry) raft.Span {
		return raft.Span{Prev: prev, Entries: entries}
	}
	entryID := func(term raft.Term, index raft.Index) raft.EntryID { return raft.EntryID{Term: term, Index: index} }
	config := func(data []byte) raft.Entry { return raft.Entry{Term: 5, Kind: raft.EntryConfig, Data: data} }
	validSnapshot := snapshotUpto(5, 9)
	invalidChunk := func(change func(s *raft.Snapshot)) *raft.Chunk {
		s := snapshotUpto(5, 9)
		change(&s)
		return chunkOf(s, 0, "x", false)
	}

	for _, c := range []struct {
		name, want string
		m          raft.Message
	}{
		{"wrong recipient", "for 2 delivered to 1", raft.Message{Kind: raft.MsgHeartbeat, From: 3, To: 2, Term: 5}},
		{"kind 0", "kind MessageKind(0)", raft.Message{From: 2, Term: 5}},
		{"kind 15", "kind MessageKind(15)", raft.Message{Kind: 15, From: 2, Term: 5}},
		{"kind 255", "kind MessageKind(255)", raft.Message{Kind: 255, From: 2, Term: 5}},
		{"term 0", "term 0; want 1 to", raft.Message{Kind: raft.MsgVote, From: 3}},
		{"maximum term", "term 18446744073709551615", raft.Message{Kind: raft.MsgVote, From: 3, Term: math.MaxUint64}},
		{"term out of range", fmt.Sprint(uint64(1)<<62 + 1), raft.Message{Kind: raft.MsgAppendReply, From: 3,
			Term: 1<<62 + 1}},
		{"from itself", "from 1, which is not a peer in 1 2 3", raft.Message{Kind: raft.MsgVote, From: 1, Term: 6}},
		{"from ID 0", "from 0, which is not a peer", raft.Message{Kind: raft.MsgHeartbeat, Term: 5}},
		{"reply from a non-member", "from 9, which is no", raft.Message{Kind: raft.MsgVoteReply, From: 9, Term: 5}},
		{"newer term in a non-member's reply", "from 9", raft.Message{Kind: raft.MsgAppendReply, From: 9, Term: 99,
			Reject: true}},
		{"read from a non-member", "from 9", raft.Message{Kind: raft.MsgReadIndex, From: 9, Term: 5}},
		{"read reply from a non-member", "from 9", raft.Message{Kind: raft.MsgReadIndexReply, From: 9, Term: 5}},
		{"append from a second leader", "from 3 in term 5, whose leader is 2",
			raft.Message{Kind: raft.MsgAppend, From: 3, Term: 5,
				Span: span(entryID(5, 4))}},
		{"heartbeat from a second leader", "whose leader is 2", raft.Message{Kind: raft.MsgHeartbeat, From: 3, Term: 5}},
		{"snapshot from a second leader", "whose leader is 2", raft.Message{Kind: raft.MsgSnapshot, From: 3, Term: 5,
			Chunk: chunkOf(validSnapshot, 0, "x", true)}},
		{"TimeoutNow from a second leader", "whose leader is 2", raft.Message{Kind: raft.MsgTimeoutNow, From: 3, Term: 5}},
		{"index out of range", fmt.Sprint(uint64(1)<<62 + 1), raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(entryID(5, 1<<62+1))}},
		{"maximum index", "AppendEntries after", raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(entryID(5, math.MaxUint64), entriesOf(5)...)}},
		{"decreasing terms", "term 1 after term 5",
			raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5, Span: span(entryID(5, 4),
				entriesOf(5, 1)...)}},
		{"entry term below Prev.Term", "term 4 after term 5", raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(entryID(5, 4), entriesOf(4)...)}},
		{"entry with term 0", "term 0 after term 0", raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(raft.EntryID{}, entriesOf(0)...)}},
		{"entry term above message term", "of term 5 with an entry of term 6", raft.Message{Kind: raft.MsgAppend, From: 2,
			Term: 5, Span: span(entryID(5, 4), entriesOf(6)...)}},
		{"Prev.Term above message term", "of term 5 with an entry of term 6", raft.Message{Kind: raft.MsgAppend,
			From: 2, Term: 5, Span: span(entryID(6, 4))}},
		{"conflict with committed entry", "with 4.3 where 5.3 is committed", raft.Message{Kind: raft.MsgAppend, From: 2,
			Term: 5, Span: span(entryID(1, 2), entriesOf(4, 5)...)}},
		{"conflict with committed entry, in a newer term", "with 4.3 where 5.3 is committed",
			raft.Message{Kind: raft.MsgAppend, From: 3,
				Term: 7, Span: span(entryID(1, 2), entriesOf(4, 5)...)}},
		{"configuration entry without data", "with entry 5: malformed configuration",
			raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
				Span: span(entryID(5, 4), config(nil))}},
		{"malformed configuration", "with entry 6: malformed", raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(entryID(5, 4), entriesOf(5)[0], config([]byte{1, 9, 9, 9}))}},
		{"an empty configuration", "without members", raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(entryID(5, 4), config(raft.Configuration{}.AppendTo(nil)))}},
		{"a configuration without a voter", "none of the 1 is a voter", raft.Message{Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: span(entryID(5, 4),
				config(raft.Configuration{LastID: 1, Members: []raft.Member{{ID: 1, Learner: true}}}.AppendTo(nil)))}},
		{"a snapshot without a chunk", "InstallSnapshot without a chunk", raft.Message{Kind: raft.MsgSnapshot, From: 2,
			Term: 5}},
		{"snapshot reply without a chunk", "InstallSnapshotReply without a chunk", raft.Message{Kind: raft.MsgSnapshotReply,
			From: 2, Term: 5}},
		{"a snapshot at index 0", "up to 5.0", raft.Message{Kind: raft.MsgSnapshot, From: 2, Term: 5,
			Chunk: invalidChunk(func(s *raft.Snapshot) { s.Last.Index = 0 })}},
		{"maximum snapshot index", "up to 5.18446744073709551615", raft.Message{Kind: raft.MsgSnapshot, From: 2, Term: 5,
			Chunk: invalidChunk(func(s *raft.Snapshot) { s.Last.Index = math.MaxUint64 })}},
		{"snapshot with term 0", "up to 0.9", raft.Message{Kind: raft.MsgSnapshot, From: 2, Term: 5,
			Chunk: invalidChunk(func(s *raft.Snapshot) { s.Last.Term = 0 })}},
		{"snapshot term above message term", "of term 5 with a snapshot up to 6.9",
			raft.Message{Kind: raft.MsgSnapshot, From: 2,
				Term: 5, Chunk: invalidChunk(func(s *raft.Snapshot) { s.Last.Term = 6 })}},
		{"configuration index beyond snapshot", "configuration from 10", raft.Message{Kind: raft.MsgSnapshot, From: 2,
			Term: 5, Chunk: invalidChunk(func(s *raft.Snapshot) { s.ConfigurationIndex = 10 })}},
		{"a snapshot without a configuration", "without a configuration", raft.Message{Kind: raft.MsgSnapshot, From: 2,
			Term: 5, Chunk: invalidChunk(func(s *raft.Snapshot) { s.Configuration = raft.Configuration{} })}},
		{"invalid snapshot configuration", "listed twice", raft.Message{Kind: raft.MsgSnapshot, From: 2, Term: 5,
			Chunk: invalidChunk(func(s *raft.Snapshot) { s.Configuration = raft.NewConfiguration(1, 1) })}},
		{"chunk offset overflows", "1 bytes at 18446744073709551615 overflows",
			raft.Message{Kind: raft.MsgSnapshot, From: 2, Term: 5, Chunk: chunkOf(validSnapshot, math.MaxUint64, "x", false)}},
	} {
		node := newFollowerOfServer2(t)
		before := node.core.Status()
		if c.m.To == raft.None {
			c.m.To = 1
		}
		err := node.core.Step(c.m)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got error %v, want it to contain %q", c.name, err, c.want)
		}
		before.Dropped++
		if got, want := fmt.Sprintf("%+v", node.core.Status()), fmt.Sprintf("%+v", before); got != want {
			t.Errorf("%s: got status\n%s, want\n%s", c.name, got, want)
		}
		node.handleReady()
		if sent := node.takeSent(); len(sent) > 0 || len(node.receivedData) > 0 || node.terms() != "[1 1 5 5]" {
			t.Errorf("%s: got messages %+v and log %s, want no messages and an unchanged log", c.name, sent, node.terms())
		}
	}
}

// A message that is delayed, duplicated or early is valid. The server replies to it or ignores it, and does not count
// it as dropped.
func TestValidMessagesAreNotCountedAsDropped(t *testing.T) {
	for name, m := range map[string]raft.Message{
		"gap before the entries": {Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: raft.Span{Prev: raft.EntryID{Term: 5, Index: 9}}},
		"append with commit index beyond the log": {Kind: raft.MsgAppend, From: 2, Term: 5, Commit: 1 << 40,
			Span: raft.Span{Prev: raft.EntryID{Term: 5, Index: 4}}},
		"heartbeat with commit index beyond the log": {Kind: raft.MsgHeartbeat, From: 2, Term: 5, Commit: 1 << 60},
		"conflicting previous entry": {Kind: raft.MsgAppend, From: 2, Term: 5,
			Span: raft.Span{Prev: raft.EntryID{Term: 4, Index: 4}}},
		"append from an older term": {Kind: raft.MsgAppend, From: 3, Term: 4},
		"unsolicited append reply":  {Kind: raft.MsgAppendReply, From: 3, Term: 5, Match: 99},
		"unsolicited vote reply":    {Kind: raft.MsgVoteReply, From: 3, Term: 5},
		"out-of-order chunk": {Kind: raft.MsgSnapshot, From: 2, Term: 5, Chunk: chunkOf(snapshotUpto(5, 9), 7, "x",
			true)},
		"non-member's vote request": {Kind: raft.MsgVote, From: 9, Term: 9},
	} {
		node := newFollowerOfServer2(t)
		node.recv(t, m)
		if s := node.core.Status(); s.Dropped != 0 || s.CommitIndex > s.LastIndex || s.LastIndex != 4 || s.Term != 5 {
			t.Errorf("%s: got %+v, want no dropped messages, and an unchanged log and term", name, s)
		}
	}
}

// An acknowledgement beyond the end of the log has no effect, and is counted as dropped.
func TestLeaderDropsAcknowledgementBeyondLog(t *testing.T) {
	node := newLeader(t, raft.Config{}, 3)
	for _, m := range []raft.Message{
		{Kind: raft.MsgAppendReply, Match: 2}, {Kind: raft.MsgAppendReply, Match: math.MaxUint64},
		{Kind: raft.MsgSnapshotReply, Match: 1 << 62, Chunk: &raft.Chunk{Done: true}},
	} {
		m.From = 2
		m.Term = 1
		node.recv(t, m)
	}
	if s := node.core.Status(); s.Dropped != 3 || s.Peers[0].Match != 1 || s.CommitIndex != 1 {
		t.Errorf("got %+v, want match index 1, commit index 1 and 3 dropped messages", s)
	}
}

// A message whose term is out of range does not change the server's term, whatever its kind.
func TestOutOfRangeTermsAreRejected(t *testing.T) {
	for kind := raft.MsgPreVote; kind <= raft.MsgRecover; kind++ {
		for _, term := range []raft.Term{1<<62 + 1, math.MaxUint64} {
			node := newFollowerOfServer2(t)
			err := node.core.Step(raft.Message{Kind: kind, From: 3, To: 1, Term: term, Chunk: chunkOf(snapshotUpto(5, 9), 0, "",
				false)})
			if err == nil || node.core.Term() != 5 {
				t.Errorf("%v of term %d: got error %v and term %d, want an error and term 5", kind, term, err, node.core.Term())
			}
		}
	}
}
