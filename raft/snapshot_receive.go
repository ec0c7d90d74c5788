package raft

import "github.com/raftmark/raftmark/internal/invariant"

// incoming is a snapshot that is being received (§7, Figure 13).
type incoming struct {
	snapshot Snapshot
	from     NodeID // the sending leader
	term     Term   // the sender's term
	attempt  uint64 // identifies this transfer attempt
	accepted uint64 // bytes passed to the driver for storage
	stored   uint64 // bytes stored; at most accepted
	ready    bool   // fully stored and durable; installed once pending applies complete
}

// continues reports whether a chunk belongs to the snapshot in progress.
func (in *incoming) continues(m Message) bool {
	return in.snapshot.Last == m.Chunk.Snapshot.Last && in.from == m.From && in.term == m.Term
}

// handleSnapshot implements the InstallSnapshot receiver (Figure 13).
func (c *Core) handleSnapshot(m Message) {
	chunk := m.Chunk
	last := chunk.Snapshot.Last
	if c.has(last) {
		c.replySnapshot(m.From, last, m.Seq, Chunk{Done: true}, false)
		return
	}

	in := &c.incoming
	if in.ready || c.lastApplied < c.first.Index {
		return // do not overwrite the snapshot that is being installed; the leader will retry
	}

	if !in.continues(m) {
		if chunk.Offset != 0 {
			c.replySnapshot(m.From, last, m.Seq, Chunk{}, true)
			return
		}
		c.attempts++
		*in = incoming{snapshot: chunk.Snapshot, from: m.From, term: m.Term, attempt: c.attempts}
	}

	capacity := uint64(c.cfg.SnapshotInflightBytes + c.cfg.SnapshotChunkBytes)
	switch {
	case chunk.Offset > in.accepted || in.accepted > in.stored+capacity || c.storing > capacity:
		c.replySnapshot(m.From, last, m.Seq, Chunk{Offset: in.accepted}, true)
	case chunk.Offset == in.accepted && (len(chunk.Data) > 0 || chunk.Done):
		in.accepted += uint64(len(chunk.Data))
		c.storing += storeSize(chunk)
		c.pending.storeChunks = append(c.pending.storeChunks,
			StoreChunk{From: m.From, Term: m.Term, Chunk: *chunk, Seq: m.Seq, attempt: in.attempt})
	default: // duplicate or empty chunk: report the bytes stored
		c.replySnapshot(m.From, last, m.Seq, Chunk{Offset: in.stored}, false)
	}
}

// storeSize returns the size charged for a chunk that waits to be stored: its length, but at least 1.
func storeSize(chunk *Chunk) uint64 { return uint64(max(1, len(chunk.Data))) }

// has reports whether the local log already covers the committed entry id. If so, it advances the commit index to id.
func (c *Core) has(id EntryID) bool {
	if id.Index <= c.commitIndex {
		return true
	}
	if !c.tail.hasTerm(id.Index) || c.tail.term(id.Index) != id.Term {
		return false
	}
	c.setCommit(id.Index)
	return true
}

// replySnapshot replies to a chunk once all pending writes are durable.
func (c *Core) replySnapshot(to NodeID, last EntryID, seq uint64, chunk Chunk, reject bool) {
	chunk.Snapshot.Last = last
	answer := Message{Kind: MsgSnapshotReply, Chunk: &chunk, Seq: seq, Reject: reject}
	if chunk.Done {
		answer.Match = c.commitIndex
	}
	c.replyAfterSync(Message{From: to}, answer)
}

// ChunkStored completes a StoreChunk. After an error, the transfer restarts. For a chunk with Done, the whole snapshot
// must be durable.
func (c *Core) ChunkStored(s StoreChunk, err error) {
	c.storing -= min(c.storing, storeSize(&s.Chunk))
	in := &c.incoming
	if in.attempt == 0 || s.attempt != in.attempt || in.ready {
		return
	}
	if err != nil {
		*in = incoming{}
		c.answerStored(s, Chunk{}, true)
		return
	}

	in.stored = max(in.stored, s.Chunk.Offset+uint64(len(s.Chunk.Data)))
	invariant.Check2(in.stored <= in.accepted, "%d bytes of a snapshot stored, %d handed over", in.stored, in.accepted)
	if !s.Chunk.Done {
		c.answerStored(s, Chunk{Offset: in.stored}, false)
		return
	}

	in.ready = true
	c.installWhenIdle()
	c.checkInvariants()
}

func (c *Core) answerStored(s StoreChunk, chunk Chunk, reject bool) {
	if c.role == Follower && c.leader == s.From && c.currentTerm == s.Term {
		c.replySnapshot(s.From, s.Chunk.Snapshot.Last, s.Seq, chunk, reject)
	}
}

// installWhenIdle replaces the state machine and the log with a durably stored snapshot, once all pending applies have
// completed (Figure 13, steps 6 to 8).
func (c *Core) installWhenIdle() {
	if !c.incoming.ready || c.lastApplied < c.applying {
		return
	}

	in := c.incoming
	c.incoming = incoming{}
	switch {
	case c.has(in.snapshot.Last):
	case c.role == Leader:
		// A leader has all committed entries (Leader Completeness, §5.4.3), so the snapshot or a vote was invalid.
		c.dropped++
		return
	default:
		c.restore(in.snapshot)
	}

	c.answerStored(StoreChunk{From: in.from, Term: in.term, Chunk: Chunk{Snapshot: in.snapshot}}, Chunk{Done: true}, false)
}

// restore discards the whole log (Figure 13, step 7), which either conflicts with the leader's above the commit index
// or ends before the snapshot.
func (c *Core) restore(s Snapshot) {
	invariant.Check2(c.role != Leader, "leader of term %d restores a snapshot up to %d", c.currentTerm, s.Last.Index)
	c.tail = tail{prev: s.Last}
	c.first = s.Last
	c.disk.replaced(s)
	c.configurations = []ConfigurationAt{{Index: s.ConfigurationIndex, Configuration: s.Configuration}}
	c.adoptConfiguration()
	c.uncommittedBytes = 0
	c.commitIndex = s.Last.Index
	c.applying = s.Last.Index
}
