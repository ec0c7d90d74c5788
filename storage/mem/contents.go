package mem

import (
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// contents is the state of a log. Invariant: entries[i] has index first.Last.Index+1+i.
type contents struct {
	hs      raft.HardState
	first   raft.Snapshot // the snapshot that precedes the first entry
	entries []raft.Entry
}

func (c *contents) state() raft.LogState {
	return raft.LogState{
		HardState:          c.hs,
		First:              c.first.Last,
		Last:               c.last(),
		Configuration:      c.first.Configuration,
		ConfigurationIndex: c.first.ConfigurationIndex,
	}
}

func (c *contents) last() raft.EntryID {
	return raft.Span{Prev: c.first.Last, Entries: c.entries}.Last()
}

// term returns the term at index, which must be in the log or be the last compacted entry.
func (c *contents) term(index raft.Index) raft.Term {
	if index == c.first.Last.Index {
		return c.first.Last.Term
	}
	return c.entries[index-c.first.Last.Index-1].Term
}

// holds reports whether the log contains id. By the Log Matching Property (Raft §5.3), all earlier entries then match
// too.
func (c *contents) holds(id raft.EntryID) bool {
	return id.Index >= c.first.Last.Index && id.Index <= c.last().Index && c.term(id.Index) == id.Term
}

// apply applies a validated batch.
func (c *contents) apply(b *batch) {
	for _, s := range b.spans {
		if len(s.Entries) > 0 {
			keep := int(s.Prev.Index - c.first.Last.Index)
			clear(c.entries[keep:])
			c.entries = append(c.entries[:keep], s.Entries...)
		}
	}
	if b.hs != nil {
		c.hs = *b.hs
	}
	if b.compact != nil {
		c.compact(*b.compact)
	}
}

// compact discards the entries that the snapshot covers. Later entries are kept only if the log contains upto.Last.
func (c *contents) compact(upto raft.Snapshot) {
	var keep []raft.Entry
	if c.holds(upto.Last) {
		keep = slices.Clone(c.entries[upto.Last.Index-c.first.Last.Index:])
	}
	c.first = upto
	c.entries = keep
}

func (c *contents) clone() contents {
	return contents{hs: c.hs, first: c.first, entries: slices.Clone(c.entries)}
}
