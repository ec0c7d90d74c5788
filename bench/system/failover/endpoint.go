package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

const (
	dialEvery   = 10 * time.Millisecond
	dialTimeout = time.Second
)

var errNotConnected = errors.New("not connected")

// connection wraps a product.Conn so that it can be compared by pointer. The Conn's own type may not be comparable.
type connection struct {
	product.Conn
	starter product.Starter // Conn, or nil if it cannot start operations
}

// endpoint manages the connection to one node.
type endpoint struct {
	target  *Target
	node    product.Node
	tracked [classes]*leader.Node

	inflight sync.WaitGroup // requests and dials

	mu     sync.Mutex
	closed bool
	conn   *connection
	dialed time.Duration // start of the last dial; 0 before the first dial
	busy   bool          // a dial is in progress
	err    error         // error of the last dial
}

// begin counts an attempt of op, which the caller ends with e.inflight.Done. If there is no connection, it dials in the
// background and returns an error.
func (e *endpoint) begin(op *loadgen.Op) (*connection, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil, leader.ErrClosed
	}

	now := e.target.clock.Now()
	if e.conn == nil {
		if !e.busy && (e.dialed == 0 || now-e.dialed >= dialEvery) {
			e.busy = true
			e.dialed = now
			e.inflight.Go(e.connect)
		}
		return nil, cmp.Or(e.err, errNotConnected)
	}

	e.inflight.Add(1)
	op.Attempts++
	op.Node = uint64(e.node.ID)
	if op.Sent < 0 {
		op.Sent = max(now, op.Intended) // see product.Lead
	}
	return e.conn, nil
}

// connect dials the node, and tells the trackers the result.
func (e *endpoint) connect() {
	ctx, cancel := context.WithTimeout(e.target.open, dialTimeout)
	defer cancel()

	conn, err := e.target.dial(ctx, e.node)
	if err != nil {
		err = fmt.Errorf("connect to node %d: %w", e.node.ID, err)
		e.target.failIfFatal(err)
	}
	e.setConn(conn, err)

	for _, n := range e.tracked {
		if err == nil {
			n.Up()
		} else {
			n.SetErr(product.Refused(err))
			n.Down()
		}
	}
}

func (e *endpoint) setConn(conn product.Conn, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()

	e.busy = false
	e.err = err
	if err != nil {
		return
	}

	e.conn = &connection{Conn: conn}
	if starter, ok := conn.(product.Starter); ok && starter.CanStart() {
		e.conn.starter = starter
		context.AfterFunc(e.target.open, func() { _ = conn.Close() }) // started operations have no context that ends them
	}
}

// handleError stops the target after a fatal error, and forgets a broken connection. The request is still in flight.
func (e *endpoint) handleError(conn *connection, err error) {
	e.target.failIfFatal(err)
	if !product.IsGone(err) {
		return
	}

	e.mu.Lock()
	defer e.mu.Unlock()
	if e.conn == conn {
		e.conn = nil
		e.inflight.Go(func() { _ = conn.Close() })
	}
}

// close waits for the requests in flight, and closes the connection. An error from closing cannot affect the
// measurement, so it is ignored.
func (e *endpoint) close() {
	e.mu.Lock()
	e.closed = true
	e.mu.Unlock()

	e.inflight.Wait()
	if e.conn != nil {
		_ = e.conn.Close()
	}
}
