package runs

import (
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// errPrevTerm means that a span's Prev does not match the log.
var errPrevTerm = errors.New("previous entry has another term")

// errCommitted means that a snapshot conflicts with a committed entry, which cannot happen in a correct cluster.
var errCommitted = errors.New("snapshot conflicts with a committed entry")

// Plan is the net effect of one Append: remove all entries above Cut, and then append Spans.
type Plan struct {
	// Cut is the last stored index to keep. Invariant: it lies between the log's First.Index and Last.Index, inclusive.
	Cut raft.Index
	// Spans are contiguous, and start after Cut.
	Spans []raft.Span
	// Last is the log's last entry after the append.
	Last raft.EntryID
}

// NewPlan merges spans in order, and validates them and hs against the log's state. Plan.Spans reuses buf.
func NewPlan(log raft.LogState, hs *raft.HardState, spans, buf []raft.Span) (Plan, error) {
	p := Plan{Cut: log.Last.Index, Spans: buf[:0], Last: log.Last}
	for i, s := range spans {
		if err := p.add(log.First, s); err != nil {
			return Plan{}, fmt.Errorf("span %d of %d after %v: %w", i+1, len(spans), s.Prev, err)
		}
	}
	if hs != nil && hs.Commit > p.Last.Index {
		return Plan{}, fmt.Errorf("hard state commits %d, log ends at %v: %w", hs.Commit, p.Last, raft.ErrOutOfRange)
	}
	return p, nil
}

func (p *Plan) add(first raft.EntryID, s raft.Span) error {
	switch {
	case s.Prev.Index > p.Last.Index:
		return fmt.Errorf("log ends at %v: %w", p.Last, raft.ErrOutOfRange)
	case len(s.Entries) == 0:
		return nil
	case s.Prev.Index < first.Index:
		return fmt.Errorf("log begins after %v: %w", first, raft.ErrCompacted)
	case s.Prev.Index == p.Last.Index && s.Prev.Term != p.Last.Term:
		return fmt.Errorf("log ends at %v: %w", p.Last, errPrevTerm)
	}
	p.truncate(s.Prev.Index)
	p.Spans = append(p.Spans, s)
	p.Last = s.Last()
	return nil
}

// truncate removes the entries above index.
func (p *Plan) truncate(index raft.Index) {
	for len(p.Spans) > 0 {
		tail := &p.Spans[len(p.Spans)-1]
		if tail.LastIndex() <= index {
			return
		}
		if tail.Prev.Index < index {
			*tail = raft.Span{Prev: tail.Prev, Entries: tail.Entries[:index-tail.Prev.Index]}
			return
		}
		p.Spans = p.Spans[:len(p.Spans)-1]
	}
	p.Cut = min(p.Cut, index)
}

// CheckCompact returns an error if the log cannot be compacted up to the given snapshot. The argument has must be true
// if the log contains the snapshot's last entry.
func CheckCompact(log raft.LogState, upto raft.Snapshot, has bool) error {
	if err := upto.Configuration.Validate(); err != nil {
		return fmt.Errorf("snapshot %v: %w", upto.Last, err)
	}
	if upto.ConfigurationIndex > upto.Last.Index {
		return fmt.Errorf("snapshot %v: its configuration comes from entry %d", upto.Last, upto.ConfigurationIndex)
	}
	if !has && upto.Last.Index <= log.HardState.Commit {
		return fmt.Errorf("snapshot %v, the log commits %d: %w", upto.Last, log.HardState.Commit, errCommitted)
	}
	return nil
}
