package kv

import (
	"runtime"

	"github.com/raftmark/raftmark/raft"
)

// The cache is much larger than the CPU's caches, so a lookup waits for memory twice: for the slot, and then for the
// record. The CPU overlaps those waits only in a short loop of independent loads. Go has no prefetch instruction, so
// this file uses ordinary loads, and runtime.KeepAlive keeps the compiler from removing them.

const (
	// prefetchRecords is how many records are loaded together.
	prefetchRecords = 32
	cacheLineBytes  = 64
)

// prefetchEntries prefetches the keys of the commands in entries. It skips read-only commands unless reads is true.
func (c *cache) prefetchEntries(entries []raft.Entry, reads bool) {
	if len(entries) < 2 {
		return
	}

	var (
		command Command
		buffer  [prefetchRecords][]byte
	)
	keys := buffer[:0]
	for i := range entries {
		e := &entries[i]
		if e.Kind != raft.EntryCommand || (!reads && ReadOnly(e.Data)) || command.Decode(e.Data) != nil {
			continue
		}
		key := command.Key
		if len(command.Keys) > 0 {
			key = command.Keys[0]
		}
		keys = append(keys, key)
		if len(keys) == prefetchRecords {
			c.prefetch(keys)
			keys = keys[:0]
		}
	}

	c.prefetch(keys)
}

// prefetch loads the slots and the records of the first prefetchRecords keys.
func (c *cache) prefetch(keys [][]byte) {
	var (
		hashBuffer   [prefetchRecords]uint32
		recordBuffer [prefetchRecords]cacheRecord
	)
	hashes := hashBuffer[:min(len(keys), prefetchRecords)]
	records := recordBuffer[:0]
	for i := range hashes {
		hashes[i] = c.hash(keys[i])
	}

	c.prefetchSlots(hashes)
	for _, hash := range hashes {
		for i := int(hash >> c.shift); c.slots.get(i) != 0; i = c.slots.next(i) {
			if s := c.slots.get(i); s.hash() == hash {
				records = append(records, c.record(s.location()))
				break
			}
		}
	}
	prefetchHeads(records)
}

// prefetchSlots loads the first slot of each hash.
func (c *cache) prefetchSlots(hashes []uint32) {
	var sum slot
	for _, hash := range hashes {
		sum += c.slots.get(int(hash >> c.shift))
	}
	runtime.KeepAlive(sum)
}

// prefetchHeads loads the first three cache lines of each record. The CPU's own prefetcher follows a longer record.
func prefetchHeads(records []cacheRecord) {
	var sum byte
	for _, r := range records {
		last := len(r) - 1
		sum += r[0] + r[min(last, cacheLineBytes)] + r[min(last, 2*cacheLineBytes)]
	}
	runtime.KeepAlive(sum)
}
