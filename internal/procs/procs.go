package procs

import (
	"os"
	"runtime"
	"sync"
	"time"
)

// state is global because GOMAXPROCS is.
var state struct {
	sync.Mutex
	all       int // GOMAXPROCS before Share; 0 if it is not managed
	borrowers int
}

// Share limits the process to one P if its host runs at least as many nodes as it has CPUs, and reports whether it did.
// The environment variable GOMAXPROCS overrides it.
func Share(nodes int) bool {
	state.Lock()
	defer state.Unlock()
	if all := runtime.GOMAXPROCS(0); state.all == 0 && all > 1 && nodes >= all && os.Getenv("GOMAXPROCS") == "" {
		state.all = all
		adjust()
	}
	return state.all != 0
}

// Borrow gives the process all its Ps until the matching [Return].
func Borrow() { add(1) }

// Return ends a [Borrow].
func Return() { add(-1) }

func add(n int) {
	state.Lock()
	defer state.Unlock()
	state.borrowers += n
	adjust()
}

func adjust() {
	switch {
	case state.all == 0:
	case state.borrowers > 0:
		runtime.GOMAXPROCS(state.all)
	default:
		runtime.GOMAXPROCS(1)
	}
}

// YieldIfSingle lets the other runnable goroutines run if there is only one P. Call it before a system call that blocks.
func YieldIfSingle() {
	if runtime.GOMAXPROCS(0) == 1 {
		runtime.Gosched()
	}
}

// Blocking borrows the Ps for as long as a repeated system call, such as fsync, is slow. The runtime lets a call keep
// its P for up to about a millisecond. One goroutine uses it.
type Blocking struct{ slow int }

const (
	slowCall  = 2 * time.Millisecond
	slowCalls = 8 // in a row, before the Ps are borrowed
)

// Took records the duration of a call. Took(0) returns what is borrowed.
func (b *Blocking) Took(d time.Duration) {
	switch {
	case d < slowCall:
		if b.slow == slowCalls {
			Return()
		}
		b.slow = 0
	case b.slow < slowCalls:
		if b.slow++; b.slow == slowCalls {
			Borrow()
		}
	}
}
