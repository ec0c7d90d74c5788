package loadgen

import (
	"cmp"
	"container/heap"
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"
	"time"
)

// A block is a sequence of entries in the order of completion. Each entry is entryFields varints, about 25 B in all.
// Most are differences from the previous entry of the block, or from another field. No other process reads them.
const (
	blockBytes    = 32 << 10
	entryFields   = 16
	entryBytesMax = entryFields * binary.MaxVarintLen64
)

// Store keeps the blocks of a [Trace], for example in a file.
type Store interface {
	// Put takes ownership of a block. The returned function reads the block, and returns nil if that fails. The
	// operations of such a block count as dropped.
	Put(block []byte) (get func() []byte)
}

// block describes the encoded entries that get returns.
type block struct {
	first, last time.Duration // the minimum intended start, and the maximum of that and the completion time
	n           int
	get         func() []byte
}

// openBlock is the block that is being filled.
type openBlock struct {
	block
	data     []byte
	previous Entry
}

func (b *openBlock) add(e *Entry) {
	if b.n == 0 {
		b.data = make([]byte, 0, blockBytes)
		b.first = e.Intended
		b.last = e.Intended
	}

	b.n++
	b.first = min(b.first, e.Intended)
	b.last = max(b.last, e.Intended, e.Done)
	p := &b.previous
	data := b.data
	class := int64(e.Origin)<<21 | int64(e.Redirects)<<5 | int64(e.Kind)<<3 | int64(e.Outcome)<<1
	if e.Swapped {
		class |= 1
	}

	for _, field := range &[entryFields]int64{
		int64(e.Seq - p.Seq), int64(e.Intended - p.Intended), int64(e.Dispatched - e.Intended),
		int64(e.Sent - e.Dispatched), int64(e.Done - e.Sent), int64(e.Deadline - e.Intended - (p.Deadline - p.Intended)),
		int64(e.Key - p.Key), e.Value - int64(e.Seq), e.Old, int64(e.Node), int64(e.Attempts),
		int64(e.ValueBytes) - int64(p.ValueBytes), class, int64(e.flags),
		int64(e.Conns) - int64(p.Conns), int64(e.Depth) - int64(p.Depth),
	} {
		data = binary.AppendVarint(data, field)
	}
	b.data, b.previous = data, *e
}

// appendDecoded appends the entries of a block.
func appendDecoded(entries []Entry, data []byte) []Entry {
	var e Entry
	var f [entryFields]int64
	for len(data) > 0 {
		for i := range f {
			if b := data[0]; b < 0x80 { // most fields have one byte
				f[i], data = int64(b>>1)^-int64(b&1), data[1:]
				continue
			}
			value, n := binary.Varint(data)
			f[i], data = value, data[n:]
		}

		timeout := e.Deadline - e.Intended + time.Duration(f[5])
		e.Seq, e.Intended, e.Key = e.Seq+uint64(f[0]), e.Intended+time.Duration(f[1]), e.Key+uint64(f[6])
		e.Dispatched = e.Intended + time.Duration(f[2])
		e.Deadline = e.Intended + timeout
		e.Sent = e.Dispatched + time.Duration(f[3])
		e.Done = e.Sent + time.Duration(f[4])
		e.Value, e.Old, e.Node = f[7]+int64(e.Seq), f[8], uint64(f[9])
		e.Attempts, e.Redirects, e.flags = uint16(f[10]), uint16(f[12]>>5), uint8(f[13])
		e.Kind, e.Outcome, e.Swapped = OpKind(f[12]>>3&3), Outcome(f[12]>>1&3), f[12]&1 != 0
		e.Origin = uint8(f[12] >> 21)
		e.ValueBytes += uint32(f[11])
		e.Conns += uint16(f[14])
		e.Depth += uint16(f[15])
		entries = append(entries, e)
	}

	return entries
}

// add stores an entry. The caller holds t.mu, or is the only user of t.
func (t *Trace) add(e *Entry) {
	t.n++
	t.open.add(e)
	if len(t.open.data) <= blockBytes-entryBytesMax {
		return
	}
	b := t.open.closed()
	if t.store != nil {
		b.get = t.store.Put(t.open.data)
	}
	t.blocks = append(t.blocks, b)
	t.open = openBlock{}
}

// closed returns the entries that were added so far, in memory.
func (b *openBlock) closed() block {
	data := b.data
	return block{first: b.first, last: b.last, n: b.n, get: func() []byte { return data }}
}

// blocksOf returns the blocks that may have an operation that was in flight in [from, to).
func (t *Trace) blocksOf(from, to time.Duration) []block {
	t.mu.Lock()
	stored, open := t.blocks, t.open.closed()
	t.mu.Unlock()
	return slices.DeleteFunc(slices.Concat(stored, []block{open}), func(b block) bool {
		return b.n == 0 || b.first >= to || b.last < from
	})
}

// read appends the entries of a block.
func (t *Trace) read(entries []Entry, b block) []Entry {
	data := b.get()
	if data == nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.dropped = max(t.dropped, int64(b.n))
	}
	return appendDecoded(slices.Grow(entries, b.n), data)
}

// Between yields the operations that were scheduled before to, and scheduled or completed at or after from. They are
// sorted by Intended and then by Seq. An entry is valid until the next one is yielded. The memory that this takes
// depends on how many operations overtake one another, not on the length of the trace.
func (t *Trace) Between(from, to time.Duration) iter.Seq[*Entry] {
	return func(yield func(*Entry) bool) {
		blocks := t.blocksOf(from, to)
		slices.SortFunc(blocks, func(a, b block) int { return cmp.Compare(a.first, b.first) })
		var reading, spare cursors
		for len(blocks) > 0 || len(reading) > 0 {
			if len(blocks) > 0 && (len(reading) == 0 || blocks[0].first <= reading[0].entry().Intended) {
				c := &cursor{}
				if n := len(spare); n > 0 {
					c = spare[n-1]
					spare = spare[:n-1]
				}

				c.entries = t.read(c.entries[:0], blocks[0])
				if len(c.entries) > 0 {
					c.sort(blocks[0])
					heap.Push(&reading, c)
				}
				blocks = blocks[1:]
				continue
			}

			c := reading[0]
			if e := c.entry(); e.Intended >= to || (max(e.Intended, e.Done) >= from && !yield(e)) {
				return
			}

			c.at++
			if c.at < len(c.entries) {
				heap.Fix(&reading, 0)
			} else {
				heap.Pop(&reading)
				spare = append(spare, c)
			}
		}
	}
}

func bySchedule(a, b *Entry) int {
	if a.Intended != b.Intended {
		return cmp.Compare(a.Intended, b.Intended)
	}
	return cmp.Compare(a.Seq, b.Seq)
}

// cursor is a position in the sorted entries of a block.
type cursor struct {
	entries []Entry
	order   []uint64 // sort keys, whose low indexBits are an index into entries
	at      int      // in order
}

// A block has at most 1<<indexBits entries, because each field takes at least a byte.
const (
	indexBits = 11
	indexMask = 1<<indexBits - 1
	_         = uint(1<<indexBits - blockBytes/entryFields)
)

func (c *cursor) entry() *Entry { return &c.entries[c.order[c.at]&indexMask] }

// sort moves the cursor to the first of its entries, which are those of b. It sorts integers, which is several times
// faster than moving the entries.
func (c *cursor) sort(b block) {
	coarser := max(0, bits.Len64(uint64(b.last-b.first))+indexBits-64)
	c.at = 0
	c.order = slices.Grow(c.order[:0], len(c.entries))
	for i := range c.entries {
		c.order = append(c.order, uint64(c.entries[i].Intended-b.first)>>coarser<<indexBits|uint64(i))
	}
	slices.Sort(c.order)

	exactly := func(x, y uint64) int { return bySchedule(&c.entries[x&indexMask], &c.entries[y&indexMask]) }
	for rest := c.order; len(rest) > 0; {
		ties := 1
		for ties < len(rest) && rest[ties]>>indexBits == rest[0]>>indexBits {
			ties++
		}
		if ties > 1 {
			slices.SortFunc(rest[:ties], exactly)
		}
		rest = rest[ties:]
	}
}

// cursors implements heap.Interface, with the earliest entry first.
type cursors []*cursor

func (h *cursors) Len() int           { return len(*h) }
func (h *cursors) Less(i, j int) bool { return bySchedule((*h)[i].entry(), (*h)[j].entry()) < 0 }
func (h *cursors) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *cursors) Push(c any)         { *h = append(*h, c.(*cursor)) }
func (h *cursors) Pop() any           { *h = (*h)[:len(*h)-1]; return nil }

// Split distributes the operations over n new traces in the same store, by the index that partOf returns for their key
// number. Each part reports all dropped operations, and no reasons.
func (t *Trace) Split(n int, partOf func(key uint64) int) []*Trace {
	parts := make([]*Trace, n)
	for i := range parts {
		parts[i] = &Trace{run: t.run, max: t.max, store: t.store}
	}

	var entries []Entry
	for _, b := range t.blocksOf(-Forever, Forever) {
		entries = t.read(entries[:0], b)
		for i := range entries {
			parts[partOf(entries[i].Key)].add(&entries[i])
		}
	}

	for _, part := range parts {
		part.dropped = t.Dropped()
	}
	return parts
}
