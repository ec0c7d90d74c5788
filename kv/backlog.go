package kv

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/descriptors"
)

// backlog is the pending background work of a [Pebble] state machine.
type backlog struct {
	waiters    atomic.Int32 // callers that cannot continue until tables are written
	dirtyBytes atomic.Int64 // of all flushes in progress
	sublevels  atomic.Int32 // of level 0, before the latest flush
}

// hurry suspends pacing until the returned function is called.
func (b *backlog) hurry() (done func()) {
	b.waiters.Add(1)
	return func() { b.waiters.Add(-1) }
}

const (
	// sublevelsToHurry is the depth of level 0 at which compactions are no longer paced. Under heavy writes, level 0 grows
	// to this depth. Each compaction then merges more flushes, which lowers write amplification.
	sublevelsToHurry = 24
	// pacingSpaceMin is the free space, beyond Options.KeepFreeBytes, below which nothing may delay freeing more.
	pacingSpaceMin = 512 << 20
)

// urgent reports whether pacing is suspended: a caller other than Persist waits, the disk is nearly full, or too much
// work is pending. The last happens well before the cache or level 0 is full.
func (m *Pebble) urgent(category vfs.DiskWriteCategory) bool {
	switch b := &m.backlog; {
	case b.waiters.Load() > 0, m.space.keep > 0 && !m.space.fits(pacingSpaceMin):
		return true
	case category == compactionCategory:
		depth := int(b.sublevels.Load())
		return depth >= sublevelsToCompact && depth >= m.sublevelsAffordable()
	default:
		return b.dirtyBytes.Load() >= 2*int64(m.flushBytes)
	}
}

// sublevelsAffordable returns the depth of level 0 that the node has resources for. Level 0 needs its size in free
// space twice: to grow, and for the output of its compaction. A compaction and a snapshot each keep one table per
// sublevel open.
func (m *Pebble) sublevelsAffordable() int {
	limit, err := descriptors.Limit()
	if err != nil || !m.space.fits(pacingSpaceMin+2*sublevelsToHurry*uint64(m.flushBytes)) {
		return 0
	}
	return min(sublevelsToHurry, descriptors.BudgetOf(limit).Tables/2)
}
