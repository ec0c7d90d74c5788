package raft

import "slices"

// Ready lists the work that the driver must do: state to persist, messages to send and entries to apply. The driver
// gets it from [Core.Ready] and processes it in the order that the fields specify. The slices are valid until the next
// call.
type Ready struct {
	// SendNow may be sent immediately, so the leader replicates in parallel with its own disk write (thesis §10.2.1).
	SendNow []Message

	// HardState (if not nil) and Append must be made durable in one batch, after all earlier writes. Then call
	// [Core.Synced] with Write, which is 0 if there is nothing to write.
	HardState *HardState
	Append    []Span
	Write     WriteID
	// SendAfterSync holds votes and acknowledgements. Send them only after this write and all earlier ones are durable.
	SendAfterSync []Message

	// Restore, if not nil, is a completely stored snapshot ([Core.ChunkStored] with Done) that replaces the whole log and
	// the state machine. Reset the log after all earlier writes and before this Ready's Append; the reset is part of
	// Write. Restore the state machine after all earlier applies and before this Ready's Apply. Then call [Core.Applied]
	// with the snapshot's index.
	Restore *Snapshot

	// Apply lists ranges to apply in order. Then call [Core.Applied].
	Apply []Apply

	// Fetch lists entries to read from storage for slow followers. Then call [Core.Fetched].
	Fetch []Fetch

	// ReadChunks lists snapshot chunks to read for followers that need compacted entries. Then call [Core.ChunkRead].
	ReadChunks []ReadChunk
	// StoreChunks lists snapshot chunks from the leader, to store in order. Then call [Core.ChunkStored].
	StoreChunks []StoreChunk

	// Reads lists the results of [Core.ReadIndex]. They need no acknowledgement from the driver.
	Reads []Read

	hardState HardState
}

// Apply is a range (Span.Prev.Index, Upto] to apply. If Span ends before Upto, the remaining entries are no longer in
// memory and must be read from storage.
type Apply struct {
	Span Span
	Upto Index
}

// Fetch requests entries in (After, Upto] for a follower: at least one, and at most about BytesMax bytes.
type Fetch struct {
	To          NodeID
	Term        Term
	After, Upto Index
	BytesMax    int
}

// ReadChunk requests at most BytesMax bytes of a snapshot, starting at Offset, for a follower. The field Of identifies
// the snapshot by its last entry. If that field is zero, Offset is 0 and the driver uses its newest snapshot, whose
// last index must be at least NotBelow.
type ReadChunk struct {
	To       NodeID
	Term     Term
	Of       EntryID
	NotBelow Index
	Offset   uint64
	BytesMax int
}

// StoreChunk asks the driver to append a chunk to the incoming snapshot. Offset 0 discards earlier chunks. With Done,
// the driver must verify the whole snapshot and make it durable, together with its metadata.
type StoreChunk struct {
	From  NodeID
	Term  Term
	Chunk Chunk
	Seq   uint64

	attempt uint64 // the snapshot transfer attempt that this chunk belongs to
}

// Read is a result of [Core.ReadIndex]. If Err is nil, a read is linearizable once the state machine has applied Index
// (§8, thesis §6.4).
type Read struct {
	Token uint64
	Index Index
	Err   error
}

// outbox holds messages until the next Ready.
type outbox struct {
	now       []Message
	afterSync []Message
}

// pendingWork holds the other pending work for the next Ready.
type pendingWork struct {
	fetch       []Fetch
	readChunks  []ReadChunk
	storeChunks []StoreChunk
	reads       []Read
}

type applySize struct {
	upto  Index
	bytes int
}

// Ready fills r with the pending work and reports whether there is any.
func (c *Core) Ready(r *Ready) bool {
	// A leader builds its messages only now, so that all reads and proposals since the last call share them.
	if c.role == Leader {
		c.beginReads()
		c.replicate()
	}

	// Hand over the messages.
	r.reset()
	r.SendNow = append(r.SendNow, c.outbox.now...)
	r.SendAfterSync = append(r.SendAfterSync, c.outbox.afterSync...)
	c.outbox.now = emptied(c.outbox.now)
	c.outbox.afterSync = emptied(c.outbox.afterSync)

	// Hand over the write. If everything is already durable, no message needs to wait.
	if c.disk.hasUnwritten(c.hardState()) {
		c.addPendingWrite(r)
	} else if c.disk.idle() {
		r.SendNow = append(r.SendNow, r.SendAfterSync...)
		r.SendAfterSync = emptied(r.SendAfterSync)
	}
	c.disk.await(len(r.SendAfterSync))

	// Hand over the entries to apply, and the remaining work.
	r.Apply = c.appendApplyRanges(r.Apply)
	r.Fetch = append(r.Fetch, c.pending.fetch...)
	r.ReadChunks = append(r.ReadChunks, c.pending.readChunks...)
	r.StoreChunks = append(r.StoreChunks, c.pending.storeChunks...)
	r.Reads = append(r.Reads, c.pending.reads...)
	c.pending.fetch = c.pending.fetch[:0]
	c.pending.readChunks = c.pending.readChunks[:0]
	c.pending.storeChunks = emptied(c.pending.storeChunks)
	c.pending.reads = emptied(c.pending.reads)

	c.checkInvariants()
	return len(r.SendNow)+len(r.SendAfterSync)+len(r.Apply)+len(r.Fetch) > 0 || r.Write != 0 ||
		len(r.ReadChunks)+len(r.StoreChunks)+len(r.Reads) > 0
}

func (c *Core) hardState() HardState {
	return HardState{Term: c.currentTerm, Vote: c.votedFor, Commit: c.commitIndex, Recover: c.recovery.lost}
}

// addPendingWrite adds the pending write to r. The commit index is only piggybacked on other writes, and never exceeds
// the last index that is durable after the write.
func (c *Core) addPendingWrite(r *Ready) {
	r.hardState = c.hardState()
	r.HardState = &r.hardState
	c.disk.hardState = r.hardState
	r.Restore = c.disk.restore
	r.Append, r.Write = c.disk.takeUnwritten(r.Append, c.lastIndex())
}

// lastApplicable returns the highest index that may be applied. An entry qualifies if it is committed and locally
// durable or, with Config.ApplyUnsynced, if this server committed it as leader. A leader's log was durable at its
// election and has only grown since, so the log on its disk is a prefix of the log in memory. A follower must wait for
// its disk, which may still hold entries that have since been overwritten.
func (c *Core) lastApplicable() Index { return max(min(c.commitIndex, c.disk.durable), c.ownCommit) }

// appendApplyRanges appends the ranges that are ready to apply, up to Config.ApplyBytesMax in flight.
func (c *Core) appendApplyRanges(apply []Apply) []Apply {
	upto := c.lastApplicable()
	if c.incoming.ready {
		return apply // the snapshot covers these entries
	}

	for c.applying < upto && c.applyBytes < c.cfg.ApplyBytesMax {
		// The driver reads the range from storage, unless its entries are still in memory.
		a := Apply{Span: Span{Prev: EntryID{Index: c.applying}}, Upto: min(upto, c.tail.prev.Index)}
		bytes := c.cfg.ApplyBytesMax // the size is unknown, so use the whole budget
		if c.tail.hasTerm(c.applying) {
			a.Span, bytes = c.tail.span(c.applying, upto, c.cfg.TailEntriesMax, c.cfg.ApplyBytesMax-c.applyBytes)
			a.Upto = a.Span.LastIndex()
		} else {
			a.Upto = min(a.Upto, c.applying+Index(c.cfg.MessageEntriesMax))
		}

		apply = append(apply, a)
		c.applying = a.Upto
		c.applyBytes += bytes
		c.applySizes = append(c.applySizes, applySize{upto: a.Upto, bytes: bytes})
	}

	return apply
}

// Applied reports to the core that the state machine has applied all entries up to index.
func (c *Core) Applied(index Index) {
	c.lastApplied = max(c.lastApplied, index)

	// Release the completed ranges' share of Config.ApplyBytesMax.
	n := 0
	for n < len(c.applySizes) && c.applySizes[n].upto <= index {
		c.applyBytes -= c.applySizes[n].bytes
		n++
	}
	c.applySizes = slices.Delete(c.applySizes, 0, n)

	c.installWhenIdle()
	c.checkInvariants()
}

func (r *Ready) reset() {
	r.SendNow = emptied(r.SendNow)
	r.SendAfterSync = emptied(r.SendAfterSync)
	r.Apply = emptied(r.Apply)
	r.Fetch = r.Fetch[:0]
	r.ReadChunks = r.ReadChunks[:0]
	r.StoreChunks = emptied(r.StoreChunks)
	r.Reads = emptied(r.Reads)
	r.Restore = nil
	clear(r.Append)
	r.Append = r.Append[:0]
	r.HardState = nil
	r.Write = 0
}

// emptied returns s with length zero and its elements cleared.
func emptied[T any](s []T) []T {
	clear(s)
	return s[:0]
}
