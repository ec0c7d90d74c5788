package resp

import (
	"hash/crc32"
	"math/bits"
	"sync"

	"github.com/raftmark/raftmark/internal/invariant"
)

// Footprint identifies the keys that a late call (see [Conn.BeginLate]) reads. Later writes to those keys must wait for
// the call. The zero Footprint covers all keys.
type Footprint struct {
	some    bool
	buckets [4]uint64 // if some is set, a bit for each hash bucket that is covered
}

// castagnoli selects the checksum that CPUs compute in hardware.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// FootprintOf returns the footprint of one key.
func FootprintOf(key []byte) Footprint {
	f, bucket := Footprint{some: true}, uint8(crc32.Checksum(key, castagnoli))
	f.buckets[bucket/64] = 1 << (bucket % 64)
	return f
}

func (f *Footprint) add(other Footprint) {
	f.some = f.some && other.some
	for i, word := range other.buckets {
		f.buckets[i] |= word
	}
}

func (f *Footprint) eachBucket(yield func(int) bool) {
	for i, word := range f.buckets {
		for ; word != 0; word &= word - 1 {
			if !yield(64*i + bits.TrailingZeros64(word)) {
				return
			}
		}
	}
}

// lateCalls counts the late calls whose replies are not built yet, by footprint. The connection's mutex guards it.
type lateCalls struct {
	rendered sync.Cond // signaled when a count drops or the connection breaks
	all      int
	whole    int // calls with the zero Footprint, which are also counted in lateCalls.all
	buckets  [256]int32
}

// count adds delta to the counts of a late call.
func (l *lateCalls) count(call *Call, delta int) {
	if !call.late {
		return
	}
	l.all += delta
	if !call.keys.some {
		l.whole += delta
		return
	}
	for bucket := range call.keys.eachBucket {
		l.buckets[bucket] += int32(delta)
	}
}

func (l *lateCalls) overlaps(f Footprint) bool {
	if !f.some || l.all == 0 {
		return l.all > 0
	}
	for bucket := range f.eachBucket {
		if l.buckets[bucket] > 0 {
			return true
		}
	}
	return l.whole > 0
}

// BeginLate is like Begin, for a request whose reply is built late: after Complete, and after all earlier replies are
// built. The request therefore sees the effects of earlier requests. Later writes must call [Conn.AwaitLate], so that
// it does not see theirs. No memory is reserved for the reply in advance.
func (c *Conn) BeginLate(call *Call, r Replier, bytes int, reads Footprint) bool {
	invariant.Check(call.conn == nil, "a call was begun twice")
	call.late, call.keys = true, reads
	return c.begin(call, r, bytes)
}

// AwaitLate blocks until the replies to all late calls that overlap the given footprint are built, so that those calls
// cannot see a write that begins afterwards. It returns immediately if there are no such calls, or if the connection is
// broken.
func (c *Conn) AwaitLate(changes Footprint) {
	c.flush()
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.broken && c.late.overlaps(changes) {
		c.late.rendered.Wait()
	}
}

// rendered records that the replies to the given calls are built, though not necessarily written. It skips a
// batch that has replies left to build.
func (c *Conn) rendered(calls []*Call) {
	late := false
	for _, call := range calls {
		late = late || call.late
	}
	if !late {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, call := range calls {
		if call.answered == call.requests {
			c.late.count(call, -1)
			call.late = false
		}
	}
	c.late.rendered.Broadcast()
}
