package procs

import (
	"os"
	"runtime"
	"sync"
	"time"
)

// Limiter keeps GOMAXPROCS at 1 while it has no borrowers. A nil Limiter does nothing.
type Limiter struct {
	all int // GOMAXPROCS before Share

	mu        sync.Mutex
	borrowers int
}

// Share returns a Limiter if the host runs at least as many nodes as it has CPUs, and the environment variable
// GOMAXPROCS is not set. Otherwise it returns nil. The caller is the first borrower.
func Share(nodes int) *Limiter {
	if all := runtime.GOMAXPROCS(0); nodes >= max(all, 2) && os.Getenv("GOMAXPROCS") == "" {
		return &Limiter{all: all, borrowers: 1}
	}
	return nil
}

// Borrow gives the process all its Ps until the matching [Limiter.Return].
func (l *Limiter) Borrow() { l.add(1) }

// Return ends a [Limiter.Borrow].
func (l *Limiter) Return() { l.add(-1) }

func (l *Limiter) add(n int) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.borrowers += n; l.borrowers > 0 {
		runtime.GOMAXPROCS(l.all)
	} else {
		runtime.GOMAXPROCS(1)
	}
}

// YieldIfSingle lets the other runnable goroutines run if there is only one P. Call it before a blocking system call.
func YieldIfSingle() {
	if runtime.GOMAXPROCS(0) == 1 {
		runtime.Gosched()
	}
}

// Blocking borrows the Ps for as long as a repeated system call, such as fsync, is slow. The runtime lets a call keep
// its P for up to about a millisecond. Blocking is not safe for concurrent use.
type Blocking struct {
	Limiter *Limiter
	slow    int
}

const (
	slowCall  = 2 * time.Millisecond
	slowCalls = 8 // in a row, before the Ps are borrowed
)

// Took records the duration of a call. Took(0) releases any borrowed Ps.
func (b *Blocking) Took(d time.Duration) {
	switch {
	case d < slowCall:
		if b.slow == slowCalls {
			b.Limiter.Return()
		}
		b.slow = 0
	case b.slow < slowCalls:
		if b.slow++; b.slow == slowCalls {
			b.Limiter.Borrow()
		}
	}
}

// Handle passes a Limiter through the options of public packages without adding its methods to their API.
type Handle struct{ limiter *Limiter }

// Handle returns the handle of l, which may be nil.
func (l *Limiter) Handle() Handle { return Handle{l} }

// Of returns the Limiter of h, or nil.
func Of(h Handle) *Limiter { return h.limiter }
