package driver

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen"
)

// httpConnsDefault is high because a server may block all writes during an outage, and each write occupies a
// connection.
const httpConnsDefault = 8192

// httpClient is a pool of HTTP/1.1 connections. It does not use [net/http.Transport], which resends requests that it
// considers idempotent, does not report whether a failed request was sent, and adds goroutine handoffs to the latency.
type httpClient struct {
	options Options
	encoder httpEncoder
	open    context.Context // canceled by Close
	close   context.CancelCauseFunc
	busy    chan struct{} // one element per request in flight

	mu   sync.Mutex
	idle []*httpConn
}

var _ Starter = (*httpClient)(nil)

// NewHTTP returns an HTTP client that connects on demand.
func NewHTTP(o Options) Client {
	o.Conns = cmp.Or(o.Conns, httpConnsDefault)
	c := &httpClient{options: o, encoder: newHTTPEncoder(o), busy: make(chan struct{}, o.Conns)}
	c.open, c.close = context.WithCancelCause(context.Background())
	return c
}

func (c *httpClient) With(_ context.Context, op *loadgen.Op, use func(Sender) error) error {
	if op != nil {
		c.describe(op)
	}
	return use(c)
}

// describe states how an operation that is about to be sent shares the connections.
func (c *httpClient) describe(op *loadgen.Op) {
	op.Conns = min(len(c.busy)+1, cap(c.busy))
	op.Depth = 1
}

func (c *httpClient) Send(ctx context.Context, r Request) (Reply, error) {
	request, err := c.encoder.encode(r)
	if err != nil {
		return Reply{}, product.Refused(err)
	}

	conn, err := c.acquire(ctx)
	if err != nil {
		return Reply{}, product.Refused(err)
	}

	done := make(chan httpResult, 1)
	x := &httpExchange{httpRequest: request, deliver: func(result httpResult) { done <- result }}
	conn.send(x)

	select {
	case result := <-done:
		return result.reply, result.err
	case <-ctx.Done():
	}

	conn.abandon(x, context.Cause(ctx))
	result := <-done
	return result.reply, result.err
}

// acquireIdle returns the most recently used idle connection, or nil. It never waits.
func (c *httpClient) acquireIdle() *httpConn {
	select {
	case c.busy <- struct{}{}:
	default:
		return nil
	}

	conn := c.reuse()
	if conn == nil {
		c.release(nil)
	}
	return conn
}

// acquire returns the most recently used idle connection, or a new one. It waits if all connections are in use.
func (c *httpClient) acquire(ctx context.Context) (*httpConn, error) {
	if err := cmp.Or(context.Cause(c.open), context.Cause(ctx)); err != nil {
		return nil, err
	}

	select {
	case c.busy <- struct{}{}:
	case <-c.open.Done():
		return nil, errClosed
	case <-ctx.Done():
		return nil, fmt.Errorf("all %d connections to %s are in use", c.options.Conns, c.options.Address)
	}

	if conn := c.reuse(); conn != nil {
		return conn, nil
	}

	var conn *httpConn
	connected := make(chan error)
	rank := len(c.busy) - 1
	go func() {
		var err error
		deadline, _ := ctx.Deadline()
		conn, err = newHTTPConn(c, deadline, rank)
		select {
		case connected <- err:
		case <-ctx.Done():
			c.release(conn)
		}
	}()

	select {
	case err := <-connected:
		if err != nil {
			c.release(nil)
		}
		return conn, err
	case <-ctx.Done():
		return nil, fmt.Errorf("connect to %s: %w", c.options.Address, context.Cause(ctx))
	}
}

// reuse takes the most recently used idle connection that is still open, or returns nil.
func (c *httpClient) reuse() *httpConn {
	for conn := c.pop(); conn != nil; conn = c.pop() {
		if conn.wire.idle() {
			return conn
		}
		conn.fail(errClosedWhileIdle)
	}
	return nil
}

func (c *httpClient) pop() (conn *httpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(c.idle) - 1; n >= 0 {
		conn = c.idle[n]
		c.idle = c.idle[:n]
	}
	return conn
}

// release frees a request's slot, and returns conn to the pool unless it is nil.
func (c *httpClient) release(conn *httpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	<-c.busy
	if conn != nil {
		c.idle = append(c.idle, conn)
	}
}

func (c *httpClient) Close() error {
	c.close(errClosed) // this closes the busy connections in the background
	for conn := c.pop(); conn != nil; conn = c.pop() {
		conn.fail(errClosed)
	}
	return nil
}
