package resp

import (
	"sync"

	"github.com/raftmark/raftmark/internal/invariant"
)

// Footprint identifies the keys that a late call (see [Conn.BeginLate]) reads. Later writes to those keys must wait for
// the call. The zero Footprint covers all keys.
type Footprint struct {
	one    bool
	bucket uint8
}

// FootprintOf returns the footprint of one key.
func FootprintOf(key []byte) Footprint {
	h := uint32(2166136261) // FNV-1a
	for _, b := range key {
		h = (h ^ uint32(b)) * 16777619
	}
	return Footprint{one: true, bucket: uint8(h ^ h>>8 ^ h>>16 ^ h>>24)}
}

// lateCalls counts the late calls whose replies are not built yet, by footprint. The connection's mutex guards it.
type lateCalls struct {
	rendered sync.Cond // signaled when a count drops or the connection breaks
	all      int
	whole    int // calls with the zero Footprint, which are also counted in lateCalls.all
	buckets  [256]uint32
}

func (l *lateCalls) add(call *Call) {
	if !call.late {
		return
	}
	l.all++
	if call.reads.one {
		l.buckets[call.reads.bucket]++
	} else {
		l.whole++
	}
}

func (l *lateCalls) remove(call *Call) {
	if !call.late {
		return
	}
	call.late = false
	l.all--
	if call.reads.one {
		l.buckets[call.reads.bucket]--
	} else {
		l.whole--
	}
}

func (l *lateCalls) overlaps(f Footprint) bool {
	if !f.one {
		return l.all > 0
	}
	return l.whole > 0 || l.buckets[f.bucket] > 0
}

// BeginLate is like Begin, for a request whose reply is built late: after Complete, and after all earlier replies are
// built. The request therefore sees the effects of earlier requests. Later writes must call [Conn.AwaitLate], so that
// it does not see theirs. No memory is reserved for the reply in advance.
func (c *Conn) BeginLate(call *Call, r Replier, bytes int, reads Footprint) bool {
	invariant.Check(call.conn == nil, "a call was begun twice")
	call.late, call.reads = true, reads
	return c.begin(call, r, bytes)
}

// AwaitLate blocks until the replies to all late calls that overlap the given footprint are built, so that those calls
// cannot see a write that begins afterwards. It returns immediately if there are no such calls, or if the connection is
// broken.
func (c *Conn) AwaitLate(changes Footprint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.broken && c.late.overlaps(changes) {
		c.late.rendered.Wait()
	}
}

// rendered records that the replies to the given calls are built, though not necessarily written.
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
		c.late.remove(call)
	}
	c.late.rendered.Broadcast()
}
