package failover

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

var errNotConnected = errors.New("not connected")

// connection wraps a product.Conn so that it can be compared by pointer. The Conn's own type may not be comparable.
type connection struct{ product.Conn }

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
	h := &e.health[classOf(op)]
	conn, epoch, err := e.begin(open, h)
	if err != nil {
		return product.Refused(err)
	}

	op.Attempts++
	if op.Sent < 0 {
		op.Sent = e.clock.Now()
	}

	op.Node = uint64(e.node.ID)
	err = conn.Do(ctx, op)
	e.mu.Lock()
	defer e.mu.Unlock()

	current := h.epoch == epoch
	if current {
		h.pending--
	}
	if err == nil {
		h.acks, h.failures, h.since = h.acks+1, 0, e.clock.Now()
	} else if current && !expired(ctx) { // a timeout is not a reply
		h.since = e.clock.Now()
		if !product.IsRefused(err) {
			h.failures++
		}
	}
	if product.IsGone(err) && e.conn == conn {
		e.conn = nil
		e.dialing.Go(func() { _ = conn.Close() }) // the connection is already broken
	}

	return err
}

// expired reports whether ctx is done or past its deadline. Some libraries time out just before ctx is done.
func expired(ctx context.Context) bool {
	end, ok := ctx.Deadline()
	return ctx.Err() != nil || (ok && !time.Now().Before(end))
}

// begin returns the connection for a request. If there is none, it dials in the background and returns an error.
func (e *endpoint) begin(open context.Context, h *health) (_ *connection, epoch int, _ error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	now := e.clock.Now()
	if e.conn != nil {
		h.pending++
		if h.pending == 1 {
			h.since = now
		}
		return e.conn, h.epoch, nil
	}

	if !e.busy && (e.dialed == 0 || now-e.dialed >= dialEvery) && open.Err() == nil {
		e.busy = true
		e.dialed = now
		e.dialing.Go(func() { e.connect(open) })
	}
	if e.err != nil {
		return nil, 0, e.err
	}
	return nil, 0, errNotConnected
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
	e.conn = &connection{conn}
}

// close closes the connection. No request may be in flight or start afterwards. An error from closing cannot affect the
// measurement, so it is ignored.
func (e *endpoint) close() {
	e.dialing.Wait()
	if e.conn != nil {
		_ = e.conn.Close()
	}
}
