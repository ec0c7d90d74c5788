package driver

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

var (
	errClosedWhileIdle = errors.New("the server closed the idle connection")
	errNotReusable     = errors.New("the connection cannot carry another request")
	errUnasked         = errors.New("the server replied without a request")
)

// httpExchange is a request that awaits its reply.
type httpExchange struct {
	httpRequest
	deadline time.Time // zero if the caller uses httpConn.abandon instead
	// deliver is called exactly once, without a lock, and after the request's slot in the pool was released.
	deliver func(httpResult)
}

type httpResult struct {
	reply  Reply
	readAt time.Time // when the last bytes of the reply were read
	err    error
}

// httpConn is one connection, with at most one request in flight. The caller of send writes the request, and the
// connection's reader goroutine delivers the reply.
type httpConn struct {
	client *httpClient
	wire   *httpWire
	stream net.Conn // wire, or TLS over it

	mu        sync.Mutex
	err       error // why the connection was closed; nil while it is open
	pending   *httpExchange
	expiry    *time.Timer // nil until the first deadline
	expiresAt time.Time   // zero unless expiry is running
}

// newHTTPConn connects for a request with the given deadline, which may be zero.
func newHTTPConn(client *httpClient, deadline time.Time, rank int) (*httpConn, error) {
	ctx, cancel := handshakeContext(client.open, deadline)
	defer cancel()

	o := client.options
	sock, err := o.dial(ctx, firstcontact.HTTP, rank)
	if err != nil {
		return nil, err
	}

	c := &httpConn{client: client, wire: newHTTPWire(sock)}
	c.stream = c.wire
	if o.TLS != nil {
		secure := tls.Client(c.wire, o.tlsConfig())
		err := secure.HandshakeContext(ctx)
		c.wire.reply.release()
		if err != nil {
			_ = c.wire.Close()
			return nil, fmt.Errorf("TLS handshake with %s: %w", o.Address, err)
		}
		c.stream = secure
	}

	go c.read()
	return c, nil
}

// send writes a request without waiting for the socket. The caller has acquired the connection from the pool.
func (c *httpConn) send(x *httpExchange) {
	c.mu.Lock()
	if c.err == nil && !x.deadline.IsZero() {
		c.expireBy(x.deadline)
	}
	err := cmp.Or(c.err, context.Cause(c.client.open))
	if err == nil {
		c.pending = x
		c.wire.expect()
	}
	c.mu.Unlock()

	if err != nil {
		c.fail(err)
		c.deliverError(x, err, false)
		return
	}
	if err := c.wire.send(c.stream, x.data); err != nil {
		c.abandon(x, err)
	}
}

// expireBy schedules expire, unless it runs by then anyway. A timer per request would often wake another thread.
// The caller holds c.mu.
func (c *httpConn) expireBy(deadline time.Time) {
	if !c.expiresAt.IsZero() && !deadline.Before(c.expiresAt) {
		return
	}

	c.expiresAt = deadline
	if c.expiry == nil {
		c.expiry = time.AfterFunc(time.Until(deadline), c.expire)
	} else {
		c.expiry.Reset(time.Until(deadline))
	}
}

// expire abandons the pending request if it is past its deadline.
func (c *httpConn) expire() {
	c.mu.Lock()
	c.expiresAt = time.Time{}
	x := c.pending
	expires := x != nil && !x.deadline.IsZero()
	expired := expires && !time.Now().Before(x.deadline)
	if expires && !expired {
		c.expireBy(x.deadline)
	}
	c.mu.Unlock()

	if expired {
		c.abandon(x, context.DeadlineExceeded)
	}
}

// abandon is like fail, but does nothing if x has its result. The connection may then belong to another request.
func (c *httpConn) abandon(x *httpExchange, err error) {
	c.mu.Lock()
	pending := c.pending == x
	if pending {
		c.err = cmp.Or(c.err, err) // from now on, the reader cannot deliver a reply
	}
	c.mu.Unlock()

	if pending {
		c.fail(err)
	}
}

// fail closes the connection, and fails the pending request, if there is one.
func (c *httpConn) fail(err error) {
	c.mu.Lock()
	c.err = cmp.Or(c.err, err)
	err = c.err
	x := c.pending
	c.pending = nil
	if c.expiry != nil {
		c.expiry.Stop()
	}
	c.mu.Unlock()

	sent := c.wire.discard()
	if x != nil {
		c.deliverError(x, err, sent)
	}
}

func (c *httpConn) deliverError(x *httpExchange, err error, sent bool) {
	address := c.client.options.Address
	if sent {
		err = fmt.Errorf("no valid HTTP reply from %s: %w", address, err)
	} else {
		err = product.Refused(fmt.Errorf("send to %s: %w", address, err))
	}

	c.client.release(nil)
	x.deliver(httpResult{err: err})
}

// read is the reader goroutine. It also waits while the connection is idle, and so notices if the server closes it.
func (c *httpConn) read() {
	defer context.AfterFunc(c.client.open, func() { c.fail(errClosed) })()
	defer c.wire.reply.release()

	replies := newHTTPDecoder(c.stream)
	for {
		if err := c.deliverReply(replies); err != nil {
			c.fail(err)
			return
		}
	}
}

// deliverReply reads one reply, and delivers it. It returns an error if the connection is no longer usable.
func (c *httpConn) deliverReply(replies *httpDecoder) error {
	if err := replies.await(); err != nil {
		return err
	}

	c.mu.Lock()
	x := c.pending
	c.mu.Unlock()
	if x == nil || !c.wire.sentAny() {
		return errUnasked
	}

	reply, keepAlive, err := replies.decode(x.method)
	c.wire.reply.release()
	if err != nil {
		return err
	}

	c.mu.Lock()
	err = c.err
	if err == nil {
		c.pending = nil
	}
	c.mu.Unlock()
	if err != nil {
		return err
	}

	// A server may reply before it has read the whole request, for example to reject its size.
	if keepAlive && c.wire.sentAll() {
		c.client.release(c)
	} else {
		err = errNotReusable
		c.fail(err)
		c.client.release(nil)
	}

	x.deliver(httpResult{reply: reply, readAt: c.wire.readAt})
	return err
}
