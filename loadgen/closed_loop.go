package loadgen

import (
	"sync"
	"time"
)

// closedLoop keeps a number of operations in flight. One goroutine starts them for all clients, so a batch of replies
// becomes a batch of requests. A goroutine per client would cost a context switch, and often a socket write, for each.
// With a reentrant [Batcher], the goroutine that completes an operation usually starts the next one itself.
type closedLoop struct {
	wake chan struct{} // capacity 1: an operation has completed, or clients has changed

	mu      sync.Mutex // held while operations are started
	changed sync.Cond  // the loop has handled a wake-up, or is over
	clients int
	limit   uint64 // no operation gets this or a higher number
	over    bool
}

func newClosedLoop(clients int) *closedLoop {
	l := &closedLoop{wake: make(chan struct{}, 1), clients: clients, limit: PreloadSeq}
	l.changed.L = &l.mu
	return l
}

func (l *closedLoop) signal() {
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// SetClients changes the number of clients of a closed loop, from 0 to Options.Clients, so that one load can vary its
// concurrency, or take turns with others. It returns once at most n operations are in flight, or the load is over. It
// may be called before Run.
//
// Use it without Options.Warmup and Options.Duration, and select the operations by their intended start.
func (g *Generator) SetClients(n int) {
	l := g.closed
	l.mu.Lock()
	defer l.mu.Unlock()

	l.clients = min(max(0, n), g.opts.Clients)
	l.signal()
	for g.opts.Closed && !l.over && g.live.inflight.Load() > int64(l.clients) {
		l.changed.Wait()
	}
}

// LimitOperations makes a closed loop start at most n operations. The load still ends with its duration or its context.
// Call it before Run.
func (g *Generator) LimitOperations(n int) { g.closed.limit = uint64(n) }

// runClosed starts operations until the measured phase ends. An operation's intended start is the time at which it is
// started. There is no schedule, so queueing delay is not measured.
func (g *Generator) runClosed(from time.Duration) {
	g.watch.begin() // GC and clock monitoring includes the warm-up, because the load never pauses

	l := g.closed
	to := g.measuredEnd(from)
	var ended <-chan time.Time
	if to != Forever {
		ended = time.After(to - g.clock.Now())
	}

	// A completed operation starts its successor if it can, and otherwise wakes the loop.
	reentrant := g.batcher != nil && g.batcher.Reentrant(g.target)
	var done func(*Op)
	done = func(op *Op) {
		g.finish(op)
		if !reentrant || !g.startSuccessor(to, done) {
			l.signal()
		}
	}

	// Keep every client busy until the measured phase ends or the generator is stopped.
	for running := true; running; {
		g.refill(to, done)
		select {
		case <-l.wake:
		case <-ended:
			running = false
		case <-g.pause.over:
			running = false
		}
	}

	// Release the callers that wait in SetClients.
	l.mu.Lock()
	defer l.mu.Unlock()
	l.over = true
	l.changed.Broadcast()
}

// refill starts an operation for each client that has none in flight. It starts none at or after the time to.
func (g *Generator) refill(to time.Duration, done func(*Op)) {
	l := g.closed
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.changed.Broadcast()

	b := batch{g: g}
	defer b.flush()
	for range int64(l.clients) - g.live.inflight.Load() {
		now := g.clock.Now()
		if !g.mayStart(now, to) {
			return
		}
		b.submit(now, done)
	}
}

// mayStart reports whether the closed loop, which ends at the time to, has another operation.
func (g *Generator) mayStart(now, to time.Duration) bool {
	return now < to && !g.stopped.Load() && g.seq.Load() < g.closed.limit
}

// startSuccessor starts the successor of a completed operation without waking the loop. It reports whether it did.
func (g *Generator) startSuccessor(to time.Duration, done func(*Op)) bool {
	l := g.closed
	if !l.mu.TryLock() { // Submit may complete an operation while its caller holds the lock
		return false
	}
	defer l.mu.Unlock()
	defer l.changed.Broadcast()

	now := g.clock.Now()
	if l.over || !g.mayStart(now, to) || g.live.inflight.Load() >= int64(l.clients) {
		return false
	}

	g.submit(g.offer(now), done)
	return true
}
