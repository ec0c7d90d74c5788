package raft

import (
	"github.com/raftmark/raftmark/internal/invariant"
)

// checkInvariants asserts the invariants that hold between calls to the core. It costs a few comparisons.
func (c *Core) checkInvariants() {
	last := c.lastIndex()
	invariant.Check2(c.lastApplied <= c.applying, "applied %d, handed over to be applied %d", c.lastApplied, c.applying)
	invariant.Check2(c.applying <= c.commitIndex, "applying %d, committed %d", c.applying, c.commitIndex)
	invariant.Check2(c.commitIndex <= last, "committed %d, last %d", c.commitIndex, last)
	invariant.Check2(c.disk.durable <= last, "durable %d, last %d", c.disk.durable, last)
	invariant.Check2(c.tail.prev.Index <= c.commitIndex, "tail after %v, committed %d", c.tail.prev, c.commitIndex)
	invariant.Check2(c.role != Leader || c.votedFor == c.cfg.ID, "leader %d voted for %d", c.cfg.ID, c.votedFor)
	if invariant.Enabled && c.deep.due(c.tail.length) {
		c.checkDeeply()
	}
}

// deepEntries is the average number of in-memory log entries that checkDeeply may read per call to the core. If the
// in-memory log (the tail) is no longer than this, it is checked on every call.
const deepEntries = 256

// deepChecks rate-limits the deep checks of a long tail. Checking it on every call would dominate the cost of small
// batches, and slow the server down for as long as the tail is long.
type deepChecks struct {
	skipped int // calls since the last deep check
}

// due reports whether this call should run the deep check on a tail of the given length.
func (d *deepChecks) due(entries int) bool {
	d.skipped++
	if d.skipped*deepEntries < entries {
		return false
	}
	d.skipped = 0
	return true
}

// checkDeeply recomputes the values that the core maintains incrementally.
func (c *Core) checkDeeply() {
	bytes := 0
	uncommitted := 0
	term := c.tail.prev.Term
	for index := c.tail.prev.Index; index < c.lastIndex(); { // one pass, because it runs after every call
		entries := c.tail.after(index)
		for i := range entries {
			size := len(entries[i].Data) + EntryOverheadBytes
			bytes += size
			index++
			if index > c.commitIndex {
				uncommitted += size
			}
			if entries[i].Term != term {
				invariant.Check2(entries[i].Term > term, "term %d after %d", entries[i].Term, term)
				term = entries[i].Term
			}
		}
	}

	invariant.Check2(c.tail.bytes == bytes, "tail of %d bytes, counted %d", bytes, c.tail.bytes)
	invariant.Check2(c.uncommittedBytes == uncommitted, "%d bytes uncommitted, counted %d",
		uncommitted, c.uncommittedBytes)
	invariant.Check2(term <= c.currentTerm, "entry of term %d in term %d", term, c.currentTerm)
	if c.role == Leader {
		c.checkProgress()
	}
}

func (c *Core) checkProgress() {
	for i := range c.peers {
		p := &c.peers[i]
		if p.ID == c.cfg.ID {
			continue
		}
		invariant.Check3(Index(p.progress.Match) <= c.lastIndex(), "node %d matches %d, last is %d",
			p.ID, p.progress.Match, c.lastIndex())
		invariant.Check3(Index(p.progress.Next) <= c.lastIndex()+1, "next for node %d is %d, last is %d",
			p.ID, p.progress.Next, c.lastIndex())
	}
}
