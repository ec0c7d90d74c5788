package raft

import "github.com/raftmark/raftmark/internal/invariant"

// WriteID numbers the writes that a core requests, starting at 1.
type WriteID uint64

// disk is the core's view of its stable storage: which writes it has requested, and which are durable.
type disk struct {
	durable Index // last durable index that has not been truncated since
	term    Term  // last durable term

	hardState HardState // last hard state passed to the driver; Commit is ignored
	unwritten []Span    // entries not yet passed to the driver
	pending   []write   // passed to the driver and not yet durable, oldest first
	lastWrite WriteID
	restore   *Snapshot // snapshot that will replace the log
	bytes     int       // size of the unwritten and pending entries
	sends     int       // number of messages waiting for pending writes
}

type write struct {
	id    WriteID
	term  Term
	upto  Index // last index that this write makes durable; lowered by truncation
	bytes int
	sends int // number of messages waiting for this write
}

func newDisk(durable Index, hs HardState) disk {
	return disk{durable: durable, term: hs.Term, hardState: hs}
}

func (d *disk) append(s Span, bytes int) {
	d.unwritten = append(d.unwritten, s)
	d.bytes += bytes
}

// replaced records that a durably stored snapshot replaces the whole log.
func (d *disk) replaced(s Snapshot) {
	for i := range d.pending {
		d.pending[i].upto = 0
	}

	clear(d.unwritten)
	d.unwritten = d.unwritten[:0]
	d.durable = s.Last.Index
	d.restore = &s
}

// truncated records that the log now ends at index, so durable entries above it no longer count.
func (d *disk) truncated(index Index) {
	d.durable = min(d.durable, index)
	for i := range d.pending {
		d.pending[i].upto = min(d.pending[i].upto, index)
	}

	// Cut the entries above index from the spans that the driver has not received yet.
	for len(d.unwritten) > 0 {
		s := &d.unwritten[len(d.unwritten)-1]
		if s.LastIndex() <= index {
			return
		}
		if s.Prev.Index < index {
			s.Entries = s.Entries[:index-s.Prev.Index]
			s.Encoded = nil
			return
		}
		d.unwritten = d.unwritten[:len(d.unwritten)-1]
	}
}

// hasUnwritten reports whether there are unwritten changes to pass to the driver.
func (d *disk) hasUnwritten(hs HardState) bool {
	hs.Commit = d.hardState.Commit
	return len(d.unwritten) > 0 || d.restore != nil || d.hardState != hs
}

// takeUnwritten appends the unwritten entries to spans as one write that ends at the given index, and returns the
// write's ID.
func (d *disk) takeUnwritten(spans []Span, last Index) ([]Span, WriteID) {
	spans = append(spans, d.unwritten...)
	clear(d.unwritten)
	d.unwritten = d.unwritten[:0]
	d.restore = nil
	d.lastWrite++

	// The write's size is the part of d.bytes that no earlier write accounts for.
	bytes := d.bytes
	for i := range d.pending {
		bytes -= d.pending[i].bytes
	}
	d.pending = append(d.pending, write{id: d.lastWrite, term: d.hardState.Term, upto: last, bytes: bytes})
	return spans, d.lastWrite
}

// await records that n more messages must be held until all pending writes are durable.
func (d *disk) await(n int) {
	if len(d.pending) > 0 {
		d.pending[len(d.pending)-1].sends += n
		d.sends += n
	}
}

// synced records the completion of all writes up to id.
func (d *disk) synced(id WriteID) {
	invariant.Check2(id <= d.lastWrite, "write %d completed, the last one asked for is %d", id, d.lastWrite)

	n := 0
	for n < len(d.pending) && d.pending[n].id <= id {
		d.durable = max(d.durable, d.pending[n].upto)
		d.bytes -= d.pending[n].bytes
		d.sends -= d.pending[n].sends
		d.term = d.pending[n].term
		n++
	}
	d.pending = d.pending[:copy(d.pending, d.pending[n:])]
}

// idle reports whether all requested writes are durable.
func (d *disk) idle() bool { return len(d.pending) == 0 }

// Synced reports to the core that all writes up to id are durable.
func (c *Core) Synced(id WriteID) {
	c.disk.synced(id)
	c.maybeRecovered()

	switch {
	case c.role == Leader:
		c.maybeCommit()
	case c.role == Candidate && c.ownVoteDurable():
		c.resetElectionTimer() // the vote requests were waiting for this write
		c.countVote(c.cfg.ID, voteGranted)
	}

	c.evictFromTail()
	c.checkInvariants()
}
