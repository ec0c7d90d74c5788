package replica

import (
	"runtime"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// gathering decides when a leader's event loop yields to other goroutines, to form larger batches. Many proposers often
// become runnable together. The first one wakes the loop, and the Go scheduler runs the most recently woken goroutine
// next, so without a yield the loop would take one proposal per iteration. A yield is short if the other goroutines are
// proposers, but lasts whole time slices if they are CPU-bound. The loop therefore yields only if requests are queued,
// and backs off after a long yield.
type gathering struct {
	yield       func() // defaults to runtime.Gosched
	pausedUntil time.Duration
	pause       time.Duration // backoff after the next long yield; 0 means gatherPauseMin
	// arrivals is the decaying maximum of the requests per yield. The yields after a large batch gather few requests, but
	// are long too, because that batch is being replicated.
	arrivals int
}

const (
	// gatherLong is the duration above which a yield is attributed to CPU-bound goroutines. It is under half of the
	// runtime's 10 ms time slice.
	gatherLong = 4 * time.Millisecond
	// Each request that arrives during the yield extends that duration. Otherwise the loop would stop yielding under the
	// load at which large batches save the most. Requests that only wait for the disk or the network do not count.
	gatherPerRequest = 10 * time.Microsecond
	gatherExtraMax   = 20 * time.Millisecond
	// The backoff doubles after each long yield and shrinks by 1/gatherDecay after each short one. Rare long yields, as on
	// a briefly busy host, cost little. If more than about one in gatherDecay yields is long, the loop almost stops
	// yielding.
	gatherPauseMin = 100 * time.Millisecond
	gatherPauseMax = 5 * time.Second
	gatherDecay    = 16
)

// gather yields before the loop drains the inbox, if this server is the leader and requests are queued. It delays only
// ticks that fire during the yield.
func (l *loop) gather() {
	if l.core.Role() != raft.Leader {
		return
	}
	queued := l.inbox.requests()
	if queued == 0 {
		return
	}
	began := l.clock()
	if began < l.gathering.pausedUntil {
		return
	}
	if l.gathering.yield == nil {
		runtime.Gosched()
	} else {
		l.gathering.yield()
	}
	l.gathering.took(began, l.clock(), l.inbox.requests()-queued)
}

// took records the duration of a yield, during which the given number of requests arrived.
func (g *gathering) took(began, ended time.Duration, arrived int) {
	g.arrivals = max(arrived, g.arrivals*3/4)
	g.pause = max(g.pause, gatherPauseMin)
	if ended-began <= gatherLong+min(time.Duration(g.arrivals)*gatherPerRequest, gatherExtraMax) {
		g.pause -= g.pause / gatherDecay
		return
	}
	g.pausedUntil = ended + g.pause
	g.pause = min(2*g.pause, gatherPauseMax)
}
