//go:build !race

package raft_test

import (
	"runtime"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func heapInUse() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// The tail's heap usage stays close to the bytes that it accounts for (L7): while it fills, while entries pass through
// it, and at the end. An array that is only resliced from the front would retain the data of all evicted entries.
func TestEvictedEntriesAreReleased(t *testing.T) {
	const kept, batch = 8192, 500 // batch does not divide kept, so samples hit all offsets of an array
	l := newSoleLeader(t, raft.Config{TailEntriesMax: kept})
	before := heapInUse()
	for i := range 4 * kept / batch {
		l.core.Propose(commands(batch, 1024))
		l.handleReady()
		l.base, l.log, l.sent = l.id(l.core.LastIndex()), nil, nil // drop the driver's references, leaving only the core's
		if i%3 != 0 {
			continue
		}
		held, counted := heapInUse()-before, l.core.Status().TailBytes
		// The first chunk may be retained for a single entry (see raft.Config). The other terms cover the arrays themselves.
		if limit := counted + batch*1200 + counted/10 + 128<<10; held > limit {
			t.Fatalf("round %d: %d KiB in use for %d KiB counted, want at most %d", i, held>>10, counted>>10, limit>>10)
		}
	}
	if s := l.core.Status(); s.TailEntries != kept {
		t.Fatalf("the tail has %d entries, want its limit of %d", s.TailEntries, kept)
	}
}
