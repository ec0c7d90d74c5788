package procs

import (
	"os"
	"runtime"
	"sync"
	"time"
)

// BlockedMax is the number of system calls that can block at once between [Limiter.BeginBlocking] and
// [Limiter.EndBlocking], without keeping other goroutines from running.
const BlockedMax = 64

// Limiter sets GOMAXPROCS. If the node shares its CPUs, that is 1, except between calls to [Limiter.Borrow] and
// [Limiter.Return]. A nil Limiter does nothing.
type Limiter struct {
	all    int // original value of GOMAXPROCS
	shared bool

	mu        sync.Mutex
	borrowers int
	blockers  int
}

// New returns the Limiter of a process on a host with the given number of nodes, or nil if the environment variable
// GOMAXPROCS is set. The Limiter starts as if Borrow had been called once, so the caller must call Return.
func New(nodes int) *Limiter {
	if os.Getenv("GOMAXPROCS") != "" {
		return nil
	}
	all := runtime.GOMAXPROCS(0)
	return &Limiter{all: all, shared: nodes >= max(all, 2), borrowers: 1}
}

// Shared reports whether the host runs at least as many nodes as it has CPUs.
func (l *Limiter) Shared() bool { return l != nil && l.shared }

// Range returns the usual GOMAXPROCS, and its value while a caller borrows.
func (l *Limiter) Range() (usual, borrowed int) {
	switch {
	case l == nil:
		all := runtime.GOMAXPROCS(0)
		return all, all
	case l.shared:
		return 1, l.all
	default:
		return l.all, l.all
	}
}

// Borrow restores the original GOMAXPROCS until the matching [Limiter.Return].
func (l *Limiter) Borrow() { l.addBorrowers(1) }

// Return undoes one call to [Limiter.Borrow].
func (l *Limiter) Return() { l.addBorrowers(-1) }

func (l *Limiter) addBorrowers(n int) {
	if !l.Shared() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.borrowers += n
	l.apply()
}

// BeginBlocking adds [BlockedMax] Ps until the matching [Limiter.EndBlocking], for system calls that block
// concurrently, such as reads from a slow disk.
//
// A blocked call keeps its P until the runtime's monitor thread has found it in that call twice. That thread sleeps for
// at least the timer slack in between, so each P can start only a few calls per millisecond.
func (l *Limiter) BeginBlocking() { l.addBlockers(1) }

// EndBlocking undoes one call to [Limiter.BeginBlocking].
func (l *Limiter) EndBlocking() { l.addBlockers(-1) }

func (l *Limiter) addBlockers(n int) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.blockers += n
	l.apply()
}

func (l *Limiter) apply() {
	switch {
	case l.blockers > 0:
		runtime.GOMAXPROCS(l.all + BlockedMax)
	case !l.shared:
		runtime.SetDefaultGOMAXPROCS() // follows the container's CPU limit again
	case l.borrowers > 0:
		runtime.GOMAXPROCS(l.all)
	default:
		runtime.GOMAXPROCS(1)
	}
}

// YieldIfSingle lets the other runnable goroutines run if there is only one P. Call it before a blocking system call.
func YieldIfSingle() {
	if runtime.GOMAXPROCS(0) == 1 {
		runtime.Gosched()
	}
}

// Blocking restores GOMAXPROCS while a repeated system call, such as fsync, is slow. This is needed because a blocked
// call can hold its P for up to about a millisecond. Blocking is not safe for concurrent use.
type Blocking struct {
	Limiter *Limiter
	slow    int
}

const (
	slowCall  = 2 * time.Millisecond
	slowCalls = 8 // consecutive slow calls after which GOMAXPROCS is restored
)

// Took records the duration of a call. Took(0) undoes any increase of GOMAXPROCS that b has requested.
func (b *Blocking) Took(d time.Duration) {
	switch {
	case d < slowCall:
		if b.slow == slowCalls {
			b.Limiter.Return()
		}
		b.slow = 0
	case b.slow < slowCalls:
		b.slow++
		if b.slow == slowCalls {
			b.Limiter.Borrow()
		}
	}
}
