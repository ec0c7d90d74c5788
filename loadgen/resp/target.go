package resp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// Target executes operations on a raftmark cluster or any other Redis-protocol server. It implements loadgen.Target.
type Target struct {
	opts   Options
	clock  clock.Clock
	ctx    context.Context // canceled by Close
	cancel context.CancelFunc
	work   sync.WaitGroup // tracks the connection and leader tracker goroutines
	calls  sync.Pool
	gate   firstcontact.Gate
	held   *connpool.Batch // shared by the shards of a Cluster
	kick   chan struct{}   // capacity 1: wakes the leader tracker

	leader  atomic.Pointer[node]
	suspect atomic.Bool // set if a reply from the leader is overdue
	written atomic.Bool // set once a server has accepted a write; see Options.Writes
	found   atomic.Bool // set once a leader has been found

	replyTimeout atomic.Int64 // the current timeout of a probe; see timedOut

	waitingN atomic.Int64 // len(waiting), readable without mu

	mu           sync.Mutex // acquired before conn.mu
	closed       bool
	nodes        []*node
	waiting      []*call // calls waiting for a leader or a free connection, oldest first
	waitingBytes int64
	delayed      []*call // calls backing off after TRYAGAIN or a redirect
}

var _ loadgen.Batcher = (*Target)(nil)

// New starts connecting to the nodes and returns at once; WaitReady waits for a leader.
func New(opts Options) (*Target, error) { return newTarget(opts, new(connpool.Batch)) }

func newTarget(opts Options, held *connpool.Batch) (*Target, error) {
	opts = opts.WithDefaults()
	if err := opts.Validate(); err != nil {
		return nil, fmt.Errorf("target options: %w", err)
	}
	t := &Target{opts: opts, clock: opts.Clock, held: held, kick: make(chan struct{}, 1)}
	t.replyTimeout.Store(int64(probeTimeout))
	t.calls.New = func() any { return new(call) }
	t.ctx, t.cancel = context.WithCancel(context.Background())
	for _, addr := range opts.Addrs {
		t.nodeAt(addr)
	}
	t.work.Go(t.track)
	return t, nil
}

// Options returns the effective options.
func (t *Target) Options() Options { return t.opts }

// Leader returns the address of the node that currently receives the load, or "".
func (t *Target) Leader() string {
	if n := t.leader.Load(); n != nil {
		return n.addr
	}
	return ""
}

// WaitReady blocks until a leader is known. If ctx is done first, it returns the context's error and each node's last
// error, which is a [ReplyError] if the node answered. It returns immediately if the password is missing or wrong, or
// if a redirect would send it over the network in plaintext.
func (t *Target) WaitReady(ctx context.Context) error {
	ticker := time.NewTicker(t.opts.ProbeInterval)
	defer ticker.Stop()

	for t.leader.Load() == nil {
		errs := t.lastErrors()
		if i := slices.IndexFunc(errs, cannotLogIn); i >= 0 {
			return errs[i]
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for a leader: %w", errors.Join(append(errs, ctx.Err())...))
		case <-t.ctx.Done():
			return ErrClosed
		case <-ticker.C:
		}
	}

	return nil
}

func (t *Target) known() []*node {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.nodes // safe to share, because the slice is append-only
}

// Know adds node addresses to the target, for example after a membership change.
func (t *Target) Know(addrs ...string) {
	for _, addr := range addrs {
		t.nodeAt(addr)
	}
}

// nodeAt returns the node at addr, and adds it if it is new. It returns nil for a new address if NodesMax nodes are
// already known or the target is closed.
func (t *Target) nodeAt(addr string) *node {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, n := range t.nodes {
		if n.addr == addr {
			return n
		}
	}
	if t.closed || len(t.nodes) == NodesMax {
		return nil
	}
	n := newNode(t, addr)
	t.nodes = append(t.nodes, n)
	return n
}

// Submit implements loadgen.Target.
func (t *Target) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	now := t.clock.Now()
	op.Sent = -1
	c, _ := t.calls.Get().(*call)
	*c = call{op: op, done: done}
	if t.waitingN.Load() == 0 && t.trySend(c, now) {
		return
	}
	t.wait(c, now)
	t.drainWaiting()
}

// trySend queues c on a connection to its redirect target or the leader. On success, the connection owns c.
func (t *Target) trySend(c *call, now time.Duration) bool {
	if to := c.to; to != nil {
		c.to = nil
		if to.push(c, now) {
			return true
		}
	}
	n := t.leader.Load()
	return n != nil && n.push(c, now)
}

// wait puts c at the end of the waiting list.
func (t *Target) wait(c *call, now time.Duration) {
	t.mu.Lock()
	switch {
	case t.closed:
		t.mu.Unlock()
		t.end(c, loadgen.Failed, ErrClosed, now)
		return
	case len(t.waiting) >= t.opts.WaitingMax || t.waitingBytes+c.bytes() > t.opts.WaitingBytesMax:
		t.mu.Unlock()
		t.end(c, loadgen.Failed, ErrOverload, now)
		return
	}

	t.waiting = append(t.waiting, c)
	t.waitingBytes += c.bytes()
	t.waitingN.Store(int64(len(t.waiting)))
	t.mu.Unlock()
}

// drainWaiting sends waiting calls to the leader until its connections are full.
func (t *Target) drainWaiting() {
	if t.waitingN.Load() == 0 || t.leader.Load() == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	now := t.clock.Now()
	sent := 0
	for _, c := range t.waiting {
		size := c.bytes() // read before trySend transfers ownership
		if !t.trySend(c, now) {
			break
		}
		t.waitingBytes -= size
		sent++
	}

	t.shiftWaiting(sent)
}

// shiftWaiting removes the first n calls from the waiting list.
func (t *Target) shiftWaiting(n int) {
	clear(t.waiting[:n])
	t.waiting = t.waiting[n:]
	t.waitingN.Store(int64(len(t.waiting)))
}

// answered handles the reply to c from n.
func (t *Target) answered(n *node, c *call, reply redcon.RESP, now time.Duration) {
	if c.op == nil {
		t.probed(n, c, reply, now)
		return
	}

	verdict := classify(reply)
	if verdict == served {
		c.keep(reply)
		t.end(c, loadgen.OK, nil, now)
		return
	}

	c.op.Err = ReplyError(reply.Data)
	switch verdict {
	case moved:
		t.redirect(n, c, movedTo(reply.Data, n.addr), now)
	case readOnly:
		n.mustWrite.Store(true)
		t.redirect(n, c, "", now)
	case leaderless:
		t.dropLeader(n)
		t.again(c, now)
	case tryAgain:
		t.delay(c, t.opts.BackoffMax, now)
	case unknown:
		t.unanswered(n, c, c.op.Err, now)
	default: // the verdict is refused or denied
		t.end(c, loadgen.Failed, c.op.Err, now)
	}
}

// again requeues a call that was definitely not applied, or fails the call if its deadline has passed.
func (t *Target) again(c *call, now time.Duration) {
	if now >= c.op.Deadline {
		t.end(c, loadgen.Failed, late(c.op), now)
		return
	}
	t.wait(c, now)
}

func late(op *loadgen.Op) error {
	if op.Err == nil {
		return ErrDeadline
	}
	return fmt.Errorf("%w; last answer: %w", ErrDeadline, op.Err)
}

// delay requeues c after an exponential backoff that is capped at limit.
func (t *Target) delay(c *call, limit, now time.Duration) {
	c.backoff = min(max(2*c.backoff, t.opts.BackoffMin), limit)
	c.retryAt = now + c.backoff
	if c.isWrite() && c.op.Deadline-now < 2*(now-c.queued) {
		c.retryAt = c.op.Deadline // the next reply would probably be late, and turn a definite failure into Unknown
	}

	t.mu.Lock()
	if t.closed || len(t.delayed) >= t.opts.WaitingMax {
		t.mu.Unlock()
		t.wait(c, now) // t.wait reports ErrClosed or ErrOverload
		return
	}
	t.delayed = append(t.delayed, c)
	t.mu.Unlock()
	t.wakeTracker()
}

// unanswered handles a call that was written to n, but got no definite reply because of err.
func (t *Target) unanswered(n *node, c *call, err error, now time.Duration) {
	switch {
	case c.op == nil:
		n.probing.Store(false)
		if errors.Is(err, ErrDeadline) {
			t.timedOut(c.timeout)
			silent := fmt.Errorf("no answer within %v: the server is unresponsive, or the port is wrong", c.timeout)
			n.lastErr.Store(&silent)
		}
	case c.isWrite():
		t.end(c, loadgen.Unknown, err, now)
	default:
		t.again(c, now)
	}
}

// unsent handles a call that was never written to n.
func (t *Target) unsent(n *node, c *call, now time.Duration) {
	if c.op == nil {
		n.probing.Store(false)
		return
	}
	t.again(c, now)
}

// end completes the operation with its outcome.
func (t *Target) end(c *call, outcome loadgen.Outcome, err error, at time.Duration) {
	op := c.op
	done := c.done
	*c = call{}
	t.calls.Put(c)
	op.Outcome = outcome
	op.Err = err
	op.Done = at
	done(op)
}

// Close implements loadgen.Target: queued operations become Failed, and writes in flight become Unknown.
func (t *Target) Close() error {
	t.mu.Lock()
	t.closed = true
	waiting := append(t.waiting, t.delayed...)
	t.waiting = nil
	t.delayed = nil
	t.waitingBytes = 0
	t.waitingN.Store(0)
	t.mu.Unlock()

	t.cancel()
	now := t.clock.Now()
	for _, c := range waiting {
		t.end(c, loadgen.Failed, ErrClosed, now)
	}

	t.work.Wait()
	return nil
}
