package failover

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// Timeouts and intervals of the client.
const (
	SuspectAfter = 250 * time.Millisecond // time without a reply after which a node is considered unresponsive
	pause        = time.Millisecond       // delay before a retry; also the global retry interval during an outage
	dialEvery    = 10 * time.Millisecond
	dialTimeout  = time.Second
)

// probeKey is the key that WaitReady writes.
const probeKey = "raftmark:probe"

// ProbeValue is the value that WaitReady writes. It does not occur in a server's files by chance.
const ProbeValue = "raftmark-ready-1"

// ErrClosed is the error of operations that are submitted after Close.
var ErrClosed = errors.New("the client is closed")

// Dial connects to a node.
type Dial func(ctx context.Context, n product.Node) (product.Conn, error)

// class separates reads from writes, because a node without a quorum may still answer reads.
type class int

const (
	reads class = iota
	writes
	classes
)

func classOf(op *loadgen.Op) class {
	if op.Kind.Writes() {
		return writes
	}
	return reads
}

// search finds a node that serves one class of requests.
type search struct {
	serves atomic.Int64 // index of the node that acknowledged last, or -1
	turn   atomic.Uint64
	turns  chan struct{} // paces the retries of refused operations
}

// policy sends requests until an operation has an outcome.
type policy func(context.Context, *loadgen.Op) (loadgen.Outcome, error)

// Target executes operations on a cluster. It implements [loadgen.Batcher].
type Target struct {
	clock loadgen.Clock
	open  context.Context // canceled by Close
	end   context.CancelFunc
	nodes []*endpoint

	once  policy // replaces run if the target is [Pinned]; otherwise nil
	batch connpool.Batch

	jobs        chan job // received by idle workers
	idleWorkers atomic.Int32

	search [classes]search
	wrote  atomic.Bool // a write was submitted

	routes          atomic.Pointer[routes] // nil without routing
	diverted        atomic.Bool            // the routed node did not serve a request since the last leader query
	final, atLeader atomic.Bool            // set by RouteFinalReads

	failed context.Context // canceled with the first fatal error
	fail   context.CancelCauseFunc

	mu     sync.RWMutex
	closed bool // new operations are rejected
	calls  sync.WaitGroup
}

var _ interface {
	loadgen.Batcher
	loadgen.Preparer
	system.FailureReporter
	system.FinalReader
} = (*Target)(nil)

// New returns a target. It does not connect until the first operation.
func New(nodes []product.Node, dial Dial, clk loadgen.Clock) *Target {
	t := &Target{clock: clk, jobs: make(chan job)}
	t.open, t.end = context.WithCancel(context.Background())
	t.failed, t.fail = context.WithCancelCause(context.Background())
	for _, n := range nodes {
		t.nodes = append(t.nodes, &endpoint{node: n, dial: dial, clock: clk})
	}
	for c := range classes {
		t.search[c].serves.Store(-1)
		t.search[c].turns = make(chan struct{})
		t.calls.Go(func() { t.giveTurns(c) })
	}
	return t
}

// Err returns the first [product.Fatal] error of any request, or nil. After such an error, all operations fail at once.
func (t *Target) Err() error { return context.Cause(t.failed) }

// Failed returns a channel that is closed when Err becomes non-nil.
func (t *Target) Failed() <-chan struct{} { return t.failed.Done() }

// Serving returns the node that acknowledged the last write (or read, if the load has no writes), unless it has since
// refused one or become unresponsive.
func (t *Target) Serving() (product.Node, bool) {
	c := reads
	if t.wrote.Load() {
		c = writes
	}
	if i := t.serving(c); i >= 0 {
		return t.nodes[i].node, true
	}
	return product.Node{}, false
}

// WaitReady blocks until a write is acknowledged or a [product.Fatal] error occurs. If ctx is done first, the returned
// error wraps the last failure of each node.
func (t *Target) WaitReady(ctx context.Context) error {
	op := &loadgen.Op{Kind: loadgen.Set, Key: []byte(probeKey), Value: []byte(ProbeValue)}
	reasons := make([]error, len(t.nodes))
	timeouts := make([]int, len(t.nodes)) // each doubles the node's next timeout, up to the deadline of ctx
	for t.Err() == nil {
		i := t.pick(writes)
		try, cancel := context.WithTimeout(ctx, dialTimeout<<min(timeouts[i], 16))
		err := t.attempt(try, i, op)
		if expired(try) {
			timeouts[i]++
		}

		cancel()
		if err == nil || t.open.Err() != nil || product.IsFatal(err) {
			return err
		}
		// Keep the previous error if ctx interrupted this attempt, because it is more informative.
		if reasons[i] == nil || (!expired(ctx) && !errors.Is(err, errNotConnected)) {
			reasons[i] = err
		}
		if !wait(ctx) {
			return fmt.Errorf("%w: %w", context.Cause(ctx), t.join(reasons))
		}
	}

	return t.Err()
}

// join combines the nodes' errors into a one-line error. Refusals come last, because they are expected from followers.
func (t *Target) join(reasons []error) (all error) {
	if len(reasons) == 1 {
		return reasons[0]
	}

	for _, refused := range []bool{false, true} {
		for i, reason := range reasons {
			switch id := t.nodes[i].node.ID; {
			case reason == nil || product.IsRefused(reason) != refused:
			case all == nil:
				all = fmt.Errorf("node %d: %w", id, reason)
			default:
				all = fmt.Errorf("%w; node %d: %w", all, id, reason)
			}
		}
	}

	return all
}

// Submit implements [loadgen.Target].
func (t *Target) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Sent = -1
	op.Attempts = 0
	op.Redirects = 0
	if op.Kind.Writes() {
		t.wrote.Store(true)
	}

	if !t.admit() {
		product.AwaitDue(op)
		op.Outcome = loadgen.Failed
		op.Err = ErrClosed
		done(op)
		return
	}

	if t.once != nil {
		t.dispatch(job{op, done, t.once})
	} else if !t.start(op, done) {
		t.dispatch(job{op, done, t.run})
	}
}

// admit counts an operation until complete, unless the target is closed.
func (t *Target) admit() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if !t.closed {
		t.calls.Add(1)
	}
	return !t.closed
}

// execute follows a policy until the operation's deadline, and completes the operation.
func (t *Target) execute(op *loadgen.Op, done func(*loadgen.Op), follow policy) {
	ctx, cancel := context.WithTimeout(t.open, op.Deadline-t.clock.Now())
	defer cancel()

	outcome, err := follow(ctx, op)
	product.AwaitDue(op) // if it failed before it was sent
	op.Done = t.clock.Now()
	t.complete(op, outcome, err, done)
}

func (t *Target) complete(op *loadgen.Op, outcome loadgen.Outcome, err error, done func(*loadgen.Op)) {
	defer t.calls.Done()
	op.Outcome = outcome
	op.Err = err
	done(op)
}

// run is the policy of a target that fails over.
func (t *Target) run(ctx context.Context, op *loadgen.Op) (loadgen.Outcome, error) {
	if err := t.Err(); err != nil {
		return loadgen.Failed, err
	}
	routed, err := t.attemptNext(ctx, op, true)
	return t.retry(ctx, op, routed, err)
}

// retry takes the result of an operation's first attempt, and sends further requests until there is an outcome.
func (t *Target) retry(ctx context.Context, op *loadgen.Op, routed bool, err error) (loadgen.Outcome, error) {
	c := classOf(op)
	last := errors.New("no node could be reached")
	for {
		switch {
		case err == nil:
			return loadgen.OK, nil
		case product.IsPermanent(err):
			return loadgen.Failed, err
		case !product.IsRefused(err) && op.Kind.Writes():
			return loadgen.Unknown, err
		}

		// Keep the previous refusal if the deadline interrupted this dial, because it is more informative.
		interrupted := expired(ctx) && product.IsRefused(err) && product.IsRefused(last)
		if !errors.Is(err, errNotConnected) && !interrupted {
			last = err
		}

		// If another node serves, a pause would only add latency.
		otherServes := routed && !t.final.Load() && !expired(ctx) && t.serving(c) >= 0
		if !otherServes && (!wait(ctx) || !t.awaitTurn(ctx, c)) {
			return loadgen.Failed, last
		}
		if err := t.Err(); err != nil {
			return loadgen.Failed, err
		}

		routed, err = t.attemptNext(ctx, op, false)
	}
}

// attemptNext sends one request, and reports whether the routing chose its node.
func (t *Target) attemptNext(ctx context.Context, op *loadgen.Op, first bool) (routed bool, err error) {
	i := t.routed(op, first)
	routed = i >= 0
	if !routed {
		i = t.pick(classOf(op))
	}
	return routed, t.attempt(ctx, i, op)
}

// attempt sends one request to node i, and updates the search based on the result.
func (t *Target) attempt(ctx context.Context, i int, op *loadgen.Op) error {
	c := classOf(op)
	acks := t.nodes[i].healthOf(c).acks
	err := t.nodes[i].do(ctx, t.open, op)
	t.updateSearch(i, c, acks, err, err != nil && expired(ctx))
	return err
}

// updateSearch takes the result of a request to node i, which had acknowledged acks requests before it.
func (t *Target) updateSearch(i int, c class, acks uint64, err error, timedOut bool) {
	if product.IsFatal(err) {
		t.fail(err)
	}

	switch {
	case err == nil:
		t.search[c].serves.Store(int64(i))
		t.search[reads].serves.Store(int64(i)) // reads follow writes, because other nodes may return stale values
	case product.IsPermanent(err): // the request is at fault, not the node
	case product.IsRefused(err), c == reads,
		!timedOut && t.nodes[i].healthOf(c).acks == acks: // a deposed leader may fail writes without refusing them
		t.search[c].serves.CompareAndSwap(int64(i), -1)
		t.diverted.Store(true)
	}
}

// wait sleeps for the retry interval. It returns false if ctx is done first.
func wait(ctx context.Context) bool {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return true
	}
}

func (t *Target) awaitTurn(ctx context.Context, c class) bool {
	select {
	case <-ctx.Done():
		return false
	case t.search[c].turns <- struct{}{}:
		return true
	}
}

// giveTurns paces the retries of refused operations. If a node is serving, all may retry immediately; otherwise one
// retries per interval. Thousands of operations accumulate during a long outage, and unpaced retries would take CPU
// time from the election.
func (t *Target) giveTurns(c class) {
	for {
		select {
		case <-t.open.Done():
			return
		case <-t.search[c].turns:
		}
		if t.serving(c) < 0 && !wait(t.open) {
			return
		}
	}
}

// serving returns the index of the node that acknowledged last, or -1 if there is no such node or it is unresponsive.
func (t *Target) serving(c class) int {
	if i := int(t.search[c].serves.Load()); i >= 0 && !t.nodes[i].silent(c) {
		return i
	}
	return -1
}

// pick returns the index of the node that should receive the next request.
func (t *Target) pick(c class) int {
	if i := t.serving(c); i >= 0 {
		return i
	}
	// Include unresponsive nodes: a node may block requests until a leader is elected, and then serve them.
	return int(t.search[c].turn.Add(1) % uint64(len(t.nodes)))
}

// Close implements [loadgen.Target]. In-flight writes complete as Unknown, and other pending operations as Failed.
func (t *Target) Close() error {
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
	t.end()
	t.calls.Wait()
	for _, n := range t.nodes {
		n.close()
	}
	return nil
}
