package loadgen

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/internal/sleep"
)

// stuckAfter is how long the generator waits for in-flight operations after closing the target.
const stuckAfter = time.Second

// interruptedDrain bounds Options.Drain after an interruption, because the user is waiting for the run to stop.
const interruptedDrain = time.Second

// Generator sends the load described by its Options to a Target. Create it with [New].
type Generator struct {
	opts      Options
	clock     clock.Clock
	target    Target
	batcher   Batcher  // target, or nil if it is not a Batcher
	preparer  Preparer // target, or nil if it is not a Preparer
	splitter  Splitter // target, or nil if it is not a Splitter
	recorder  Recorder
	service   serviceMedians
	throttle  *throttle
	live      *live
	source    *source   // generates the operations
	ops       sync.Pool // pool of *Op
	done      func(*Op) // g.finish, stored to avoid an allocation per operation
	sleeper   func(clock.Clock) (sleepUntil func(time.Duration), release func())
	watch     *selfWatch
	pause     *pause
	closed    *closedLoop
	self      atomic.Pointer[Self]
	newRate   atomic.Pointer[float64] // see SetRate
	seq       atomic.Uint64
	continues bool // see Continue
	ran       atomic.Bool

	start     atomic.Int64   // start time of the run; 0 before Run
	stopped   atomic.Bool    // if set, no more operations are started
	abandoned atomic.Bool    // if set, the backlog is shed
	pacing    sync.WaitGroup // the open loop's goroutine, which ends when its backlog is empty
	idle      chan struct{}  // signaled when the last operation completes after stopped is set

	mu        sync.Mutex
	from, to  time.Duration // planned start and end of the measured phase
	stoppedAt time.Duration // when the context was canceled, or Forever
}

// New returns a generator that has not started.
func New(opts Options, target Target, recorder Recorder) (*Generator, error) {
	opts = opts.WithDefaults()
	if err := opts.Validate(); err != nil {
		return nil, fmt.Errorf("load options: %w", err)
	}

	g := &Generator{
		opts:     opts,
		clock:    opts.Clock,
		target:   target,
		recorder: recorder,
		throttle: newThrottle(opts.Timeout),
		live:     newLive(),
		source:   newSource(opts.Workload, opts.Seed),
		ops:      sync.Pool{New: func() any { return new(Op) }},
		idle:     make(chan struct{}, 1),
		sleeper:  sleep.NewPacer,
		watch:    newSelfWatch(opts.Clock),
		pause:    newPause(),
		closed:   newClosedLoop(opts.Clients),

		stoppedAt: Forever,
	}
	g.done = g.finish
	g.batcher, _ = target.(Batcher)
	g.preparer, _ = target.(Preparer)
	g.splitter, _ = target.(Splitter)
	return g, nil
}

// Continue makes g resume the operations of a finished generator with the same Seed and Workload, so that both form
// one history. It skips the preload, and a CAS expects the value that the earlier generator saw. Call it before Run.
func (g *Generator) Continue(earlier *Generator) {
	g.continues = true
	g.seq.Store(earlier.seq.Load())
	g.source.seen = earlier.source.seen
}

// Options returns the effective options.
func (g *Generator) Options() Options { return g.opts }

// Self returns this process's GC pauses and clock steps during the measured phase, for Stats.Self. It returns nil until
// that phase is over.
func (g *Generator) Self() *Self { return g.self.Load() }

// Counters returns the current progress. It is safe for concurrent use.
func (g *Generator) Counters() Counters {
	start := time.Duration(g.start.Load())
	if start == 0 {
		return Counters{Preload: g.live.preload.progress(g.clock)}
	}

	now := g.clock.Now()
	c := g.live.counters(now - start)
	c.Preload = g.live.preload.progress(g.clock)

	g.mu.Lock()
	defer g.mu.Unlock()
	c.Warmup = now < g.from
	return c
}

// Run generates the load: preload, warm-up, measured phase and drain. With a Duration, it returns nil when all
// operations have completed, or the context's error if ctx is done first. Without one, cancelling ctx is the normal way
// to stop. Run waits up to Options.Drain for operations in flight, or up to one second after an interruption.
func (g *Generator) Run(ctx context.Context) error {
	invariant.Check(!g.ran.Swap(true), "a Generator runs once")
	defer g.pause.end()

	if g.opts.Workload.Preload && !g.continues {
		if err := g.preload(ctx); err != nil {
			return fmt.Errorf("preload: %w", err)
		}
	}

	// Plan the measured phase. A cancellation ends it early.
	start := g.clock.Now()
	g.start.Store(int64(start))
	from := start + g.opts.Warmup
	g.setWindow(from, g.measuredEnd(from))
	unwatch := context.AfterFunc(ctx, g.stop)
	defer unwatch()

	// Send the load of the warm-up and the measured phase.
	if g.opts.Closed {
		g.runClosed(from)
	} else {
		g.runOpen(start)
	}

	g.stopped.Store(true)
	self := g.watch.end()
	g.self.Store(&self)

	// Drain: wait for the operations that are still in flight.
	interrupted := g.stoppedEarly() && g.opts.Duration > 0
	limit := g.opts.Drain
	if interrupted {
		limit = min(limit, interruptedDrain)
	}
	if err := g.drain(limit); err != nil {
		return err
	}

	if interrupted {
		return ctx.Err()
	}
	return nil
}

// measuredEnd returns the end time of a measured phase with the given start time.
func (g *Generator) measuredEnd(from time.Duration) time.Duration {
	if g.opts.Duration == 0 {
		return Forever
	}
	return from + g.opts.Duration
}

// stop ends the measured phase, so that no more operations start.
func (g *Generator) stop() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.stoppedAt = g.clock.Now()
	g.stopped.Store(true)
	g.pause.end()
	g.reportWindow()
}

// setWindow sets the planned bounds of the measured phase.
func (g *Generator) setWindow(from, to time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.from = from
	g.to = to
	g.reportWindow()
}

// reportWindow passes the bounds of the measured phase to the recorder. The caller holds g.mu.
func (g *Generator) reportWindow() {
	if w, ok := g.recorder.(Windowed); ok {
		w.SetWindow(g.from, min(g.to, max(g.from, g.stoppedAt)))
	}
}

// stopAt returns the time at which the context was canceled. Operations that were due before then are still started.
func (g *Generator) stopAt() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.stoppedAt
}

// stoppedEarly reports whether the context was canceled before the measured phase ended.
func (g *Generator) stoppedEarly() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.stoppedAt < g.to
}

// newOp builds the operation with sequence number seq and the given intended start.
func (g *Generator) newOp(source *source, seq uint64, intended time.Duration) *Op {
	op := g.emptyOp(seq, intended)
	source.fill(op)
	return op
}

// emptyOp returns an operation that a source has yet to fill.
func (g *Generator) emptyOp(seq uint64, intended time.Duration) *Op {
	op, ok := g.ops.Get().(*Op)
	invariant.Check(ok, "the pool holds operations")
	*op = Op{
		Seq:        seq,
		Key:        op.Key,
		Value:      op.Value,
		Old:        op.Old,
		Intended:   intended,
		Dispatched: -1,
		Sent:       -1,
		Done:       -1,
		Deadline:   intended + g.opts.Timeout,
		Closed:     g.opts.Closed,
	}
	return op
}

// offer builds the next operation, and counts it as in flight.
func (g *Generator) offer(intended time.Duration) *Op { return g.newOp(g.source, g.count(), intended) }

// count counts the next operation as in flight, and returns its sequence number.
func (g *Generator) count() (seq uint64) {
	g.live.offered.Add(1)
	g.live.inflight.Add(1)
	return g.seq.Add(1) - 1
}

// submit passes op to the target. Dispatched is set after op is built, so the time to build it counts as send lag.
// An operation that a [Preparer] gets early has no send lag.
func (g *Generator) submit(op *Op, done func(*Op)) {
	op.Dispatched = max(g.clock.Now(), op.Intended)
	g.target.Submit(op, done)
}

// finish is the target's callback for each completed operation.
func (g *Generator) finish(op *Op) {
	op.settle(g.clock)
	if op.ticket.cost > 0 {
		g.throttle.end(op)
	}
	if op.held { // the server caused the wait in the backlog, so it is not send lag
		op.Dispatched = op.heldAt
	}

	// Record the operation, and return it to the pool.
	if op.Outcome == OK && !op.Closed {
		g.service.add(op)
	}
	g.live.ended(op, op.Done-time.Duration(g.start.Load()))
	if g.source.seen != nil {
		g.source.seen.learn(op, g.source.run)
	}
	g.recorder.Record(op)
	g.ops.Put(op)

	// The last operation of a stopped generator wakes drain.
	if g.live.inflight.Add(-1) == 0 && g.stopped.Load() {
		select {
		case g.idle <- struct{}{}:
		default:
		}
	}
}

// drain waits until no operation is in flight. If that takes longer than limit, drain sheds the backlog and
// closes the target, which must then complete the remaining operations.
func (g *Generator) drain(limit time.Duration) error {
	g.waitIdle(limit)
	g.abandoned.Store(true)
	g.pacing.Wait()
	if g.live.inflight.Load() == 0 {
		return nil
	}

	// Close can hang on a broken target, so it must not block the run.
	closed := make(chan error, 1)
	go func() { closed <- g.target.Close() }()
	if g.waitIdle(stuckAfter) {
		return nil
	}

	return fmt.Errorf("%w: %d still in flight %v after the last one was due",
		ErrStuck, g.live.inflight.Load(), limit+stuckAfter)
}

// waitIdle waits up to limit, and reports whether no operation is in flight.
func (g *Generator) waitIdle(limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()

	for g.live.inflight.Load() > 0 {
		select {
		case <-g.idle:
		case <-timer.C:
			return g.live.inflight.Load() == 0
		}
	}
	return true
}
