package runs

import (
	"fmt"
	"math"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// Reading accumulates the result of one log read from runs, which are sequences of entries stored together.
type Reading struct {
	span     raft.Span
	next     raft.Index // the next index to read
	upto     raft.Index
	size     int // size of span, as counted against bytesMax
	bytesMax int
}

// NewReading starts a read of (after, upto]. It collects as many entries as fit in bytesMax, but at least one.
func NewReading(after, upto raft.Index, bytesMax int) Reading {
	return Reading{next: after + 1, upto: upto, bytesMax: bytesMax}
}

// Next returns the next index to read.
func (r *Reading) Next() raft.Index { return r.next }

// Span returns the entries collected so far.
func (r *Reading) Span() raft.Span { return r.span }

// Add adds a run of entries, which follow prev, to the result. It may retain part of the slice. It reports whether the
// read is complete. It returns an error if the run does not contain the next index to read, or does not continue the
// previous run.
func (r *Reading) Add(prev raft.EntryID, entries []raft.Entry) (done bool, err error) {
	last := prev.Index + raft.Index(len(entries))
	if r.next <= prev.Index || r.next > last {
		return false, fmt.Errorf("found run (%d, %d], want entry %d: %w",
			prev.Index, last, r.next, storage.ErrCorrupt)
	}

	if r.span.Entries == nil {
		r.span.Prev = prev
		if skip := r.next - prev.Index - 1; skip > 0 {
			r.span.Prev = raft.EntryID{Term: entries[skip-1].Term, Index: r.next - 1}
			entries = entries[skip:]
		}
	} else if prev != r.span.Last() {
		return false, fmt.Errorf("run after %v follows entry %v: %w", prev, r.span.Last(), storage.ErrCorrupt)
	}

	entries = entries[:min(len(entries), int(min(r.upto-r.next+1, math.MaxInt32)))]
	n := r.fit(entries)
	if r.span.Entries == nil {
		r.span.Entries = entries[:n:n]
	} else {
		r.span.Entries = append(r.span.Entries, entries[:n]...)
	}

	r.next += raft.Index(n)
	return n < len(entries) || r.next > r.upto, nil
}

// fit returns how many entries fit, and adds their size. The first entry of a read always fits.
func (r *Reading) fit(entries []raft.Entry) int {
	for i := range entries {
		n := entries[i].Size()
		if r.size+n > r.bytesMax && (i > 0 || r.span.Entries != nil) {
			return i
		}
		r.size += n
	}
	return len(entries)
}
