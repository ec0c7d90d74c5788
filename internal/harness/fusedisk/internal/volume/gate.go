//go:build linux

package volume

import (
	"sync"
	"syscall"
	"time"
)

// Counts says what came to a volume.
type Counts struct {
	// Syncs are those that were asked for: fsync, fdatasync, msync, and each write with O_SYNC or O_DSYNC.
	Syncs uint64 `json:"syncs"`
	// HeldSyncs are those that had to wait since the start, for a disk that hung or was slow; HeldWrites are the
	// writes, and the changes of names, that had to wait behind a sync that hung.
	HeldSyncs  uint64 `json:"held_syncs"`
	HeldWrites uint64 `json:"held_writes"`
	// Waiting are the operations that wait now.
	Waiting int `json:"waiting"`
}

// gate is where operations wait for a disk that hangs or is slow.
type gate struct {
	mu      sync.Mutex
	stalled bool
	shut    bool
	slow    time.Duration
	changed chan struct{} // closed, and made anew, at each change of the above
	commits int           // syncs and commits of the journal that wait for a disk that hangs
	counts  Counts
}

func newGate() *gate { return &gate{changed: make(chan struct{})} }

// set changes the gate; who waits looks again.
func (g *gate) set(change func(*gate)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change(g)
	close(g.changed)
	g.changed = make(chan struct{})
}

// sync lets a sync through when the disk lets it.
func (g *gate) sync() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.counts.Syncs++
	if !g.shut && (g.stalled || g.slow > 0) {
		g.counts.HeldSyncs++
	}
	g.hang()
	if g.slow > 0 && !g.shut {
		g.delay(g.slow)
		g.hang() // it may hang by now
	}
	return g.open()
}

// commit lets a commit of the journal through that nobody asked for.
func (g *gate) commit() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.hang()
	return g.open()
}

// hang waits while the disk hangs.
func (g *gate) hang() {
	g.commits++
	g.wait(func() bool { return g.stalled })
	g.commits--
}

// linger waits for as long as a slow disk takes, or until the disk changes.
func (g *gate) delay(d time.Duration) {
	late := false
	timer := time.AfterFunc(d, func() { g.set(func(*gate) { late = true }) })
	defer timer.Stop()
	g.wait(func() bool { return !late && g.slow > 0 })
}

// write lets a change through that is not to be durable yet. It needs the disk only while the journal is committed.
func (g *gate) write() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if behind := func() bool { return g.stalled && g.commits > 0 }; behind() && !g.shut {
		g.counts.HeldWrites++
		g.wait(behind)
	}
	return g.open()
}

// wait waits while something holds and the gate is not shut. g.mu is held before and after.
func (g *gate) wait(while func() bool) {
	g.counts.Waiting++
	for while() && !g.shut {
		changed := g.changed
		g.mu.Unlock()
		<-changed
		g.mu.Lock()
	}
	g.counts.Waiting--
}

func (g *gate) open() error {
	if g.shut {
		return syscall.EIO
	}
	return nil
}
