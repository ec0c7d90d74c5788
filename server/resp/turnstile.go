package resp

import "runtime"

const (
	// turnBytes is how much a connection reads before it passes the turnstile again.
	turnBytes = 64 << 10
	// turnsMax is the number of readers that may wait in the scheduler's run queue.
	turnsMax = 8
)

// turnstile keeps busy readers from starving the rest of the process. Go's scheduler has no priorities, and lets each
// reader run for 10 ms or more. On a node with one CPU, a burst of large requests on a few dozen connections would
// therefore delay a heartbeat for longer than the election timeout.
type turnstile chan struct{}

func newTurnstile() turnstile { return make(turnstile, turnsMax) }

// pass lets the other runnable goroutines run first. It never waits for a client.
func (t turnstile) pass() {
	t <- struct{}{}
	runtime.Gosched()
	<-t
}
