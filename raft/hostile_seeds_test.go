package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Operands that fuzzDriver.nextNumber decodes as the current value, and as the current value plus one.
const operandCurrent, operandNext = 0x0a, 0x8a

// hostileSeeds returns the seed corpus of FuzzHostilePeer. Each seed is a program for fuzzDriver. The first six
// programs bring a Raft core into its main states. Each "flood" program stresses one memory limit with hundreds of
// messages.
func hostileSeeds() map[string][]byte {
	const current, next = operandCurrent, operandNext
	elect := []byte{opTimeout, opReplyHonestly, 0, opSync, 1, opReplyHonestly, 0, opReplyHonestly, 1, opSettle}
	electWithoutPreVote := []byte{opTimeout, opSync, 1, opReplyHonestly, 0, opSettle}
	// A message is encoded as opcode and kind, sender, term and flags, followed by the fields that the flags select.
	heartbeat := []byte{0x18, 2, current, 8, current}
	appendEntries := []byte{0x5a, 2, next, 2 | 8, 3, current, 0x43, 0x42, 0x60, 2, next}
	appendConfiguration := []byte{0x5a, 2, current, 2 | 8, 1, current, 0x44, 0x0f, 0, next}
	vote := []byte{0x14, 2, next, 1, current, current}
	rejectedVote := []byte{0x14, 2, current, 1, 0, 0} // the reply to this request waits for the disk

	// An AppendEntries message with eight entries from an earlier term.
	appendOldEntries := []byte{0x5a, 2, next, 2, 8, current, 1, 1, 1, 1, 1, 1, 1, 1}
	snapshot := []byte{0x1a, 2, next, 64, 1, 0, 1, 3, current, current, 0, 1}
	return map[string][]byte{
		"leader compacts": program(0, elect,
			[]byte{opPropose, 3, opReplyHonestly, 0, opSettle, opReplyHonestly, 0, opSettle, opCompact, 0}),
		"leader reads": program(1, electWithoutPreVote,
			[]byte{opPropose, 3, opReplyHonestly, 0, opReadIndex, opReplyHonestly, 0, opTransfer, 2}),
		"leader adds member": program(2, elect,
			[]byte{opReplyHonestly, 0, opSettle, opChange, 1, current, 2, 0, opReplyHonestly, 0, opSettle}),
		"follower commits": program(0, appendEntries, heartbeat, []byte{opSettle, opRepeat, 8, 4}),
		"server joins": program(8, appendEntries, appendConfiguration,
			[]byte{opSettle, opRepeat, 8, 4, opRestart}),
		"snapshot arrives":        program(4, snapshot, []byte{opStoreChunk, 1, opRepeat, 6, 16, opSettle}),
		"vote request flood":      program(0, vote, []byte{opRepeat, 9, 2}),
		"rejected vote flood":     program(0, vote, rejectedVote, []byte{opRepeat, 9, 0}),
		"vote reply flood":        program(0, []byte{0x15, 2, next, 0, opRepeat, 9, 2}),
		"old-term entry flood":    program(0, appendEntries, appendOldEntries, []byte{opRepeat, 9, 4 | 128}),
		"uncommitted entry flood": program(0, appendEntries, []byte{opRepeat, 9, 4}),
		"committed entry flood": program(0, appendEntries,
			[]byte{0x5a, 2, current, 2 | 8, 3, current, 0x42, 0x42, 0x42, 1, opRepeat, 9, 4}),
		"snapshot flood": program(0, snapshot, []byte{opRepeat, 9, 32}),
		"chunk flood":    program(0, snapshot, []byte{opRepeat, 9, 16}),
		"final chunk flood": program(0, []byte{0x1a, 2, next, 64, 1, 0x00, 0, 0, current, current, 0, 1, opRepeat, 9,
			0}),
	}
}

// program concatenates an options byte and the parts. The options configure the core (see newFuzzDriver).
func program(options byte, parts ...[]byte) []byte {
	out := []byte{options}
	for _, p := range parts {
		out = append(out, p...)
	}
	return out
}

// The seed programs are raw bytes, so a change to the program encoding could silently alter what they do.
func TestHostileSeedProgramsReachIntendedStates(t *testing.T) {
	for name, reached := range map[string]func(d *fuzzDriver) bool{
		"leader compacts":    func(d *fuzzDriver) bool { return d.core.Role() == raft.Leader && d.core.FirstIndex() > 0 },
		"leader adds member": func(d *fuzzDriver) bool { return len(d.core.Status().Configuration.Members) == 4 },
		"follower commits":   func(d *fuzzDriver) bool { return d.core.Leader() == 2 && d.core.CommitIndex() > 0 },
		"server joins":       func(d *fuzzDriver) bool { return len(d.core.Status().Configuration.Members) > 0 },
		"snapshot arrives":   func(d *fuzzDriver) bool { return d.snapshotOffset > 100 },
	} {
		d := newFuzzDriver(t, hostileSeeds()[name])
		for d.hasInput() {
			d.runNextOperation()
		}
		if !reached(d) {
			t.Errorf("%s: unexpected final state %+v", name, d.core.Status())
		}
	}
}

// A server that hears from a leader ignores a newer term from an unknown server, whatever the message kind. Once the
// leader is silent, the server accepts the term, because its own configuration may be outdated (Raft thesis §4.1).
func TestUnknownServerCannotDisruptFollower(t *testing.T) {
	for _, m := range []raft.Message{
		{Kind: raft.MsgHeartbeat}, {Kind: raft.MsgAppend}, {Kind: raft.MsgVote, Transfer: true},
		{Kind: raft.MsgSnapshot, Chunk: chunkOf(snapshotUpto(5, 9), 0, "x", true)}, {Kind: raft.MsgTimeoutNow},
	} {
		node := newFollowerOfServer2(t)
		m.From = 9
		m.To = 1
		m.Term = 77
		before := node.core.Status()
		if err := node.core.Step(m); err != nil {
			t.Errorf("%v: got %v, want no error: the sender may be a member that is not known yet", m.Kind, err)
		}
		if after := node.core.Status(); after.Term != before.Term || after.Leader != before.Leader {
			t.Errorf("%v: got term %d and leader %d, want the unchanged term %d and leader %d", m.Kind, after.Term,
				after.Leader, before.Term, before.Leader)
		}
		for range 20 {
			node.core.Tick()
		}
		if err := node.core.Step(m); err != nil || node.core.Term() != 77 {
			t.Errorf("%v after the leader fell silent: got %v and term %d, want term 77", m.Kind, err, node.core.Term())
		}
	}
}

// newLeaderWithLaggingFollower returns the leader of three servers. Its log has 20 commands, most of them evicted from
// memory. Server 3 has not replied in this term.
func newLeaderWithLaggingFollower(t *testing.T) *testNode {
	t.Helper()
	node := newTestNode(t, raft.Config{TailEntriesMax: 1, MessageEntriesMax: 1}, raft.Boot{})
	node.becomeLeader(t, 2)
	for range 20 {
		node.core.Propose(commands(1, 1))
		node.handleReady()
		node.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: node.core.LastIndex()})
	}
	return node
}

// discardReady takes all pending work without performing it, and counts the requested disk reads.
func (node *testNode) discardReady() (fetches, chunks int) {
	var r raft.Ready
	for node.core.Ready(&r) {
		fetches = fetches + len(r.Fetch)
		chunks = chunks + len(r.ReadChunks)
	}
	return fetches, chunks
}

// A follower's replies may request new entries or snapshots faster than the leader's disk can read them. The number of
// pending disk reads for that follower must stay bounded.
func TestPendingReadsPerFollowerAreBounded(t *testing.T) {
	node := newLeaderWithLaggingFollower(t)
	pendingReads := 0
	for range 100 {
		next := node.core.Status().Peers[1].Next
		node.step(t, raft.Message{
			Kind:   raft.MsgAppendReply,
			From:   3,
			Term:   1,
			Reject: true,
			Match:  next - 1,
			Last:   raft.EntryID{Term: 1, Index: 1},
			Seq:    1,
		})
		fetches, _ := node.discardReady()
		pendingReads += fetches
	}

	if pendingReads == 0 || pendingReads > 4 {
		t.Errorf("got %d pending fetches for one follower, want 1 to 4", pendingReads)
	}

	node = newLeaderWithLaggingFollower(t)
	pendingReads = 0
	node.compact(t, 18)
	node.step(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 3, Term: 1, Seq: 1})
	node.step(t, raft.Message{
		Kind:   raft.MsgAppendReply,
		From:   3,
		Term:   1,
		Reject: true,
		Match:  node.core.Status().Peers[1].Next - 1,
		Seq:    1,
	})

	for i := range uint64(100) {
		_, chunks := node.discardReady()
		pendingReads += chunks
		finalReply := raft.Message{Kind: raft.MsgSnapshotReply, From: 3, Term: 1, Match: 0, Seq: i}
		finalReply.Chunk = &raft.Chunk{Done: true}
		node.step(t, finalReply) // start the next snapshot
	}

	if pendingReads == 0 || pendingReads > 4 {
		t.Errorf("got %d snapshot chunk reads for one follower, want 1 to 4", pendingReads)
	}
}

// Rejections of messages that were never sent must not cause retransmissions.
func TestBogusRejectionsDoNotResendChunks(t *testing.T) {
	node := newLeaderWithLaggingFollower(t)
	node.compact(t, 18)
	node.step(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 3, Term: 1, Seq: 1})
	node.step(t, raft.Message{
		Kind:   raft.MsgAppendReply,
		From:   3,
		Term:   1,
		Reject: true,
		Match:  node.core.Status().Peers[1].Next - 1,
		Seq:    1,
	})

	node.handleReady()
	chunksSent := 0
	for i := range uint64(100) {
		lastSnapshot := raft.Snapshot{}
		for _, m := range node.takeSent() {
			if m.Kind == raft.MsgSnapshot {
				chunksSent++
				lastSnapshot = m.Chunk.Snapshot
			}
		}
		node.step(t, raft.Message{
			Kind:   raft.MsgSnapshotReply,
			From:   3,
			Term:   1,
			Reject: true,
			Seq:    1<<40 + i,
			Chunk:  &raft.Chunk{Snapshot: lastSnapshot, Offset: i % 2},
		})
		node.handleReady()
	}

	if chunksSent == 0 || chunksSent > 4 {
		t.Errorf("%d chunks were sent, want 1 to 4", chunksSent)
	}
}

func (node *testNode) step(t *testing.T, m raft.Message) {
	t.Helper()
	m.To = 1
	if err := node.core.Step(m); err != nil {
		t.Fatalf("Step(%+v): %v", m, err)
	}
}

// A malicious leader sends large entries that are either committed immediately or belong to an old term. The follower's
// memory stays bounded, whether or not its disk is stalled.
func TestMaliciousLeaderCannotExhaustMemory(t *testing.T) {
	const limit, size = 4*(16<<20) + raft.EntryDataBytesMax, 1 << 20 // the hard limit at the default settings
	data := make([]byte, size)
	for _, c := range []struct {
		name    string
		stalled bool
		commit  raft.Index
	}{
		{"old-term entries, stalled disk", true, 0}, {"old-term entries, working disk", false, 0},
		{"committed entries, stalled disk", true, 1 << 40},
	} {
		node := newTestNode(t, raft.Config{UncommittedBytesMax: 1 << 20}, raft.Boot{})
		prev := raft.EntryID{}
		for range 100 {
			entries := []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: data}}
			node.step(t, raft.Message{
				Kind:   raft.MsgAppend,
				From:   2,
				Term:   2,
				Commit: c.commit,
				Span:   raft.Span{Prev: prev, Entries: entries},
			})
			prev = raft.EntryID{Term: 1, Index: node.core.LastIndex()}
			if c.stalled {
				node.discardReady()
			} else {
				node.handleReady()
			}
		}

		usage := node.core.MemoryUsage()
		if got := max(usage.UncommittedBytes, usage.DiskBytes); got < limit-2*size || got > limit+2*size {
			t.Errorf("%s: the follower retains %d bytes, want about %d", c.name, got, limit)
		}
	}
}
