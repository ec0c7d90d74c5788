package procs

import (
	"os"
	"runtime"
	"sync"
	"time"
)

// Limiter keeps GOMAXPROCS at 1, except between calls to [Limiter.Borrow] and [Limiter.Return]. A nil Limiter does
// nothing.
type Limiter struct {
	all int // original value of GOMAXPROCS

	mu        sync.Mutex
	borrowers int
}

// Share returns a Limiter if the host runs at least as many nodes as it has CPUs, and the environment variable
// GOMAXPROCS is not set. Otherwise it returns nil. The Limiter starts as if Borrow had been called once, so the caller
// must call Return.
func Share(nodes int) *Limiter {
	if all := runtime.GOMAXPROCS(0); nodes >= max(all, 2) && os.Getenv("GOMAXPROCS") == "" {
		return &Limiter{all: all, borrowers: 1}
	}
	return nil
}

// Range returns the usual GOMAXPROCS, and its value while a caller borrows.
func (l *Limiter) Range() (usual, borrowed int) {
	if l == nil {
		all := runtime.GOMAXPROCS(0)
		return all, all
	}
	return 1, l.all
}

// Borrow restores the original GOMAXPROCS until the matching [Limiter.Return].
func (l *Limiter) Borrow() { l.add(1) }

// Return undoes one call to [Limiter.Borrow].
func (l *Limiter) Return() { l.add(-1) }

func (l *Limiter) add(n int) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.borrowers += n
	if l.borrowers > 0 {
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
