package failover

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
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
	acks  atomic.Uint64 // acknowledged requests

	mu      sync.Mutex
	conn    *connection
	dialed  time.Duration // start of the last dial; 0 if there was none
	dialing sync.WaitGroup
	busy    bool  // a dial is in progress
	err     error // error of the last dial
	pending int   // requests awaiting a reply
	since   time.Duration
}

// silent reports whether the node has pending requests and has not replied for SuspectAfter.
func (e *endpoint) silent() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.pending > 0 && e.clock.Now()-e.since > SuspectAfter
}

// do sends one request. Dialing uses the separate context open, because a dial may outlast the request.
func (e *endpoint) do(ctx, open context.Context, op *loadgen.Op) error {
	conn, err := e.begin(open)
	if err != nil {
		return product.Refused(err)
	}
	if op.Attempts++; op.Sent < 0 {
		op.Sent = e.clock.Now()
	}
	err = conn.Do(ctx, op)
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.pending--; !expired(ctx) { // a timeout is not a reply
		e.since = e.clock.Now()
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
	return ctx.Err() != nil || ok && !time.Now().Before(end)
}

// begin returns the connection for a request. If there is none, it dials in the background and returns an error.
func (e *endpoint) begin(open context.Context) (*connection, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := e.clock.Now()
	if e.conn != nil {
		if e.pending++; e.pending == 1 {
			e.since = now
		}
		return e.conn, nil
	}
	if !e.busy && (e.dialed == 0 || now-e.dialed >= dialEvery) && open.Err() == nil {
		e.busy, e.dialed = true, now
		e.dialing.Go(func() { e.connect(open) })
	}
	if e.err != nil {
		return nil, e.err
	}
	return nil, errNotConnected
}

func (e *endpoint) connect(open context.Context) {
	ctx, cancel := context.WithTimeout(open, dialTimeout)
	defer cancel()
	conn, err := e.dial(ctx, e.node)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.busy, e.err = false, nil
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
