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

// The heap usage of the in-memory log tail stays close to Status.TailBytes, both while the tail fills and while it
// evicts entries. An array that is only resliced from the front would retain the data of all evicted entries.
func TestEvictedEntriesAreReleased(t *testing.T) {
	const kept, batch = 8192, 500 // kept is not a multiple of batch, so the samples cover all array offsets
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
		// One live entry can retain the whole oldest chunk (see raft.Config). The rest of the slack covers the entry arrays.
		if limit := counted + batch*1200 + counted/10 + 128<<10; held > limit {
			t.Fatalf("round %d: got %d KiB of heap with TailBytes at %d KiB, want at most %d KiB", i, held>>10, counted>>10,
				limit>>10)
		}
	}
	if s := l.core.Status(); s.TailEntries != kept {
		t.Fatalf("the tail has %d entries, want its limit of %d", s.TailEntries, kept)
	}
}
