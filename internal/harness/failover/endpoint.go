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

// connection gives a product.Conn an identity, because its dynamic type need not be comparable.
type connection struct{ product.Conn }

// endpoint is one node, and the connection to it.
type endpoint struct {
	node  product.Node
	dial  Dial
	clock loadgen.Clock
	acks  atomic.Uint64 // acknowledged requests

	mu      sync.Mutex
	conn    *connection
	dialed  time.Duration // the last attempt began; 0: there was none
	dialing sync.WaitGroup
	busy    bool  // an attempt is under way
	err     error // of the last one
	pending int   // requests that were not answered
	since   time.Duration
}

// silent says whether the node has owed an answer for too long.
func (e *endpoint) silent() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.pending > 0 && e.clock.Now()-e.since > SuspectAfter
}

// do makes one request. open is the time that a new connection may take as long as.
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
	if e.pending--; !expired(ctx) { // which is no answer
		e.since = e.clock.Now()
	}
	if product.IsGone(err) && e.conn == conn {
		e.conn = nil
		e.dialing.Go(func() { _ = conn.Close() }) // it has ended already
	}
	return err
}

// over says whether a request had all its time. Some libraries give up at its deadline, a moment before ctx ends.
func expired(ctx context.Context) bool {
	end, ok := ctx.Deadline()
	return ctx.Err() != nil || ok && !time.Now().Before(end)
}

// begin returns the connection for a request, or has one made and says that there is none yet.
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

// close ends the connection. No request is under way, and none begins: that a node had ended it before, or says no
// farewell, changes nothing that was measured.
func (e *endpoint) close() {
	e.dialing.Wait()
	if e.conn != nil {
		_ = e.conn.Close()
	}
}
