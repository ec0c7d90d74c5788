package raft_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// These tests check the rules in §7 and Figure 13 of the Raft paper, and the transfer of snapshot chunks.

var errDisk = errors.New("injected disk error")

// snapshotUpto returns the metadata of a snapshot of a three-server cluster.
func snapshotUpto(term raft.Term, index raft.Index) raft.Snapshot {
	return raft.Snapshot{
		Last:          raft.EntryID{Term: term, Index: index},
		Configuration: raft.NewConfiguration(1, 2, 3),
	}
}

func chunkOf(s raft.Snapshot, offset uint64, data string, done bool) *raft.Chunk {
	return &raft.Chunk{Snapshot: s, Offset: offset, Data: []byte(data), Done: done}
}

// §7: "Each server takes snapshots independently, covering just the committed entries in its log", which the state
// machine has applied. "Raft also includes [...] the last included index [and] the last included term".
func TestCompactDiscardsAppliedEntries(t *testing.T) {
	node := newSoleLeader(t, raft.Config{})
	node.core.Propose(commands(5, 1))
	node.handleReady()
	last := raft.EntryID{Term: 1, Index: 6}
	for name, id := range map[string]raft.EntryID{
		"zero ID":        {},
		"beyond the log": {Term: 1, Index: 7},
		"far beyond":     {Term: 1, Index: 1 << 60},
	} {
		if s, ok := node.core.Compact(id); ok || node.core.FirstIndex() != 0 {
			t.Errorf("%s: Compact returned %+v, want no compaction", name, s)
		}
	}

	s, ok := node.core.Compact(raft.EntryID{Term: 1, Index: 4})
	if !ok || s.Last.Index != 4 || s.Configuration.String() != "1" || node.core.FirstIndex() != 4 {
		t.Errorf("got snapshot %+v and first index %d, want both at index 4", s, node.core.FirstIndex())
	}
	if _, ok := node.core.Compact(raft.EntryID{Term: 1, Index: 4}); ok {
		t.Error("compacting to the same index again succeeded, want a no-op")
	}
	if _, ok := node.core.Compact(raft.EntryID{Term: 1, Index: 3}); ok {
		t.Error("compacting to a lower index succeeded, want a no-op")
	}
	if s, ok := node.core.Compact(last); !ok || s.Last != last {
		t.Errorf("got snapshot %+v and ok = %v, want the whole log compacted", s, ok)
	}
	if n := node.core.Propose(commands(1, 1)); n != 1 || node.core.LastIndex() != 7 {
		t.Errorf("accepted %d proposals and got last index %d, want 1 proposal and last index 7", n, node.core.LastIndex())
	}
}

// Entries that are committed but not yet applied must stay in the log.
func TestCompactKeepsUnappliedEntries(t *testing.T) {
	node := newSoleLeader(t, raft.Config{})
	node.core.Propose(commands(3, 1))
	var r raft.Ready
	for node.core.Ready(&r) {
		if r.Write != 0 {
			node.core.Synced(r.Write)
		}
	}
	if s := node.core.Status(); s.CommitIndex != 4 || s.LastApplied != 1 {
		t.Fatalf("got %+v, want commit index 4 and applied index 1", s)
	}
	if _, ok := node.core.Compact(raft.EntryID{Term: 1, Index: 2}); ok {
		t.Error("compacted entry 2 before it was applied")
	}
}

// §7: "To enable cluster membership changes, the snapshot also includes the latest configuration in the log as of last
// included index". The snapshot must not include a later configuration. It also records the configuration's index.
func TestSnapshotIncludesConfigurationAtItsIndex(t *testing.T) {
	rng := rand.New(rand.NewPCG(31, 32))
	for range 300 {
		node := newServer(t, 3)
		configurationAt := map[raft.Index]raft.ConfigurationAt{0: {Configuration: raft.NewConfiguration(1, 2, 3)}}
		latest := configurationAt[0]
		for index := raft.Index(1); index <= 20; index++ {
			e := raft.Entry{Term: 1, Kind: raft.EntryCommand}
			if rng.IntN(3) == 0 {
				latest = raft.ConfigurationAt{Index: index, Configuration: raft.NewConfiguration(1, 2, raft.NodeID(3+index))}
				e = configEntry(1, latest.Configuration)
			}

			node.recv(t, raft.Message{
				Kind:   raft.MsgAppend,
				From:   2,
				Term:   1,
				Commit: index,
				Span: raft.Span{
					Prev:    node.entryID(index - 1),
					Entries: []raft.Entry{e},
				},
			})

			configurationAt[index] = latest
			if rng.IntN(6) == 0 {
				node.compact(t, index-raft.Index(rng.IntN(int(index-node.base.Index))))
			}

			for i := raft.Index(0); i <= index; i++ {
				s, ok := node.core.SnapshotOf(raft.EntryID{Term: 1, Index: i})
				if ok != (i >= node.base.Index) {
					t.Fatalf("SnapshotOf(%d) with the log compacted up to index %d: got ok = %v, want true only from that index on",
						i, node.base.Index,
						ok)
				}
				if ok && (s.ConfigurationIndex != configurationAt[i].Index ||
					!s.Configuration.Equal(configurationAt[i].Configuration)) {
					t.Fatalf("snapshot at index %d: got configuration %v at index %d, want %v at index %d",
						i, s.Configuration, s.ConfigurationIndex, configurationAt[i].Configuration, configurationAt[i].Index)
				}
			}
		}
	}
}

// Figure 13, step 1: "Reply immediately if term < currentTerm".
func TestStaleTermSnapshotIsRejected(t *testing.T) {
	node := newServer(t, 3, 1, 5)
	reply := requireOne(t, node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  4,
		Chunk: chunkOf(snapshotUpto(4, 9), 0, snapshotData, true),
	}), raft.MsgAppendReply)
	if !reply.Reject || reply.Term != 5 || node.core.Leader() != raft.None || len(node.receivedData) > 0 {
		t.Errorf("got reply %+v, leader %d and %d bytes stored; want a rejection with term 5, no leader and nothing stored",
			reply, node.core.Leader(),
			len(node.receivedData))
	}
}

// Figure 13, steps 2 to 5, 7 and 8: "Create new snapshot file if first chunk (offset is 0). Write data into snapshot
// file at given offset. Reply and wait for more data chunks if done is false. Save snapshot file [...] Discard the
// entire log. Reset state machine using snapshot contents (and load snapshot's cluster configuration)."
func TestSnapshotReplacesShorterOrConflictingLog(t *testing.T) {
	for name, terms := range map[string][]raft.Term{
		"an empty log":         nil,
		"a shorter log":        {1, 1},
		"a conflicting suffix": {1, 1, 2, 2, 2, 2, 2, 2},
	} {
		node := newServer(t, 3, terms...)
		s := snapshotUpto(3, 6)
		s.Configuration = raft.NewConfiguration(1, 2, 4)
		s.ConfigurationIndex = 5

		for i, data := range []string{"the ", "sta", "te"} {
			offset := []uint64{0, 4, 7}[i]
			sent := node.recv(t, raft.Message{
				Kind:  raft.MsgSnapshot,
				From:  2,
				Term:  4,
				Seq:   uint64(i + 1),
				Chunk: chunkOf(s, offset, data, i == 2),
			})
			m := requireOne(t, sent, raft.MsgSnapshotReply)
			switch {
			case i < 2 && (m.Chunk.Done || m.Chunk.Offset != offset+uint64(len(data)) || m.Reject || m.Seq != uint64(i+1)):
				t.Errorf("%s, chunk %d: got reply %+v with chunk %+v, want an acknowledgement of the stored bytes", name, i, m,
					m.Chunk)
			case i < 2 && len(node.restores) > 0:
				t.Errorf("%s: restored an incomplete snapshot", name)
			case i == 2 && (!m.Chunk.Done || m.Match != 6 || m.Chunk.Snapshot.Last != s.Last):
				t.Errorf("%s: got reply %+v with chunk %+v, want Done and match index 6", name, m, m.Chunk)
			}
		}

		st := node.core.Status()
		if len(node.restores) != 1 || node.restores[0].Last != s.Last || string(node.receivedData) != snapshotData ||
			node.applied != 6 {
			t.Errorf("%s: restored snapshots %+v with data %q, want only the sent snapshot", name, node.restores,
				node.receivedData)
		}
		if st.FirstIndex != 6 || st.LastIndex != 6 || st.CommitIndex != 6 || st.LastApplied != 6 || st.DurableIndex != 6 {
			t.Errorf("%s: got %+v, want a log that begins and ends at index 6", name, st)
		}
		if st.Configuration.String() != "1 2 4" || st.ConfigurationIndex != 5 {
			t.Errorf("%s: got configuration %v at index %d, want 1 2 4 at index 5", name, st.Configuration,
				st.ConfigurationIndex)
		}

		// The log continues after the snapshot.
		node.recv(t, raft.Message{
			Kind: raft.MsgAppend,
			From: 2,
			Term: 4,
			Span: raft.Span{Prev: s.Last, Entries: entriesOf(4)},
		})
		if got, want := node.terms(), "[4]"; got != want || node.core.LastIndex() != 7 {
			t.Errorf("%s: after the next append, got terms %s and last index %d, want terms %s and last index 7", name, got,
				node.core.LastIndex(), want)
		}
	}
}

// Figure 13, step 6: "If existing log entry has same index and term as snapshot's last included entry, retain log
// entries following it and reply." §7: "log entries covered by the snapshot are deleted but entries following the
// snapshot are still valid and must be retained." The state machine is not reset either.
func TestSnapshotOfAPrefixRetainsTheLog(t *testing.T) {
	node := newServer(t, 3, 1, 1, 1, 1)
	m := requireOne(t, node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  2,
		Seq:   3,
		Chunk: chunkOf(snapshotUpto(1, 3), 0, snapshotData, true),
	}), raft.MsgSnapshotReply)
	s := node.core.Status()
	if len(node.restores) != 0 || node.terms() != "[1 1 1 1]" || s.LastIndex != 4 || s.CommitIndex != 3 {
		t.Errorf("got status %+v and restores %v; want an unchanged log, commit index 3 and no restore", s, node.restores)
	}
	if !m.Chunk.Done || m.Match != 3 || m.Seq != 3 {
		t.Errorf("got reply %+v with chunk %+v, want Done and match index 3", m, m.Chunk)
	}
}

// Figure 13, step 5: "discard any existing or partial snapshot with a smaller index". Conversely, a snapshot that is
// older than the commit index has no effect.
func TestOutdatedSnapshotIsIgnored(t *testing.T) {
	node := newServer(t, 3, 1, 1, 1)
	node.recv(t, raft.Message{Kind: raft.MsgAppend, From: 2, Term: 1, Commit: 3, Span: raft.Span{Prev: node.entryID(3)}})
	before := node.core.Status()
	m := requireOne(t, node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  1,
		Chunk: chunkOf(snapshotUpto(1, 2), 0, snapshotData, true),
	}), raft.MsgSnapshotReply)
	if fmt.Sprint(node.core.Status()) != fmt.Sprint(before) || len(node.restores)+len(node.receivedData) > 0 ||
		!m.Chunk.Done ||
		m.Match != 3 {
		t.Errorf("got status %+v and reply %+v; want an unchanged status, and a reply with Done and match index 3",
			node.core.Status(), m)
	}

	// A newer snapshot replaces a partially received one.
	node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  1,
		Chunk: chunkOf(snapshotUpto(1, 9), 0, "abc", false),
	})

	node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  1,
		Chunk: chunkOf(snapshotUpto(1, 12), 0, snapshotData, true),
	})
	if len(node.restores) != 1 || node.restores[0].Last.Index != 12 || string(node.receivedData) != snapshotData {
		t.Errorf("restored snapshots %+v with data %q, want only the newer snapshot", node.restores, node.receivedData)
	}
}

// Installing a snapshot keeps the term and the vote (dragonboat#94), and each chunk resets the election timer (§5.2).
func TestSnapshotKeepsTheVoteAndTheLeader(t *testing.T) {
	node := newServer(t, 3, 1)
	node.recv(t, raft.Message{Kind: raft.MsgVote, From: 2, Term: 2, Last: node.entryID(1)})
	for offset := range uint64(len(snapshotData)) {
		for range electionTicks - 1 {
			node.core.Tick()
		}
		node.recv(t, raft.Message{
			Kind: raft.MsgSnapshot,
			From: 2,
			Term: 2,
			Seq:  offset,
			Chunk: chunkOf(
				snapshotUpto(2, 9), offset, snapshotData[offset:offset+1], int(offset) == len(snapshotData)-1),
		})
		if s := node.core.Status(); s.Role != raft.Follower || s.Term != 2 || s.Vote != 2 || s.Leader != 2 {
			t.Fatalf("after chunk %d: got %+v, want a follower in term 2 whose leader and vote are server 2", offset, s)
		}
	}

	if len(node.restores) != 1 {
		t.Errorf("restored snapshots %+v, want exactly one", node.restores)
	}
	if m := requireOne(t, node.recv(t, raft.Message{
		Kind: raft.MsgVote,
		From: 3,
		Term: 2,
		Last: raft.EntryID{Term: 9, Index: 9},
	}),
		raft.MsgVoteReply); !m.Reject {
		t.Error("granted a second vote in term 2")
	}
}

// A candidate accepts a snapshot from the leader of its term, just as it accepts entries (nebula#1769).
func TestCandidateAcceptsSnapshot(t *testing.T) {
	node := newServer(t, 3, 1)
	node.campaign(t, 3)
	node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  2,
		Chunk: chunkOf(snapshotUpto(1, 9), 0, snapshotData, true),
	})
	if len(node.restores) != 1 || node.core.Role() != raft.Follower || node.core.Leader() != 2 {
		t.Errorf("got restored snapshots %+v, role %v and leader %d; want one snapshot, a follower and leader 2",
			node.restores,
			node.core.Role(), node.core.Leader())
	}
}

// A snapshot replaces the state machine and the log together, and only after the pending entries have been applied.
func TestRestoreWaitsForPendingApplies(t *testing.T) {
	node := newServer(t, 3, 1, 1)
	step := func(m raft.Message) {
		t.Helper()
		m.From = 2
		m.To = 1
		m.Term = 1
		if err := node.core.Step(m); err != nil {
			t.Fatal(err)
		}
	}

	var r raft.Ready
	step(raft.Message{Kind: raft.MsgAppend, Commit: 1, Span: raft.Span{Prev: node.entryID(2)}})
	if !node.core.Ready(&r) || len(r.Apply) != 1 {
		t.Fatalf("got %+v, want entry 1 to be applied", r)
	}

	step(raft.Message{Kind: raft.MsgSnapshot, Chunk: chunkOf(snapshotUpto(1, 9), 0, snapshotData, true)})
	step(raft.Message{Kind: raft.MsgAppend, Commit: 2, Span: raft.Span{Prev: node.entryID(2)}})
	node.core.Ready(&r)
	if len(r.StoreChunks) != 1 || r.Restore != nil {
		t.Fatalf("got %+v, want a chunk to be stored first", r)
	}

	node.core.ChunkStored(r.StoreChunks[0], nil)
	node.core.Ready(&r)
	if r.Restore != nil || len(r.Apply) > 0 {
		t.Fatalf("got %+v, want neither Restore nor Apply while the state machine is busy", r)
	}

	node.core.Applied(2)
	node.core.Ready(&r)
	if r.Restore == nil || r.Write == 0 || len(r.SendAfterSync) != 1 || len(r.SendNow) != 0 {
		t.Fatalf("got %+v, want the snapshot restored, and a reply after the sync", r)
	}
	if m := r.SendAfterSync[0]; m.Kind != raft.MsgSnapshotReply || m.Match != 9 {
		t.Errorf("got %+v, want a snapshot reply with match index 9", m)
	}
}

// newLaggingCluster returns three servers, of which server 3 is isolated and lacks entries that the leader has
// compacted.
func newLaggingCluster(t *testing.T, cfg raft.Config) *testCluster {
	t.Helper()
	cfg.TailEntriesMax = 1
	c := newTestCluster(t, cfg, 1, 2, 3)
	c.elect(1)
	c.isolate(3)
	c.propose(1, 20)
	c.tick(electionTicks/3, 1, 2)
	c.nodes[1].compact(t, c.core(1).CommitIndex())
	return c
}

// §7: "the leader must occasionally send snapshots to followers that lag behind. This happens when the
// leader has already discarded the next log entry that it needs to send to a follower."
func TestLeaderSendsSnapshotToLaggingFollower(t *testing.T) {
	for _, chunkBytes := range []int{1, 4, 100} {
		c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: chunkBytes, SnapshotInflightBytes: 2 * chunkBytes})
		c.heal()
		c.propose(1, 5)
		c.tick(3 * electionTicks)
		if node := c.nodes[3]; len(node.restores) != 1 || string(node.receivedData) != snapshotData {
			t.Errorf("chunk size %d: restored snapshots %+v with data %q, want one complete snapshot", chunkBytes, node.restores,
				node.receivedData)
		}
		c.requireSameLogs(1, 2, 3)
		if p := c.core(1).Status().Peers[1]; p.State != "replicate" {
			t.Errorf("server 3 is in state %s after the snapshot, want replicate", p.State)
		}
	}
}

// The leader neither creates nor reads a snapshot for an unreachable follower, and it aborts a transfer if the follower
// becomes unreachable.
func TestNoSnapshotForUnreachableFollower(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: 1})
	chunks := 0
	c.onSend = func(m raft.Message) {
		if m.Kind == raft.MsgSnapshot {
			chunks++
		}
	}

	c.tick(10*electionTicks, 1, 2)
	if chunks > 0 {
		t.Errorf("%d chunks were sent to a server that has been silent for 10 election timeouts", chunks)
	}

	c.heal()
	c.shouldDrop = func(m raft.Message) bool { return m.Kind == raft.MsgSnapshot && m.Chunk.Offset > 2 }
	c.tick(electionTicks, 1, 2)
	if p := c.core(1).Status().Peers[1]; p.State != "snapshot" || p.SnapshotBytes != 3 {
		t.Errorf("got %+v, want a snapshot transfer with 3 bytes stored", p)
	}

	c.isolate(3)
	c.tick(3*electionTicks, 1, 2)
	if p := c.core(1).Status().Peers[1]; p.State == "snapshot" {
		t.Errorf("got %+v, want the transfer to the unreachable server aborted", p)
	}

	c.heal()
	c.tick(3 * electionTicks)
	c.requireSameLogs(1, 2, 3)
}

// A slow follower catches up while the leader keeps appending, taking snapshots and compacting. None of these
// operations restarts the snapshot transfer.
func TestCompactionDoesNotRestartSnapshotTransfer(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: 1})
	firstChunkSends := 0
	c.onSend = func(m raft.Message) {
		if m.Kind == raft.MsgSnapshot && m.Chunk.Offset == 0 {
			firstChunkSends++
		}
	}

	chunkCount := 0
	c.shouldDrop = func(m raft.Message) bool { // deliver one chunk every one or two heartbeats
		if m.Kind != raft.MsgSnapshot || len(m.Chunk.Data) == 0 {
			return false
		}
		chunkCount++
		return chunkCount%3 != 0
	}

	for range 20 * electionTicks {
		c.tick(1)
		c.propose(1, 2)
		c.settle()
		node := c.nodes[1]
		if s, ok := node.core.Compact(node.entryID(node.applied)); ok {
			node.log = slices.Clone(node.log[s.Last.Index-node.base.Index:])
			node.base = s.Last
		}
	}

	if len(c.nodes[3].restores) != 1 || firstChunkSends > 3 { // the first chunk is dropped twice
		t.Errorf("got %d restores and %d transmissions of the first chunk, want 1 restore and at most 3 transmissions",
			len(c.nodes[3].restores), firstChunkSends)
	}

	c.heal()
	c.tick(electionTicks)
	c.requireSameLogs(1, 2, 3)
}

// The leader keeps the entries after the snapshot that it is sending, so that the follower can catch up from the log
// afterward.
func TestCompactKeepsEntriesAfterSnapshotInFlight(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: 1})
	snapshotIndex := c.core(1).FirstIndex()
	c.heal()
	c.shouldDrop = func(m raft.Message) bool { return m.Kind == raft.MsgSnapshotReply }
	c.tick(electionTicks, 1, 2)
	c.propose(1, 5)
	c.settle()
	if s, ok := c.core(1).Compact(c.nodes[1].entryID(c.nodes[1].applied)); ok {
		t.Errorf("compacted up to %v while a snapshot up to %d is in flight", s.Last, snapshotIndex)
	}
	c.heal()
	c.tick(3 * electionTicks)
	if _, ok := c.core(1).Compact(c.nodes[1].entryID(c.nodes[1].applied)); !ok {
		t.Error("the log cannot be compacted, although the follower has caught up")
	}
}

// If the log is out of space, compaction does not wait for the follower, which then gets another snapshot.
func TestForceCompactIgnoresSnapshotInFlight(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{SnapshotChunkBytes: 1, SnapshotInflightBytes: 1})
	c.heal()
	c.shouldDrop = func(m raft.Message) bool { return m.Kind == raft.MsgSnapshotReply }
	c.tick(electionTicks, 1, 2)
	c.propose(1, 5)
	c.settle()
	node := c.nodes[1]
	s, ok := node.core.ForceCompact(node.entryID(node.applied))
	if !ok || s.Last != node.entryID(node.applied) {
		t.Fatalf("ForceCompact: got last entry %v and ok = %v, want last entry %v", s.Last, ok, node.entryID(node.applied))
	}
	node.log = slices.Clone(node.log[s.Last.Index-node.base.Index:])
	node.base = s.Last
	c.heal()
	c.tick(4 * electionTicks)
	c.requireSameLogs(1, 2, 3)
}

// If reading the snapshot fails, the leader starts over at the follower's next reply. It neither retries immediately
// nor gives up.
func TestLeaderRetriesFailedSnapshotRead(t *testing.T) {
	c := newLaggingCluster(t, raft.Config{})
	node := c.nodes[1]
	node.chunkReadsToDefer = 3
	c.heal()
	failedReads := 0
	for range 10 * electionTicks {
		c.tick(1)
		for _, r := range node.deferredChunkReads {
			failedReads++
			node.core.ChunkRead(r, raft.Chunk{}, errDisk)
		}
		node.deferredChunkReads = nil
	}
	if failedReads != 3 || len(c.nodes[3].restores) != 1 {
		t.Errorf("got %d failed snapshot reads and %d restores on server 3, want 3 failed reads and 1 restore", failedReads,
			len(c.nodes[3].restores))
	}
	c.requireSameLogs(1, 2, 3)
}

// The leader never sends a chunk that does not match its read request, such as a chunk from another or an outdated
// snapshot, or from another offset.
func TestLeaderDiscardsMismatchedChunkReads(t *testing.T) {
	for name, corrupt := range map[string]func(r *raft.ReadChunk, c *raft.Chunk){
		"snapshot older than the log":  func(_ *raft.ReadChunk, c *raft.Chunk) { c.Snapshot.Last.Index = 20 },
		"uncommitted snapshot":         func(_ *raft.ReadChunk, c *raft.Chunk) { c.Snapshot.Last.Index = 99 },
		"chunk at another offset":      func(_ *raft.ReadChunk, c *raft.Chunk) { c.Offset = 1 },
		"request from another term":    func(r *raft.ReadChunk, _ *raft.Chunk) { r.Term = 7 },
		"request for another server":   func(r *raft.ReadChunk, _ *raft.Chunk) { r.To = 2 },
		"request for a non-member":     func(r *raft.ReadChunk, _ *raft.Chunk) { r.To = 9 },
		"request for another snapshot": func(r *raft.ReadChunk, _ *raft.Chunk) { r.Of.Index = 5 },
	} {
		c := newLaggingCluster(t, raft.Config{})
		node := c.nodes[1]
		node.chunkReadsToDefer = 1
		c.heal()
		c.tick(electionTicks)
		if len(node.deferredChunkReads) != 1 {
			t.Fatalf("%s: got %d chunk reads, want 1", name, len(node.deferredChunkReads))
		}

		r := node.deferredChunkReads[0]
		chunk := chunkOf(raft.Snapshot{Last: node.base, Configuration: raft.NewConfiguration(1, 2, 3)}, 0, snapshotData, true)
		corrupt(&r, chunk)
		chunksSent := 0
		c.onSend = func(m raft.Message) {
			if m.Kind == raft.MsgSnapshot {
				chunksSent++
			}
		}

		node.core.ChunkRead(r, *chunk, nil)
		c.settle()
		if chunksSent > 0 {
			t.Errorf("%s: the chunk was sent", name)
		}
	}
}

// If a chunk cannot be stored, the follower's reply asks the leader to restart the transfer.
func TestFailedChunkWriteRestartsTransfer(t *testing.T) {
	node := newServer(t, 3)
	s := snapshotUpto(1, 9)
	step := func(chunk *raft.Chunk, seq uint64) raft.Ready {
		t.Helper()
		if err := node.core.Step(raft.Message{
			Kind:  raft.MsgSnapshot,
			From:  2,
			To:    1,
			Term:  1,
			Seq:   seq,
			Chunk: chunk,
		}); err != nil {
			t.Fatal(err)
		}
		var r raft.Ready
		node.core.Ready(&r)
		if r.Write != 0 {
			node.core.Synced(r.Write)
		}
		return r
	}

	for _, done := range []bool{false, true} {
		r := step(chunkOf(s, 0, snapshotData, done), 4)
		chunkWrite := r.StoreChunks[0]
		node.core.ChunkStored(chunkWrite, errDisk)
		node.core.Ready(&r)
		m := requireOne(t, append(r.SendNow, r.SendAfterSync...), raft.MsgSnapshotReply)
		if !m.Reject || m.Chunk.Offset != 0 || m.Chunk.Done || m.Seq != 4 || r.Restore != nil {
			t.Errorf("Chunk.Done = %v: got reply %+v with chunk %+v, want a rejection at offset 0", done, m, m.Chunk)
		}
		node.core.ChunkStored(chunkWrite, nil) // a late completion from the failed attempt
		node.core.Ready(&r)
		if r.Restore != nil {
			t.Errorf("Chunk.Done = %v: restored a snapshot that could not be stored", done)
		}
	}
}

// A snapshot contains only committed entries, so it stays valid if the sender is deposed while the follower stores it.
func TestSnapshotIsInstalledAfterLeaderChange(t *testing.T) {
	node := newServer(t, 3, 1)
	if err := node.core.Step(raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		To:    1,
		Term:  1,
		Chunk: chunkOf(snapshotUpto(1, 9), 0, snapshotData, true),
	}); err != nil {
		t.Fatal(err)
	}

	var r raft.Ready
	node.core.Ready(&r)
	chunkWrite := r.StoreChunks[0]
	node.recv(t, raft.Message{Kind: raft.MsgHeartbeat, From: 3, Term: 2})
	node.core.ChunkStored(chunkWrite, nil)
	node.handleReady()
	if sent := node.takeSent(); len(node.restores) != 1 || node.core.CommitIndex() != 9 || len(sent) > 0 {
		t.Errorf("got restores %v, commit index %d and replies %+v; want one restore, commit index 9 and no reply",
			node.restores, node.core.CommitIndex(),
			sent)
	}
}

// Figure 13, step 6: if the missing entries arrive while the snapshot is being stored, the follower keeps its log and
// discards the snapshot.
func TestSnapshotIsDiscardedIfLogCatchesUp(t *testing.T) {
	node := newServer(t, 3, 1)
	node.diskStalled = true
	node.recv(t, raft.Message{
		Kind:  raft.MsgSnapshot,
		From:  2,
		Term:  1,
		Chunk: chunkOf(snapshotUpto(1, 3), 0, snapshotData, true),
	})

	node.recv(t, raft.Message{
		Kind: raft.MsgAppend,
		From: 2,
		Term: 1,
		Span: raft.Span{
			Prev:    node.entryID(1),
			Entries: entriesOf(1, 1, 1),
		},
	})

	for _, c := range node.pendingChunks {
		node.storeChunk(c)
	}
	node.handleReady()
	m := requireOne(t, node.takeSent(), raft.MsgSnapshotReply)
	if s := node.core.Status(); len(node.restores) > 0 || node.terms() != "[1 1 1 1]" || s.CommitIndex != 3 ||
		s.LastIndex != 4 {
		t.Errorf("got status %+v and restores %v; want an unchanged log, commit index 3 and no restore", s, node.restores)
	}
	if !m.Chunk.Done || m.Match != 3 {
		t.Errorf("got reply %+v with chunk %+v, want Done and match index 3", m, m.Chunk)
	}
}
