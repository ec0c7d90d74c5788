//go:build linux

package volume

import (
	"sync"
	"syscall"
	"time"
)

// Counts holds a volume's operation counters.
type Counts struct {
	// Syncs counts the requested syncs: fsync, fdatasync, msync, and each write with O_SYNC or O_DSYNC.
	Syncs uint64 `json:"syncs"`
	// HeldSyncs counts the syncs that a stalled or slow disk delayed. HeldWrites counts the writes and directory
	// operations that blocked behind a stalled sync.
	HeldSyncs  uint64 `json:"held_syncs"`
	HeldWrites uint64 `json:"held_writes"`
	// Waiting is the number of operations that are blocked now.
	Waiting int `json:"waiting"`
}

// gate blocks operations while the disk is stalled or slow.
type gate struct {
	mu      sync.Mutex
	stalled bool
	shut    bool
	slow    func() time.Duration // draws the delay of a sync; nil unless the disk is slow
	changed chan struct{}        // closed and replaced whenever the fields above change
	commits int                  // syncs and journal commits that a stall is blocking
	counts  Counts
}

func newGate() *gate { return &gate{changed: make(chan struct{})} }

// set applies a change to the gate's state, and wakes all waiters.
func (g *gate) set(change func(*gate)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change(g)
	close(g.changed)
	g.changed = make(chan struct{})
}

// sync blocks a sync for as long as the injected fault requires.
func (g *gate) sync() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.counts.Syncs++
	if !g.shut && (g.stalled || g.slow != nil) {
		g.counts.HeldSyncs++
	}
	g.hang()
	if g.slow != nil && !g.shut {
		g.delay(g.slow())
		g.hang() // the disk may have stalled in the meantime
	}
	return g.open()
}

// commit blocks a periodic journal commit during a stall.
func (g *gate) commit() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.hang()
	return g.open()
}

// hang waits while the disk is stalled.
func (g *gate) hang() {
	g.commits++
	g.wait(func() bool { return g.stalled })
	g.commits--
}

// delay waits for d, or until the disk is healed.
func (g *gate) delay(d time.Duration) {
	late := false
	timer := time.AfterFunc(d, func() { g.set(func(*gate) { late = true }) })
	defer timer.Stop()
	g.wait(func() bool { return !late && g.slow != nil })
}

// write is called before each unsynced change. It blocks only while a sync or a journal commit is stalled.
func (g *gate) write() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if behind := func() bool { return g.stalled && g.commits > 0 }; behind() && !g.shut {
		g.counts.HeldWrites++
		g.wait(behind)
	}
	return g.open()
}

// wait blocks while the condition is true and the gate is not shut. g.mu must be held, and is released during the wait.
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
