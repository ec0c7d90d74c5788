package raft_test

import (
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// Operands that hostile.number decodes as the current value, and as the current value plus one.
const hostileNear, hostileNext = 0x0a, 0x8a

// hostileSeeds returns the seed corpus of FuzzHostilePeer. The first programs reach the main states of a Raft core.
// Each of the others stresses one memory limit, by sending hundreds of messages while the disk is stalled.
func hostileSeeds() map[string][]byte {
	const near, next = hostileNear, hostileNext
	elect := []byte{opTimeout, opHonest, 0, opSync, 1, opHonest, 0, opHonest, 1, opSettle}
	electDirectly := []byte{opTimeout, opSync, 1, opHonest, 0, opSettle}
	// A message is encoded as opcode and kind, sender, term and flags, followed by the fields that the flags select.
	heartbeat := []byte{0x18, 2, near, 8, near}
	follow := []byte{0x5a, 2, next, 2 | 8, 3, near, 0x43, 0x42, 0x60, 2, next}
	config := []byte{0x5a, 2, near, 2 | 8, 1, near, 0x44, 0x0f, 0, next}
	vote := []byte{0x14, 2, next, 1, near, near}
	stale := []byte{0x14, 2, near, 1, 0, 0} // a rejected vote request, whose reply waits for the disk
	// Eight entries of a term older than the message's.
	older := []byte{0x5a, 2, next, 2, 8, near, 1, 1, 1, 1, 1, 1, 1, 1}
	snapshot := []byte{0x1a, 2, next, 64, 1, 0, 1, 3, near, near, 0, 1}
	return map[string][]byte{
		"lead":        program(0, elect, []byte{opPropose, 3, opHonest, 0, opSettle, opHonest, 0, opSettle, opCompact, 0}),
		"lead, read":  program(1, electDirectly, []byte{opPropose, 3, opHonest, 0, opReadIndex, opHonest, 0, opTransfer, 2}),
		"lead, grow":  program(2, elect, []byte{opHonest, 0, opSettle, opChange, 1, near, 2, 0, opHonest, 0, opSettle}),
		"follow":      program(0, follow, heartbeat, []byte{opSettle, opRepeat, 8, 4}),
		"join":        program(8, follow, config, []byte{opSettle, opRepeat, 8, 4, opRestart}),
		"take":        program(4, snapshot, []byte{opStore, 1, opRepeat, 6, 16, opSettle}),
		"terms":       program(0, vote, []byte{opRepeat, 9, 2}),
		"answers":     program(0, vote, stale, []byte{opRepeat, 9, 0}),
		"silent":      program(0, []byte{0x15, 2, next, 0, opRepeat, 9, 2}),
		"older":       program(0, follow, older, []byte{opRepeat, 9, 4 | 128}),
		"uncommitted": program(0, follow, []byte{opRepeat, 9, 4}),
		"committed":   program(0, follow, []byte{0x5a, 2, near, 2 | 8, 3, near, 0x42, 0x42, 0x42, 1, opRepeat, 9, 4}),
		"snapshots":   program(0, snapshot, []byte{opRepeat, 9, 32}),
		"chunks":      program(0, snapshot, []byte{opRepeat, 9, 16}),
		"ends":        program(0, []byte{0x1a, 2, next, 64, 1, 0x00, 0, 0, near, near, 0, 1, opRepeat, 9, 0}),
	}
}

// program concatenates the parts. The bits of the first byte select the options of the core (see newFuzzDriver).
func program(options byte, parts ...[]byte) []byte {
	out := []byte{options}
	for _, p := range parts {
		out = append(out, p...)
	}
	return out
}

// The seed programs are raw bytes, so a change to the program encoding could silently alter what they do.
func TestHostileSeedProgramsReachIntendedStates(t *testing.T) {
	for name, reached := range map[string]func(h *fuzzDriver) bool{
		"lead":       func(h *fuzzDriver) bool { return h.core.Role() == raft.Leader && h.core.FirstIndex() > 0 },
		"lead, grow": func(h *fuzzDriver) bool { return len(h.core.Status().Configuration.Members) == 4 },
		"follow":     func(h *fuzzDriver) bool { return h.core.Leader() == 2 && h.core.CommitIndex() > 0 },
		"join":       func(h *fuzzDriver) bool { return len(h.core.Status().Configuration.Members) > 0 },
		"take":       func(h *fuzzDriver) bool { return h.accepted > 100 },
	} {
		h := newFuzzDriver(t, hostileSeeds()[name])
		for h.hasInput() {
			h.operation()
		}
		if !reached(h) {
			t.Errorf("%s: unexpected final state %+v", name, h.core.Status())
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
		l := newFollowerOf2(t)
		m.From, m.To, m.Term = 9, 1, 77
		before := l.core.Status()
		if err := l.core.Step(m); err != nil {
			t.Errorf("%v: got %v, want no error: the sender may be a member that is not known yet", m.Kind, err)
		}
		if after := l.core.Status(); after.Term != before.Term || after.Leader != before.Leader {
			t.Errorf("%v: got term %d and leader %d, want the unchanged term %d and leader %d", m.Kind, after.Term,
				after.Leader, before.Term, before.Leader)
		}
		for range 20 {
			l.core.Tick()
		}
		if err := l.core.Step(m); err != nil || l.core.Term() != 77 {
			t.Errorf("%v after the leader fell silent: got %v and term %d, want term 77", m.Kind, err, l.core.Term())
		}
	}
}

// newLeaderWithLaggingFollower returns the leader of three servers. Its log has 20 commands, most of them evicted from
// memory. Server 3 has not replied in this term.
func newLeaderWithLaggingFollower(t *testing.T) *testNode {
	t.Helper()
	l := newTestNode(t, raft.Config{TailEntriesMax: 1, MessageEntriesMax: 1}, raft.Boot{})
	l.becomeLeader(t, 2)
	for range 20 {
		l.core.Propose(commands(1, 1))
		l.handleReady()
		l.recv(t, raft.Message{Kind: raft.MsgAppendReply, From: 2, Term: 1, Match: l.core.LastIndex()})
	}
	return l
}

// discardReady takes all pending work without performing it, and counts the requested disk reads.
func (l *testNode) discardReady() (fetches, chunks int) {
	var r raft.Ready
	for l.core.Ready(&r) {
		fetches, chunks = fetches+len(r.Fetch), chunks+len(r.ReadChunks)
	}
	return fetches, chunks
}

// A follower's replies may request new entries or snapshots faster than the leader's disk can read them. The number of
// pending disk reads for that follower must stay bounded.
func TestPendingReadsPerFollowerAreBounded(t *testing.T) {
	l, total := newLeaderWithLaggingFollower(t), 0
	for range 100 {
		next := l.core.Status().Peers[1].Next
		l.step(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 1, Reject: true, Match: next - 1,
			Last: raft.EntryID{Term: 1, Index: 1}, Seq: 1})
		fetches, _ := l.discardReady()
		total += fetches
	}
	if total == 0 || total > 4 {
		t.Errorf("got %d pending fetches for one follower, want 1 to 4", total)
	}

	l, total = newLeaderWithLaggingFollower(t), 0
	l.compact(t, 18)
	l.step(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 3, Term: 1, Seq: 1})
	l.step(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 1, Reject: true,
		Match: l.core.Status().Peers[1].Next - 1, Seq: 1})
	for i := range uint64(100) {
		_, chunks := l.discardReady()
		total += chunks
		done := raft.Message{Kind: raft.MsgSnapshotReply, From: 3, Term: 1, Match: 0, Seq: i}
		done.Chunk = &raft.Chunk{Done: true}
		l.step(t, done) // start the next snapshot
	}
	if total == 0 || total > 4 {
		t.Errorf("got %d snapshot chunk reads for one follower, want 1 to 4", total)
	}
}

// Rejections of messages that were never sent must not cause retransmissions.
func TestBogusRejectionsDoNotResendChunks(t *testing.T) {
	l := newLeaderWithLaggingFollower(t)
	l.compact(t, 18)
	l.step(t, raft.Message{Kind: raft.MsgHeartbeatReply, From: 3, Term: 1, Seq: 1})
	l.step(t, raft.Message{Kind: raft.MsgAppendReply, From: 3, Term: 1, Reject: true,
		Match: l.core.Status().Peers[1].Next - 1, Seq: 1})
	l.handleReady()
	sent := 0
	for i := range uint64(100) {
		last := raft.Snapshot{}
		for _, m := range l.takeSent() {
			if m.Kind == raft.MsgSnapshot {
				sent++
				last = m.Chunk.Snapshot
			}
		}
		l.step(t, raft.Message{Kind: raft.MsgSnapshotReply, From: 3, Term: 1, Reject: true, Seq: 1<<40 + i,
			Chunk: &raft.Chunk{Snapshot: last, Offset: i % 2}})
		l.handleReady()
	}
	if sent == 0 || sent > 4 {
		t.Errorf("%d chunks were sent, want 1 to 4", sent)
	}
}

func (l *testNode) step(t *testing.T, m raft.Message) {
	t.Helper()
	m.To = 1
	if err := l.core.Step(m); err != nil {
		t.Fatalf("Step(%+v): %v", m, err)
	}
}

// A malicious leader sends large entries that are either committed immediately or belong to an old term. The follower's
// memory stays bounded, whether or not its disk is stalled.
func TestMaliciousLeaderCannotExhaustMemory(t *testing.T) {
	const limit, size = 4*(16<<20) + raft.EntryDataBytesMax, 1 << 20 // a lower cap counts as the default
	data := make([]byte, size)
	for _, c := range []struct {
		name    string
		stalled bool
		commit  raft.Index
	}{
		{"old term, stalled disk", true, 0}, {"old term", false, 0}, {"committed, stalled disk", true, 1 << 40},
	} {
		l := newTestNode(t, raft.Config{UncommittedBytesMax: 1 << 20}, raft.Boot{})
		prev := raft.EntryID{}
		for range 100 {
			entries := []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: data}}
			l.step(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 2, Commit: c.commit,
				Span: raft.Span{Prev: prev, Entries: entries}})
			prev = raft.EntryID{Term: 1, Index: l.core.LastIndex()}
			if c.stalled {
				l.discardReady()
			} else {
				l.handleReady()
			}
		}
		held := l.core.Held()
		if got := max(held.UncommittedBytes, held.DiskBytes); got < limit-2*size || got > limit+2*size {
			t.Errorf("%s: the follower retains %d bytes, want about %d", c.name, got, limit)
		}
	}
}
