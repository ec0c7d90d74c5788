package runs

import (
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
)

// BytesMax is the maximum encoded size of a [Run], unless the run consists of a single larger entry.
const BytesMax = 1 << 20

// Run is a sequence of consecutive entries that are stored together.
type Run struct {
	Prev, Last raft.EntryID
	// Bytes is the length of the entries' encoding.
	Bytes int

	pieces []piece
}

// Count returns how many entries the run has.
func (r Run) Count() int { return int(r.Last.Index - r.Prev.Index) }

// AppendTo appends the entries' encoding to dst.
func (r Run) AppendTo(dst []byte) []byte {
	before := len(dst)
	for _, p := range r.pieces {
		if p.encoded != nil {
			dst = append(dst, p.encoded...)
		} else {
			dst = raft.AppendEntries(dst, p.entries)
		}
	}

	encoded := dst[before:]
	invariant.Check(len(encoded) == r.Bytes, "run of %d bytes, planned %d", len(encoded), r.Bytes)
	if invariant.Enabled {
		decoded, err := raft.DecodeEntries(encoded, r.Count())
		invariant.Check(err == nil, "encoding of %d entries: %v", r.Count(), err)
		invariant.Check(decoded[r.Count()-1].Term == r.Last.Term, "encoding of other entries")
	}
	return dst
}

// Cutter splits spans into runs. It reuses its buffers between calls.
type Cutter struct {
	pieces []piece
	runs   []Run
}

// Cut splits consecutive spans into runs. The result is valid until the next Cut or Clear.
func (c *Cutter) Cut(spans []raft.Span) []Run {
	c.pieces = cutPieces(spans, c.pieces[:0])
	c.runs = c.runs[:0]
	if len(spans) == 0 {
		return nil
	}

	prev := spans[0].Prev
	for from := 0; from < len(c.pieces); {
		to := from + 1
		size := c.pieces[from].size
		for to < len(c.pieces) && size+c.pieces[to].size <= BytesMax {
			size += c.pieces[to].size
			to++
		}
		run := Run{Prev: prev, Last: prev, Bytes: size, pieces: c.pieces[from:to]}
		for _, p := range run.pieces {
			run.Last.Index += raft.Index(len(p.entries))
			run.Last.Term = p.entries[len(p.entries)-1].Term
		}
		c.runs = append(c.runs, run)
		prev = run.Last
		from = to
	}

	return c.runs
}

// Clear drops the references to the entries.
func (c *Cutter) Clear() {
	clear(c.pieces)
	clear(c.runs)
}

// piece is a part of a span that goes into one run.
type piece struct {
	entries []raft.Entry
	encoded []byte // the entries' encoding, if already available
	size    int    // encoded size in bytes
}

// cutPieces cuts the spans so that a piece exceeds BytesMax only when it is a single entry.
func cutPieces(spans []raft.Span, pieces []piece) []piece {
	for _, s := range spans {
		if s.Encoded != nil && len(s.Encoded) <= BytesMax {
			pieces = append(pieces, piece{entries: s.Entries, encoded: s.Encoded, size: len(s.Encoded)})
			continue
		}
		pieces = cutSpan(s, pieces)
	}
	return pieces
}

func cutSpan(s raft.Span, pieces []piece) []piece {
	from := 0
	size := 0
	offset := 0
	emit := func(to int) {
		p := piece{entries: s.Entries[from:to], size: size}
		if s.Encoded != nil {
			p.encoded = s.Encoded[offset : offset+size]
		}
		pieces = append(pieces, p)
		from = to
		offset += size
		size = 0
	}

	for i := range s.Entries {
		n := raft.EncodedBytes(s.Entries[i : i+1])
		if size > 0 && size+n > BytesMax {
			emit(i)
		}
		size += n
	}

	emit(len(s.Entries))
	return pieces
}
