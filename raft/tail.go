package raft

import (
	"slices"

	"github.com/raftmark/raftmark/internal/invariant"
)

// tail is the in-memory end of the log: the entries after prev, including all uncommitted ones. Callers hold slices of
// the tail, so entries are never overwritten or moved. Memory is freed one chunk at a time.
//
// Invariant: chunks are contiguous and not empty.
type tail struct {
	prev   EntryID
	chunks []chunk
	length int // number of entries
	bytes  int // total Entry.Size
}

// chunk is a part of the tail with its own array. Evicted entries stay in memory until the whole chunk is evicted.
type chunk struct {
	prev    Index // index before the first entry
	entries []Entry
	bytes   int // total Entry.Size of the array, including evicted entries
}

// A chunk is full at chunkEntriesMax entries or chunkBytesMax bytes. An appended batch of any size goes into a single
// chunk, so that it can be sent as one slice. Arrays start small, to suit logs with few or large entries.
const (
	chunkEntriesMin = 16
	chunkEntriesMax = 1024
	chunkBytesMax   = 256 << 10
)

func (c *chunk) last() Index { return c.prev + Index(len(c.entries)) }

func (t *tail) lastIndex() Index { return t.prev.Index + Index(t.length) }

func (t *tail) last() EntryID { return t.id(t.lastIndex()) }

// hasTerm reports whether the term of the entry at index is known.
func (t *tail) hasTerm(index Index) bool { return index >= t.prev.Index && index <= t.lastIndex() }

// chunkOf returns the position of the chunk that contains index, which must be in the tail.
func (t *tail) chunkOf(index Index) int {
	if last := len(t.chunks) - 1; index > t.chunks[last].prev {
		return last // common case
	}
	n, _ := slices.BinarySearchFunc(t.chunks, index, func(c chunk, index Index) int { return int(c.last() - index) })
	return n
}

// term returns the term of the entry at index. It requires holds(index).
func (t *tail) term(index Index) Term {
	invariant.Check3(t.hasTerm(index), "term of %d outside of (%v, %d]", index, t.prev, t.lastIndex())
	if index == t.prev.Index {
		return t.prev.Term
	}
	c := &t.chunks[t.chunkOf(index)]
	return c.entries[index-c.prev-1].Term
}

func (t *tail) id(index Index) EntryID { return EntryID{Term: t.term(index), Index: index} }

// after returns the entries after index, up to the end of their chunk. The result is empty only at the end of the tail.
// It requires holds(index).
func (t *tail) after(index Index) []Entry {
	if index == t.lastIndex() {
		return nil
	}
	c := &t.chunks[t.chunkOf(index+1)]
	return c.entries[index-c.prev:]
}

// span returns the entries in (after, upto], limited to entriesMax, bytesMax and one chunk. It returns at least one
// entry unless the range is empty. It requires holds(after) and holds(upto).
func (t *tail) span(after, upto Index, entriesMax, bytesMax int) (s Span, bytes int) {
	entries := t.after(after)
	to := min(len(entries), int(upto-after), entriesMax)
	end := 0
	for end < to {
		size := entries[end].Size()
		if end > 0 && bytes+size > bytesMax {
			break
		}
		bytes += size
		end++
	}
	return Span{Prev: t.id(after), Entries: entries[:end:end]}, bytes
}

// message is like span, but may cross chunk boundaries to fill a message. Full messages matter for a follower that lags
// or is limited to one message in flight.
func (t *tail) message(after, upto Index, entriesMax, bytesMax int) (s Span, bytes int) {
	s, bytes = t.span(after, upto, entriesMax, bytesMax)
	for s.LastIndex() < upto && len(s.Entries) < entriesMax {
		more, size := t.span(s.LastIndex(), upto, entriesMax-len(s.Entries), bytesMax-bytes)
		if bytes+size > bytesMax {
			break
		}
		s.Entries = append(s.Entries, more.Entries...) // allocates, because span returns no spare capacity
		bytes += size
	}
	s.Entries = slices.Clip(s.Entries)
	return s, bytes
}

// size returns the size of the entries (after, upto]. It requires holds(after) and holds(upto).
func (t *tail) size(after, upto Index) int {
	size := 0
	for after < upto {
		entries := t.after(after)
		entries = entries[:min(len(entries), int(upto-after))]
		size += entriesSize(entries)
		after += Index(len(entries))
	}
	return size
}

// append adds the entries of s, which must begin where the tail ends.
func (t *tail) append(s Span) {
	invariant.Check2(s.Prev == t.last(), "append after %v to a tail that ends at %v", s.Prev, t.last())
	if len(s.Entries) == 0 {
		return
	}
	size := entriesSize(s.Entries)
	c := t.chunkWithSpace(len(s.Entries), size)
	c.entries = append(c.entries, s.Entries...)
	c.bytes += size
	t.length += len(s.Entries)
	t.bytes += size
}

// chunkWithSpace returns the last chunk, after adding a new one if the given entries and bytes do not fit.
func (t *tail) chunkWithSpace(entries, size int) *chunk {
	capacity := chunkEntriesMin
	if n := len(t.chunks); n > 0 {
		c := &t.chunks[n-1]
		if len(c.entries)+entries <= cap(c.entries) && c.bytes+size <= chunkBytesMax {
			return c
		}
		capacity = min(2*len(c.entries), chunkEntriesMax)
	}
	capacity = max(capacity, chunkEntriesMin, entries)
	t.chunks = append(t.chunks, chunk{prev: t.lastIndex(), entries: make([]Entry, 0, capacity)})
	return &t.chunks[len(t.chunks)-1]
}

// truncate drops the entries above index. It copies the remainder of a partly truncated chunk, so that slices returned
// earlier stay valid.
func (t *tail) truncate(index Index) {
	t.bytes -= t.size(index, t.lastIndex())
	for len(t.chunks) > 0 && t.chunks[len(t.chunks)-1].last() > index {
		c := &t.chunks[len(t.chunks)-1]
		if keep := int(index) - int(c.prev); keep > 0 {
			c.entries = slices.Clone(c.entries[:keep])
			c.bytes = entriesSize(c.entries)
			break
		}
		*c = chunk{}
		t.chunks = t.chunks[:len(t.chunks)-1]
	}
	t.length = int(index - t.prev.Index)
}

// forget evicts entries from the front, at most up to index, until the rest is within the limits. The uncommitted
// entries at the end, whose count and size are keptEntries and keptBytes, do not count toward the limits.
func (t *tail) forget(index Index, entriesMax, bytesMax, keptEntries, keptBytes int) {
	for t.prev.Index < index && (t.length-keptEntries > entriesMax || t.bytes-keptBytes > bytesMax) {
		c := &t.chunks[0]
		n := 0
		for n < len(c.entries) && c.prev+Index(n) < index &&
			(t.length-keptEntries > entriesMax || t.bytes-keptBytes > bytesMax) {
			t.bytes -= c.entries[n].Size()
			t.length--
			n++
		}
		t.prev = EntryID{Term: c.entries[n-1].Term, Index: c.prev + Index(n)}
		c.entries = c.entries[n:]
		c.prev = t.prev.Index
		if len(c.entries) == 0 {
			t.chunks = slices.Delete(t.chunks, 0, 1)
		}
	}
}

func entriesSize(entries []Entry) int {
	size := 0
	for i := range entries {
		size += entries[i].Size()
	}
	return size
}
