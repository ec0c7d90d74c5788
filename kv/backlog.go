package kv

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// backlog is the pending background work of a [Pebble] state machine.
type backlog struct {
	waiters    atomic.Int32 // callers that cannot continue until tables are written
	dirtyBytes atomic.Int64 // of all flushes in progress
	sublevels  atomic.Int32 // of level 0, before the latest flush
}

// suspendPacing suspends pacing until the returned function is called.
func (b *backlog) suspendPacing() (done func()) {
	b.waiters.Add(1)
	return func() { b.waiters.Add(-1) }
}

// pacingSpaceMin returns the free space, beyond Options.KeepFreeBytes, below which nothing may delay freeing more. It
// leaves space to compact a level 0 of sublevelsToHurry flushes.
func (m *Pebble) pacingSpaceMin() int { return max(512<<20, 2*sublevelsToHurry*m.flushBytes) }

// urgent reports whether pacing is suspended: a caller other than Persist waits, the disk is nearly full, or too much
// work is pending. The last happens well before the cache or level 0 is full.
func (m *Pebble) urgent(category vfs.DiskWriteCategory) bool {
	switch b := &m.backlog; {
	case b.waiters.Load() > 0, m.space.keep > 0 && !m.space.fits(m.pacingSpaceMin()):
		return true
	case category == compactionCategory:
		return b.sublevels.Load() >= sublevelsToHurry
	default:
		return b.dirtyBytes.Load() >= 2*int64(m.flushBytes)
	}
}
