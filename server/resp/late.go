package resp

import (
	"hash/maphash"
	"slices"
	"sync"

	"github.com/raftmark/raftmark/internal/invariant"
)

// Footprint identifies the keys that a late call (see [Conn.BeginLate]) reads. Later writes to those keys must wait for
// the call. The zero Footprint covers all keys. Package server uses only that one, because a write to any key can
// reveal that an earlier read was late.
type Footprint struct{ hash uint64 }

var footprintSeed = maphash.MakeSeed()

// FootprintOf returns the footprint of one key. The hash is long, because a collision stalls a pipeline for a round of
// replication.
func FootprintOf(key []byte) Footprint { return Footprint{maphash.Bytes(footprintSeed, key)} }

// lateCalls tracks the late requests whose replies are not built yet. The connection's mutex guards it.
type lateCalls struct {
	rendered sync.Cond   // signaled when a request is removed or the connection breaks
	reads    []Footprint // their keys, oldest first
	// counts covers reads[:counted]. Only writes extend it, so a pipeline of reads does not pay for it.
	counts  map[Footprint]int
	counted int
}

// remove removes the n oldest keys.
func (l *lateCalls) remove(n int) {
	for _, f := range l.reads[:min(n, l.counted)] {
		l.counts[f]--
		if l.counts[f] == 0 {
			delete(l.counts, f)
		}
	}
	l.counted = max(0, l.counted-n)
	if n == len(l.reads) {
		l.reads = l.reads[:0]
	} else {
		l.reads = l.reads[n:]
	}
}

func (l *lateCalls) overlaps(f Footprint) bool {
	if f == (Footprint{}) || len(l.reads) == 0 {
		return len(l.reads) > 0
	}
	for ; l.counted < len(l.reads); l.counted++ {
		l.counts[l.reads[l.counted]]++
	}
	return l.counts[f] > 0 || l.counts[Footprint{}] > 0
}

// BeginLate is like Begin, for a request whose reply is built late: after Complete, and after all earlier replies are
// built. The request therefore sees the effects of earlier requests. Later writes must call [Conn.AwaitLate], so that
// it does not see theirs. No memory is reserved for the reply in advance.
func (c *Conn) BeginLate(call *Call, r Replier, bytes int, reads Footprint) bool {
	invariant.Check(call.conn == nil, "a call was begun twice")
	c.Flush()
	call.late, c.keys = true, append(c.keys[:0], reads)
	return c.begin(call, r, bytes)
}

// AwaitLate blocks until the replies to all late calls that overlap the given footprint are built, so that those calls
// cannot see a write that begins afterwards. It returns immediately if there are no such calls, or if the connection is
// broken.
func (c *Conn) AwaitLate(changes Footprint) {
	c.Flush()
	c.awaitLate(changes)
}

func (c *Conn) awaitLate(changes ...Footprint) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for !c.broken && slices.ContainsFunc(changes, c.late.overlaps) {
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
		if call.late && call.answered == call.requests {
			c.late.remove(call.keys) // replies are built in order
			call.late = false
		}
	}
	c.late.rendered.Broadcast()
}
