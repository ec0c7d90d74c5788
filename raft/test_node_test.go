package raft_test

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// testNode is one Raft core with an in-memory driver that completes all work immediately. It has no peers: the test
// supplies the incoming messages and inspects the outgoing ones.
type testNode struct {
	core               *raft.Core
	base               raft.EntryID // the entry that precedes log[0]
	log                []raft.Entry
	sent               []raft.Message
	applied            raft.Index
	reads              []raft.Read
	receivedData       []byte          // data of the incoming snapshot
	restores           []raft.Snapshot // snapshots that replaced the log
	chunkReadsToDefer  int             // number of upcoming chunk reads to queue in deferredChunkReads
	deferredChunkReads []raft.ReadChunk
	diskStalled        bool // if set, incoming chunks are queued in pendingChunks
	pendingChunks      []raft.StoreChunk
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

// handleReady processes each Ready until no work is pending. Outgoing messages are collected in node.sent.
func (node *testNode) handleReady() {
	var r raft.Ready
	for node.core.Ready(&r) {
		node.sent = append(append(node.sent, r.SendNow...), r.SendAfterSync...)
		node.reads = append(node.reads, r.Reads...)
		if r.Restore != nil {
			node.restores = append(node.restores, *r.Restore)
			node.base = r.Restore.Last
			node.log = nil
			node.applied = r.Restore.Last.Index
		}

		for _, s := range r.Append {
			if n := s.Prev.Index - node.base.Index; int(n) < len(node.log) {
				node.log = node.log[:n:n] // force a copy, because the truncated entries may still be referenced
			}
			node.log = append(node.log, s.Entries...)
		}

		stores := slices.Clone(r.StoreChunks)
		reads := slices.Clone(r.ReadChunks)
		fetches := slices.Clone(r.Fetch)
		for _, a := range r.Apply {
			node.applied = a.Upto
		}
		if r.Write != 0 {
			node.core.Synced(r.Write)
		}

		node.core.Applied(node.applied)
		for _, f := range fetches {
			if f.After < node.base.Index {
				node.core.Fetched(f, raft.Span{}, raft.ErrCompacted)
				continue
			}
			n := f.After - node.base.Index
			node.core.Fetched(f, raft.Span{Prev: node.entryID(f.After), Entries: slices.Clone(node.log[n : n+1])}, nil)
		}

		for _, s := range stores {
			if node.diskStalled {
				node.pendingChunks = append(node.pendingChunks, s)
				continue
			}
			node.storeChunk(s)
		}

		for _, r := range reads {
			node.readChunk(r)
		}
	}
}

// storeChunk completes a chunk write. It reports an error if there is a gap before the chunk.
func (node *testNode) storeChunk(s raft.StoreChunk) {
	if s.Chunk.Offset > uint64(len(node.receivedData)) {
		node.core.ChunkStored(s, raft.ErrOutOfRange)
		return
	}
	node.receivedData = append(node.receivedData[:s.Chunk.Offset:s.Chunk.Offset], s.Chunk.Data...)
	node.core.ChunkStored(s, nil)
}

// readChunk completes a chunk read, from a snapshot at the last applied entry.
func (node *testNode) readChunk(r raft.ReadChunk) {
	if node.chunkReadsToDefer > 0 {
		node.chunkReadsToDefer--
		node.deferredChunkReads = append(node.deferredChunkReads, r)
		return
	}

	snapshotID := r.Of
	if snapshotID == (raft.EntryID{}) {
		snapshotID = node.entryID(node.applied)
	}

	snapshot, ok := node.core.SnapshotOf(snapshotID)
	if !ok || r.Offset > uint64(len(snapshotData)) {
		node.core.ChunkRead(r, raft.Chunk{}, raft.ErrOutOfRange)
		return
	}

	end := min(r.Offset+uint64(r.BytesMax), uint64(len(snapshotData)))
	node.core.ChunkRead(r, raft.Chunk{
		Snapshot: snapshot,
		Offset:   r.Offset,
		Data:     []byte(snapshotData)[r.Offset:end],
		Done:     end == uint64(len(snapshotData)),
	}, nil)
}

// entryID returns the ID of the entry at index, which must be in the log or be node.base.
func (node *testNode) entryID(index raft.Index) raft.EntryID {
	if index == node.base.Index {
		return node.base
	}
	return raft.EntryID{Term: node.log[index-node.base.Index-1].Term, Index: index}
}

// compact discards the log up to an index, as after a snapshot of the state machine.
func (node *testNode) compact(t *testing.T, upto raft.Index) raft.Snapshot {
	t.Helper()
	s, ok := node.core.Compact(node.entryID(upto))
	if !ok {
		t.Fatalf("server %d refuses to compact up to %d", node.core.Status().ID, upto)
	}
	node.log = slices.Clone(node.log[s.Last.Index-node.base.Index:])
	node.base = s.Last
	return s
}

// takeSent returns the messages sent since the last call.
func (node *testNode) takeSent() []raft.Message {
	sent := node.sent
	node.sent = nil
	return sent
}
