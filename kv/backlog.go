package kv

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// backlog is the pending background work of a [Pebble] state machine.
type backlog struct {
	waiters    atomic.Int32 // callers that cannot continue until tables are written
	dirtyBytes atomic.Int64 // of all flushes in progress

	requested atomic.Bool   // whether a command arrived since the last call of activity
	busyCalls atomic.Uint64 // calls of activity that found a command
	idleSteps atomic.Int64  // consecutive steps of compactions without a command

	// The engine's state before the latest flush.
	sublevels   atomic.Int32 // of level 0
	muchGarbage atomic.Bool  // in blob files
}

func (b *backlog) observe(engine *pebble.Metrics) {
	b.sublevels.Store(engine.Levels[0].Sublevels)
	b.muchGarbage.Store(float64(blobGarbage(engine)) > garbageShareToHurry*float64(engine.BlobFiles.ValueSize))
}

// idleStepsMin is the number of paced steps without a command after which pacing has no command to protect. They take
// about two seconds, which is longer than an election. A clock would also count the time for which a process is paused.
const idleStepsMin = 200

// noteCommand records that a command was applied or read.
func (b *backlog) noteCommand() {
	if !b.requested.Load() { // a store by every reader would contend for the cache line
		b.requested.Store(true)
	}
}

// activity returns a number that changes if a command has arrived since the last call.
func (b *backlog) activity() uint64 {
	if b.requested.Swap(false) {
		b.idleSteps.Store(0)
		b.busyCalls.Add(1)
	}
	return b.busyCalls.Load()
}

// idleAfterStep counts a step of a compaction, and reports whether the state machine is idle.
func (b *backlog) idleAfterStep() bool {
	b.activity()
	return b.idleSteps.Add(1) > idleStepsMin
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
// work is pending. The last happens well before the cache or level 0 is full. Compactions are also not paced while the
// state machine is idle.
func (m *Pebble) urgent(category vfs.DiskWriteCategory) bool {
	switch b := &m.backlog; {
	case b.waiters.Load() > 0, m.space.keep > 0 && !m.space.fits(m.pacingSpaceMin()):
		return true
	case category == compactionCategory: // Pebble starts no rewrite while a compaction is due
		return b.idleAfterStep() || b.sublevels.Load() >= sublevelsToHurry || b.muchGarbage.Load()
	case category == rewriteCategory:
		return b.idleAfterStep() || b.muchGarbage.Load()
	default:
		return b.dirtyBytes.Load() >= 2*int64(m.flushBytes)
	}
}
