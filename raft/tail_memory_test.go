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
	const entriesMax, batchSize = 8192, 500 // not a multiple of batchSize, so the samples cover all array offsets
	node := newSoleLeader(t, raft.Config{TailEntriesMax: entriesMax})
	initialHeap := heapInUse()
	for i := range 4 * entriesMax / batchSize {
		node.core.Propose(commands(batchSize, 1024))
		node.handleReady()
		node.base, node.log, node.sent = node.entryID(node.core.LastIndex()), nil, nil // drop the test driver's references
		if i%3 != 0 {
			continue
		}
		heapBytes := heapInUse() - initialHeap
		tailBytes := node.core.Status().TailBytes
		// The tail stores entries in chunks, and one live entry can retain the whole oldest chunk. The rest of the slack
		// covers the entry arrays.
		if limit := tailBytes + batchSize*1200 + tailBytes/10 + 128<<10; heapBytes > limit {
			t.Fatalf("round %d: got %d KiB of heap with TailBytes at %d KiB, want at most %d KiB", i, heapBytes>>10,
				tailBytes>>10,
				limit>>10)
		}
	}

	if s := node.core.Status(); s.TailEntries != entriesMax {
		t.Fatalf("the tail has %d entries, want its limit of %d", s.TailEntries, entriesMax)
	}
}
