package kv

import (
	"bytes"
	"encoding/binary"
	"iter"
	"slices"
)

// sortItem holds a record's location and eight bytes of its key. Sorting by these inline bytes avoids a CPU cache miss
// per comparison.
type sortItem struct {
	digits uint64
	at     location
}

const (
	// The radix sort falls back to comparing whole keys for fewer than sortItemsMin records, or if the keys share a prefix
	// of sortDepthMax bytes.
	sortItemsMin = 64
	sortDepthMax = 256
)

// sorted yields the latest record of each key, in key order.
func (f *frozen) sorted() iter.Seq[cacheRecord] {
	items := make([]sortItem, 0, len(f.records))
	var shared []byte // the prefix of all keys; skipping it saves the sort a pass over the records per eight bytes
	for _, at := range f.records {
		r := f.record(at)
		if r.epoch() != f.epoch {
			f.supersededBytes += r.size() + dirtyOverheadBytes
			continue
		}
		if len(items) == 0 {
			shared = r.key()
		}
		shared, items = commonPrefix(shared, r.key()), append(items, sortItem{at: at})
	}

	f.sort(items, make([]sortItem, len(items)), len(shared))
	return func(yield func(cacheRecord) bool) {
		var records [prefetchRecords]cacheRecord
		for chunk := range slices.Chunk(items, prefetchRecords) {
			for i, item := range chunk {
				records[i] = f.record(item.at)
			}
			prefetchHeads(records[:len(chunk)])
			for _, r := range records[:len(chunk)] {
				if !yield(r[:r.size()]) {
					return
				}
			}
		}
	}
}

// commonPrefix returns the longest prefix of a that is also a prefix of b.
func commonPrefix(a, b []byte) []byte {
	if bytes.HasPrefix(b, a) {
		return a
	}
	n := 0
	for n < len(b) && a[n] == b[n] {
		n++
	}
	return a[:n]
}

// sort orders items by key. The first depth bytes of all keys, padded with zeros, must be equal. spare is scratch space
// of the same length as items.
func (f *frozen) sort(items, spare []sortItem, depth int) {
	if len(items) < sortItemsMin || depth >= sortDepthMax {
		slices.SortFunc(items, func(a, b sortItem) int { return bytes.Compare(f.record(a.at).key(), f.record(b.at).key()) })
		return
	}

	for i := range items {
		var digits [8]byte
		key := f.record(items[i].at).key()
		copy(digits[:], key[min(depth, len(key)):])
		items[i].digits = binary.BigEndian.Uint64(digits[:])
	}

	radixSort(items, spare)
	for len(items) > 0 {
		n := 1
		for n < len(items) && items[n].digits == items[0].digits {
			n++
		}
		if n > 1 {
			f.sort(items[:n], spare[:n], depth+8)
		}
		items = items[n:]
	}
}

// radixSort orders items by their digits, with one pass for each byte in which they differ.
func radixSort(items, spare []sortItem) {
	var differing uint64
	for _, item := range items {
		differing |= item.digits ^ items[0].digits
	}

	from := items
	to := spare
	for shift := 0; shift < 64; shift += 8 {
		if byte(differing>>shift) == 0 {
			continue
		}

		var next [256]int
		for _, item := range from {
			next[byte(item.digits>>shift)]++
		}

		start := 0
		for digit, count := range next {
			next[digit], start = start, start+count
		}

		for _, item := range from {
			digit := byte(item.digits >> shift)
			to[next[digit]] = item
			next[digit]++
		}
		from, to = to, from
	}

	copy(items, from)
}
