package raft_test

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// testNode is one Raft core with an in-memory driver that completes all work immediately. It has no peers: the test
// supplies the incoming messages and inspects the outgoing ones.
type testNode struct {
	core       *raft.Core
	base       raft.EntryID // the entry just before the first one in log
	log        []raft.Entry
	sent       []raft.Message
	applied    raft.Index
	reads      []raft.Read
	chunks     []byte          // data of the incoming snapshot
	restore    []raft.Snapshot // snapshots that replaced the log
	deferReads int             // number of upcoming chunk reads to defer into heldReads
	heldReads  []raft.ReadChunk
	stall      bool // if set, incoming chunks are queued in unstored
	unstored   []raft.StoreChunk
}

// snapshotData is the content of every snapshot that a testNode creates.
const snapshotData = "the state"

func newTestNode(t *testing.T, cfg raft.Config, boot raft.Boot) *testNode {
	t.Helper()
	if cfg.ID == raft.None {
		cfg.ID = 1
	}
	if cfg.Voters == nil {
		cfg.Voters = []raft.NodeID{1, 2, 3}
	}
	core, err := raft.New(cfg, boot)
	if err != nil {
		t.Fatal(err)
	}
	return &testNode{core: core, applied: boot.Applied}
}

// handleReady processes each Ready until no work is pending. Outgoing messages are collected in sent.
func (l *testNode) handleReady() {
	var r raft.Ready
	for l.core.Ready(&r) {
		l.sent = append(append(l.sent, r.SendNow...), r.SendAfterSync...)
		l.reads = append(l.reads, r.Reads...)
		if r.Restore != nil {
			l.restore = append(l.restore, *r.Restore)
			l.base, l.log, l.applied = r.Restore.Last, nil, r.Restore.Last.Index
		}
		for _, s := range r.Append {
			if n := s.Prev.Index - l.base.Index; int(n) < len(l.log) {
				l.log = l.log[:n:n] // force a copy, because the truncated entries may still be referenced
			}
			l.log = append(l.log, s.Entries...)
		}
		stores, reads := slices.Clone(r.StoreChunks), slices.Clone(r.ReadChunks)
		fetches := slices.Clone(r.Fetch)
		for _, a := range r.Apply {
			l.applied = a.Upto
		}
		if r.Write != 0 {
			l.core.Synced(r.Write)
		}
		l.core.Applied(l.applied)
		for _, f := range fetches {
			if f.After < l.base.Index {
				l.core.Fetched(f, raft.Span{}, raft.ErrCompacted)
				continue
			}
			n := f.After - l.base.Index
			l.core.Fetched(f, raft.Span{Prev: l.id(f.After), Entries: slices.Clone(l.log[n : n+1])}, nil)
		}
		for _, s := range stores {
			if l.stall {
				l.unstored = append(l.unstored, s)
				continue
			}
			l.store(s)
		}
		for _, r := range reads {
			l.readChunk(r)
		}
	}
}

// store completes a chunk write. It reports an error if there is a gap before the chunk.
func (l *testNode) store(s raft.StoreChunk) {
	if s.Chunk.Offset > uint64(len(l.chunks)) {
		l.core.ChunkStored(s, raft.ErrOutOfRange)
		return
	}
	l.chunks = append(l.chunks[:s.Chunk.Offset:s.Chunk.Offset], s.Chunk.Data...)
	l.core.ChunkStored(s, nil)
}

// readChunk completes a chunk read, from a snapshot at the last applied entry.
func (l *testNode) readChunk(r raft.ReadChunk) {
	if l.deferReads > 0 {
		l.deferReads--
		l.heldReads = append(l.heldReads, r)
		return
	}
	snapshotID := r.Of
	if snapshotID == (raft.EntryID{}) {
		snapshotID = l.id(l.applied)
	}
	snapshot, ok := l.core.SnapshotOf(snapshotID)
	if !ok || r.Offset > uint64(len(snapshotData)) {
		l.core.ChunkRead(r, raft.Chunk{}, raft.ErrOutOfRange)
		return
	}
	end := min(r.Offset+uint64(r.BytesMax), uint64(len(snapshotData)))
	l.core.ChunkRead(r, raft.Chunk{
		Snapshot: snapshot, Offset: r.Offset, Data: []byte(snapshotData)[r.Offset:end],
		Done: end == uint64(len(snapshotData)),
	}, nil)
}

// id returns the ID of the entry at index, which must be in the log or be its base.
func (l *testNode) id(index raft.Index) raft.EntryID {
	if index == l.base.Index {
		return l.base
	}
	return raft.EntryID{Term: l.log[index-l.base.Index-1].Term, Index: index}
}

// compact discards the log up to an index, as after a snapshot of the state machine.
func (l *testNode) compact(t *testing.T, upto raft.Index) raft.Snapshot {
	t.Helper()
	s, ok := l.core.Compact(l.id(upto))
	if !ok {
		t.Fatalf("server %d refuses to compact up to %d", l.core.Status().ID, upto)
	}
	l.log, l.base = slices.Clone(l.log[s.Last.Index-l.base.Index:]), s.Last
	return s
}

// takeSent returns the messages sent since the last call.
func (l *testNode) takeSent() []raft.Message {
	sent := l.sent
	l.sent = nil
	return sent
}
