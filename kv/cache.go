package kv

import (
	"bytes"
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"slices"

	"github.com/raftmark/raftmark/internal/invariant"
)

// cache is the write-back hash table in front of Pebble. Records are appended to segments, which hold no pointers and
// are evicted oldest first. An open-addressing index points to the latest record of each key.
//
// Each record carries the epoch in which it was written, and each flush ends an epoch:
//
//	epoch == current              dirty: listed in dirty, and overwritten in place
//	flushed < epoch < current     frozen: a flush reads it without a lock, so a write appends a new record
//	epoch <= flushed              clean: Pebble has it, so it may be evicted or overwritten
//
// Invariant: for a key that is not in the index, Pebble has the latest value. The caller does the locking.
type cache struct {
	segments
	seed  maphash.Seed
	slots slots // linear probing; the length is a power of two
	shift uint  // maps a hash to its first slot
	keys  int

	limit        int // upper bound on size(), enforced by evict
	segmentBytes int
	allocated    int
	spare        []byte // an evicted segment, for reuse

	current, flushed epoch
	dirty            []location
	dirtyBytes       int
	dirtyLargeBytes  int // of the values that belong in a blob file

	// complete is true if every key in Pebble is also in the index, so a cache miss needs no Pebble lookup.
	complete bool
}

// epoch identifies the period between two flushes. Epoch 0 marks records that need no flush: values that were read from
// Pebble, and superseded records.
type epoch uint32

// slot is a key's 32-bit hash, which is never 0, and the location of its record. An empty slot is 0.
type slot uint64

func (s slot) hash() uint32       { return uint32(s >> 32) }
func (s slot) location() location { return location(s) }

// slots is an array of slot values, backed by memory that allocate returned.
type slots []byte

const slotBytes = 8

func (s slots) len() int           { return len(s) / slotBytes }
func (s slots) get(i int) slot     { return slot(binary.LittleEndian.Uint64(s[i*slotBytes:])) }
func (s slots) set(i int, to slot) { binary.LittleEndian.PutUint64(s[i*slotBytes:], uint64(to)) }
func (s slots) next(i int) int     { return (i + 1) & (s.len() - 1) }

// location addresses a record. It packs the low bits of the segment number and the offset, in units of recordAlign.
type location uint32

const (
	segmentBytesMax = 2 << 20 // one huge page; a larger record gets a segment of its own
	recordAlign     = 8
	offsetBits      = 18
	segmentsMax     = 1 << (32 - offsetBits)
	slotBitsMin     = 10
	smallIndexBytes = 512 << 10
	doublingsMax    = 4 // of the index, in one step
	// dirtyOverheadBytes is the memory that a flush needs to list and sort one record.
	dirtyOverheadBytes = 36
)

// segments are the segments that have not been evicted, oldest first.
type segments struct {
	list  []*segment
	first uint64 // segment number of list[0]
}

type segment struct {
	memory []byte
	used   int
	epoch  epoch // latest epoch of its records
}

func (s *segments) position(at location) int {
	return int((uint64(at>>offsetBits) - s.first) % segmentsMax)
}

func (s *segments) record(at location) cacheRecord {
	return s.list[s.position(at)].memory[at%(1<<offsetBits)*recordAlign:]
}

// cacheRecord is an encoded record. Its header has three 4-byte fields: key length with the tombstone bit, value
// length, and epoch. The prefixed key and the value follow.
type cacheRecord []byte

const (
	recordHeaderBytes = 12
	tombstoneBit      = 1 << 31
)

func (r cacheRecord) keyBytes() int    { return int(binary.LittleEndian.Uint32(r) &^ tombstoneBit) }
func (r cacheRecord) valueBytes() int  { return int(binary.LittleEndian.Uint32(r[4:])) }
func (r cacheRecord) tombstone() bool  { return binary.LittleEndian.Uint32(r)&tombstoneBit != 0 }
func (r cacheRecord) epoch() epoch     { return epoch(binary.LittleEndian.Uint32(r[8:])) }
func (r cacheRecord) setEpoch(e epoch) { binary.LittleEndian.PutUint32(r[8:], uint32(e)) }
func (r cacheRecord) key() []byte      { return r[recordHeaderBytes:][:r.keyBytes()] }
func (r cacheRecord) value() []byte    { return r[recordHeaderBytes+r.keyBytes():][:r.valueBytes()] }
func (r cacheRecord) size() int        { return recordSize(r.keyBytes(), r.valueBytes()) }

func recordSize(keyBytes, valueBytes int) int {
	return (recordHeaderBytes + keyBytes + valueBytes + recordAlign - 1) &^ (recordAlign - 1)
}

// change is a new value for a key, or a tombstone. A tombstone's value is empty or encodes the size of the deleted key
// and value.
type change struct {
	prefix     byte
	key, value []byte
	tombstone  bool
}

func (ch *change) size() int { return recordSize(1+len(ch.key), len(ch.value)) }

func (ch *change) writeTo(r cacheRecord, e epoch) {
	keyBytes := uint32(1 + len(ch.key))
	if ch.tombstone {
		keyBytes |= tombstoneBit
	}
	binary.LittleEndian.PutUint32(r, keyBytes)
	binary.LittleEndian.PutUint32(r[4:], uint32(len(ch.value)))
	r.setEpoch(e)
	r[recordHeaderBytes] = ch.prefix
	copy(r[recordHeaderBytes+1:], ch.key)
	copy(r[recordHeaderBytes+1+len(ch.key):], ch.value)
}

func newCache(limit int, complete bool) *cache {
	return &cache{
		seed:         maphash.MakeSeed(),
		slots:        allocate(slotBytes << slotBitsMin),
		shift:        32 - slotBitsMin,
		limit:        limit,
		segmentBytes: min(segmentBytesMax, limit/16),
		current:      1,
		complete:     complete,
	}
}

// size returns the memory used by the segments and the index. The index never shrinks, so it is counted as at most half
// of the limit.
func (c *cache) size() int { return c.allocated + min(len(c.slots), c.limit/2) }

func (c *cache) hash(key []byte) uint32 { return uint32(maphash.Bytes(c.seed, key)) | 1 }

// find returns the slot and the record of a key. If the key is absent, it returns the insertion slot and nil.
func (c *cache) find(hash uint32, prefix byte, key []byte) (int, cacheRecord) {
	for i := int(hash >> c.shift); ; i = c.slots.next(i) {
		switch s := c.slots.get(i); {
		case s == 0:
			return i, nil
		case s.hash() == hash:
			if r := c.record(s.location()); r.key()[0] == prefix && bytes.Equal(r.key()[1:], key) {
				return i, r
			}
		}
	}
}

// get looks up a client key. If known is false, the caller must look the key up in Pebble. The value is valid until the
// cache is next modified.
func (c *cache) get(key []byte) (value []byte, found, known bool) {
	switch _, r := c.find(c.hash(key), prefixData, key); {
	case r == nil:
		return nil, false, c.complete
	case r.tombstone():
		return nil, false, true
	default:
		return r.value(), true, true
	}
}

// put stores a change for the next flush.
func (c *cache) put(ch *change) {
	hash := c.hash(ch.key)
	i, old := c.find(hash, ch.prefix, ch.key)
	at := c.slots.get(i).location()
	listed := old != nil && old.epoch() == c.current

	// Do not overwrite a clean record in the older half of the cache. It would be dirty and close to eviction, which
	// forces an early flush (see dirtyRecordsAging).
	writable := listed || (old != nil && old.epoch() <= c.flushed && c.position(at) >= c.oldest(2))
	if writable && old.size() == ch.size() {
		ch.writeTo(old, c.current)
		if listed {
			return
		}
	} else {
		if listed {
			old.setEpoch(0)
		}
		at = c.append(ch, c.current)
		c.link(i, hash, at)
	}

	c.list[c.position(at)].epoch = c.current
	c.dirty = append(c.dirty, at)
	c.dirtyBytes += ch.size() + dirtyOverheadBytes
	if len(ch.value) >= separatedBytesMin && ch.prefix == prefixData {
		c.dirtyLargeBytes += len(ch.value)
	}
}

func (c *cache) nearlyFull() bool { return c.size() > c.limit/8*7 }

// oldest returns the number of segments in the oldest 1/parts of the cache, or 0 if the cache is not nearly full.
func (c *cache) oldest(parts int) int {
	if !c.nearlyFull() {
		return 0
	}
	return (len(c.list) + parts - 1) / parts
}

// dirtyRecordsAging reports whether any dirty record is close to eviction, in which case a flush should start.
func (c *cache) dirtyRecordsAging() bool {
	return slices.ContainsFunc(c.list[:c.oldest(4)], func(s *segment) bool { return s.epoch == c.current })
}

// mark returns the number of the newest segment. The fill method uses it to detect writes made after a cache miss.
func (c *cache) mark() uint64 { return c.first + uint64(max(0, len(c.list)-1)) }

// fill caches a value that was read from Pebble after a cache miss. mark is the result of c.mark at the time of the
// miss. fill does nothing if the key may have been written since, or if eviction would require a flush.
func (c *cache) fill(ch *change, mark uint64) {
	if !c.evict() || c.first > mark { // a later write would be in a segment from mark on
		return
	}
	hash := c.hash(ch.key)
	if i, old := c.find(hash, ch.prefix, ch.key); old == nil {
		c.link(i, hash, c.append(ch, 0))
	}
}

func (c *cache) append(ch *change, e epoch) location {
	size := ch.size()
	if n := len(c.list); n == 0 || c.list[n-1].used+size > c.segmentBytes {
		invariant.Check(n < segmentsMax, "the cache has %d segments", n)
		s := &segment{}
		if size <= len(c.spare) {
			s.memory = c.spare
			c.spare = nil
		} else {
			s.memory = allocate(max(size, c.segmentBytes))
		}
		c.list = append(c.list, s)
		c.allocated += len(s.memory)
	}

	last := len(c.list) - 1
	s := c.list[last]
	at := location(c.first+uint64(last))<<offsetBits | location(s.used/recordAlign)
	ch.writeTo(s.memory[s.used:], e)
	s.used += size
	return at
}

// link makes slot i point to a record, and grows the index when it is three quarters full.
//
// Rehashing stalls all nodes at the same log index, for tens of milliseconds if the index is large. So an index that
// outgrows smallIndexBytes grows by up to doublingsMax at once, to a sixteenth of the limit. That is enough for values
// of 128 B. The index of a nearly full cache may fill up to seven eighths, because eviction will soon bound the keys.
func (c *cache) link(i int, hash uint32, at location) {
	if c.slots.get(i) == 0 {
		c.keys++
	}

	c.slots.set(i, slot(hash)<<32|slot(at))
	if c.keys <= c.slots.len()/4*3 || (c.keys <= c.slots.len()/8*7 && c.nearlyFull()) {
		return
	}

	old := c.slots
	doublings := 1
	if len(old) >= smallIndexBytes {
		doublings = min(max(1, bits.Len(uint(c.limit/16/len(old)))-1), doublingsMax)
	}
	c.slots, c.shift = allocate(len(old)<<doublings), c.shift-uint(doublings)

	for j := range old.len() {
		if s := old.get(j); s != 0 {
			for i = int(s.hash() >> c.shift); c.slots.get(i) != 0; {
				i = c.slots.next(i)
			}
			c.slots.set(i, s)
		}
	}
	free(old)
}

// unlink empties slot i, and moves later slots back so that no probe sequence has a gap.
func (c *cache) unlink(i int) {
	mask := c.slots.len() - 1
	for j := c.slots.next(i); c.slots.get(j) != 0; j = c.slots.next(j) {
		if s := c.slots.get(j); (j-int(s.hash()>>c.shift))&mask >= (j-i)&mask {
			c.slots.set(i, s)
			i = j
		}
	}
	c.slots.set(i, 0)
	c.keys--
}

// headroom returns the bytes that can be added before eviction needs a flush.
func (c *cache) headroom() int {
	bytes := c.limit - c.size()
	for i := 0; i < len(c.list) && c.list[i].epoch <= c.flushed; i++ {
		bytes += len(c.list[i].memory)
	}
	return bytes
}

// evict drops the oldest segments until the cache is within its limit. It returns false if that needs a flush first.
func (c *cache) evict() bool {
	for c.size() > c.limit && len(c.list) > 0 {
		s := c.list[0]
		if s.epoch > c.flushed {
			return false
		}

		for offset := 0; offset < s.used; {
			r := cacheRecord(s.memory[offset:])
			i, latest := c.find(c.hash(r.key()[1:]), r.key()[0], r.key()[1:])
			if latest != nil && &latest[0] == &r[0] {
				c.unlink(i)
			}
			offset += r.size()
		}

		c.list = slices.Delete(c.list, 0, 1)
		c.first++
		c.complete = false
		c.allocated -= len(s.memory)
		if c.spare == nil && len(s.memory) == c.segmentBytes {
			c.spare = s.memory
		} else {
			free(s.memory)
		}
	}

	return true
}

// frozen holds the records of a finished epoch. They are immutable until the epoch is marked as flushed.
type frozen struct {
	segments
	epoch   epoch
	records []location // includes records that were superseded within the epoch

	mostlyLarge     bool // values that belong in a blob file make up most of the records
	supersededBytes int  // set by sorted; counted like cache.dirtyBytes
}

// freeze ends the current epoch.
func (c *cache) freeze() frozen {
	f := frozen{list: slices.Clone(c.list), first: c.first, epoch: c.current, records: c.dirty}
	f.mostlyLarge = 2*c.dirtyLargeBytes > c.dirtyBytes
	c.current++
	c.dirty = nil
	c.dirtyBytes = 0
	c.dirtyLargeBytes = 0
	return f
}

// close frees the memory. No flush may be running.
func (c *cache) close() {
	for _, s := range c.list {
		free(s.memory)
	}
	if c.spare != nil {
		free(c.spare)
	}
	free(c.slots)
	*c = cache{}
}
