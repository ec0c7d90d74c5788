package failover

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

var errNotConnected = errors.New("not connected")

// connection wraps a product.Conn so that it can be compared by pointer. The Conn's own type may not be comparable.
type connection struct {
	product.Conn
	starter product.Starter // Conn, or nil if it cannot start operations
}

// request is a request in flight to an endpoint.
type request struct {
	conn  *connection
	class class
	// The node's health when the request began.
	epoch int
	acks  uint64
}

// endpoint manages the connection to one node.
type endpoint struct {
	node  product.Node
	dial  Dial
	clock loadgen.Clock

	mu      sync.Mutex
	conn    *connection
	dialed  time.Duration // start of the last dial; 0 if there was none
	dialing sync.WaitGroup
	busy    bool  // a dial is in progress
	err     error // error of the last dial
	health  [classes]health
}

// health describes how a node has responded to one class of requests.
type health struct {
	pending  int           // requests awaiting a reply
	since    time.Duration // time of the last reply, or of the oldest pending request if that is later
	acks     uint64
	epoch    int // incremented by trust; pending counts only the requests of this epoch
	failures int // consecutive errors other than refusals
}

func (e *endpoint) healthOf(c class) health {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.health[c]
}

// silent reports whether the node has pending requests and has not replied for SuspectAfter.
func (e *endpoint) silent(c class) bool {
	h := e.healthOf(c)
	return h.pending > 0 && e.clock.Now()-h.since > SuspectAfter
}

// failing reports whether the node has just failed several requests in a row.
func (e *endpoint) failing(c class) bool {
	h := e.healthOf(c)
	return h.failures >= failuresMax && e.clock.Now()-h.since < lookEvery
}

// trust discounts the node's errors and pending requests, so that it is neither silent nor failing.
func (e *endpoint) trust() {
	e.mu.Lock()
	defer e.mu.Unlock()
	for c, h := range e.health {
		e.health[c] = health{acks: h.acks, epoch: h.epoch + 1}
	}
}

// do sends one request. Dialing uses the separate context open, because a dial may outlast the request.
func (e *endpoint) do(ctx, open context.Context, op *loadgen.Op) error {
	r, err := e.begin(open, op)
	if err != nil {
		return product.Refused(err)
	}

	if _, awaits := r.conn.Conn.(product.Starter); !awaits {
		product.AwaitDue(op)
	}
	err = r.conn.Do(ctx, op)
	e.end(r, err, err != nil && expired(ctx))
	return err
}

// end updates the node's health with the result of a request.
func (e *endpoint) end(r request, err error, timedOut bool) {
	e.mu.Lock()
	defer e.mu.Unlock()

	h := &e.health[r.class]
	current := h.epoch == r.epoch
	if current {
		h.pending--
	}
	if err == nil {
		h.acks++
		h.failures = 0
		h.since = e.clock.Now()
	} else if current && !timedOut { // a timeout is not a reply
		h.since = e.clock.Now()
		if !product.IsRefused(err) {
			h.failures++
		}
	}
	if product.IsGone(err) && e.conn == r.conn {
		e.conn = nil
		e.dialing.Go(func() { _ = r.conn.Close() }) // the connection is already broken
	}
}

// expired reports whether ctx is done or past its deadline. Some libraries time out just before ctx is done.
func expired(ctx context.Context) bool {
	end, ok := ctx.Deadline()
	return ctx.Err() != nil || (ok && !time.Now().Before(end))
}

// begin counts a request. If there is no connection, it dials in the background and returns an error.
func (e *endpoint) begin(open context.Context, op *loadgen.Op) (request, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.conn != nil {
		return e.newRequest(op), nil
	}

	now := e.clock.Now()
	if !e.busy && (e.dialed == 0 || now-e.dialed >= dialEvery) && open.Err() == nil {
		e.busy = true
		e.dialed = now
		e.dialing.Go(func() { e.connect(open) })
	}
	if e.err != nil {
		return request{}, e.err
	}
	return request{}, errNotConnected
}

// beginWithStarter is like begin, but does nothing unless there is a connection that can start operations.
func (e *endpoint) beginWithStarter(op *loadgen.Op) (_ request, ok bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.conn == nil || e.conn.starter == nil {
		return request{}, false
	}
	return e.newRequest(op), true
}

// newRequest counts an attempt of op on the current connection. The caller holds e.mu.
func (e *endpoint) newRequest(op *loadgen.Op) request {
	now := e.clock.Now()
	op.Attempts++
	op.Node = uint64(e.node.ID)
	if op.Sent < 0 {
		op.Sent = max(now, op.Intended) // see product.Lead
	}

	c := classOf(op)
	h := &e.health[c]
	h.pending++
	if h.pending == 1 {
		h.since = now
	}
	return request{conn: e.conn, class: c, epoch: h.epoch, acks: h.acks}
}

func (e *endpoint) connect(open context.Context) {
	ctx, cancel := context.WithTimeout(open, dialTimeout)
	defer cancel()
	conn, err := e.dial(ctx, e.node)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.busy = false
	e.err = nil
	if err != nil {
		e.err = fmt.Errorf("connect to node %d: %w", e.node.ID, err)
		return
	}

	e.conn = &connection{Conn: conn}
	if starter, ok := conn.(product.Starter); ok && starter.CanStart() {
		e.conn.starter = starter
		context.AfterFunc(open, func() { _ = conn.Close() }) // started operations have no context that would end them
	}
}

// close closes the connection. No request may be in flight or start afterwards. An error from closing cannot affect the
// measurement, so it is ignored.
func (e *endpoint) close() {
	e.dialing.Wait()
	if e.conn != nil {
		_ = e.conn.Close()
	}
}
