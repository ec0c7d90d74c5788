package driver

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

const (
	// Limits on the pipelined requests of one connection.
	pendingMax      = 1 << 16
	pendingBytesMax = 64 << 20
)

// respConn is one pipelined connection.
type respConn struct {
	address   string
	plaintext bool
	ready     chan struct{}   // closed when the connection attempt has finished
	open      context.Context // canceled with the error that closed the connection
	fail      context.CancelCauseFunc
	wake      chan struct{}
	sock      atomic.Pointer[socket] // nil until connected
	unwritten atomic.Bool            // unsent is above zero
	replies   replyStream            // used only by the reader goroutine

	mu        sync.Mutex
	out       []byte
	writing   bool // the writer goroutine has bytes that precede out
	pending   []recipient
	unsent    int         // number of requests at the end of pending that no write has taken yet
	waiting   int         // number of callers and calls that are waiting for replies
	expiry    *time.Timer // nil until the first call
	expiresAt time.Time   // zero unless expiry is running
}

var _ Pipeliner = (*respConn)(nil)

// recipient awaits one reply. It is empty if its call has timed out.
type recipient struct {
	caller chan respResult
	call   *respCall
}

func (r recipient) deliver(reply Reply, err error) {
	if r.call != nil {
		r.call.receive(reply, err)
	} else if r.caller != nil {
		r.caller <- respResult{reply, err}
	}
}

type respResult struct {
	reply Reply
	err   error
}

// newRESPConn connects in the background, for a request with the given deadline, which may be zero.
func newRESPConn(client context.Context, deadline time.Time, o Options, rank int) *respConn {
	c := &respConn{
		address:   o.Address,
		plaintext: o.TLS == nil,
		ready:     make(chan struct{}),
		wake:      make(chan struct{}, 1),
	}
	c.open, c.fail = context.WithCancelCause(client)
	go func() {
		ctx, cancel := handshakeContext(c.open, deadline)
		conn, in, err := c.connect(ctx, o, rank)
		cancel()
		if err != nil {
			c.fail(err)
			close(c.ready)
			return
		}
		close(c.ready)
		context.AfterFunc(c.open, func() { _ = conn.Close() })
		go c.write(conn)
		c.read(in, o.Usage)
	}()

	return c
}

// awaitReady waits until the connection attempt has finished.
func (c *respConn) awaitReady(ctx context.Context) error {
	select {
	case <-c.ready:
		return nil
	case <-ctx.Done():
		return product.Refused(fmt.Errorf("connect to %s: %w", c.address, context.Cause(ctx)))
	}
}

func (c *respConn) connect(ctx context.Context, o Options, rank int) (net.Conn, *bufio.Reader, error) {
	sock, err := o.dial(ctx, firstcontact.RESP, rank)
	if err != nil {
		return nil, nil, err
	}

	inTime := context.AfterFunc(ctx, func() { _ = sock.Close() })
	conn, in, err := c.handshake(sock, o)
	if !inTime() {
		err = context.Cause(ctx)
	}
	if err != nil {
		_ = sock.Close()
		return nil, nil, fmt.Errorf("handshake with %s: %w", o.Address, err)
	}

	c.sock.Store(sock)
	return conn, in, nil
}

// handshake sets up TLS and authenticates, if the options require it.
func (c *respConn) handshake(conn net.Conn, o Options) (net.Conn, *bufio.Reader, error) {
	if o.TLS != nil {
		secure := tls.Client(conn, o.tlsConfig())
		if err := secure.Handshake(); err != nil {
			return nil, nil, err
		}
		conn = secure
	}

	c.replies.conn = conn
	in := bufio.NewReaderSize(&c.replies, lineBytesMax)
	if o.Password == "" {
		return conn, in, nil
	}

	args := []string{"AUTH", o.Password}
	if o.User != "" {
		args = []string{"AUTH", o.User, o.Password}
	}
	if _, err := conn.Write(appendCommand(nil, args)); err != nil {
		return nil, nil, err
	}

	reply, err := readRESP(in, o.Usage)
	if reply.Failed {
		err = fmt.Errorf("authenticate: %s", reply.Error)
	}
	return conn, in, err
}

func (c *respConn) Send(ctx context.Context, r Request) (Reply, error) {
	var reply [1]Reply
	_, err := c.exchange(ctx, []Request{r}, reply[:0])
	return reply[0], err
}

func (c *respConn) Pipeline(ctx context.Context, requests []Request) ([]Reply, error) {
	return c.exchange(ctx, requests, nil)
}

// exchange sends the requests, and appends their replies until the first error.
func (c *respConn) exchange(ctx context.Context, requests []Request, replies []Reply) ([]Reply, error) {
	done := make(chan respResult, len(requests))
	c.mu.Lock()
	err := c.refusal()
	if err != nil {
		c.mu.Unlock()
		return nil, err
	}

	for _, r := range requests {
		c.out = appendCommand(c.out, r.Args)
		c.pending = append(c.pending, recipient{caller: done})
	}
	c.unsent += len(requests)
	c.waiting++
	c.mu.Unlock()
	c.wakeWriter()

	abandoned := false
	for err == nil && len(replies) < len(requests) {
		select {
		case result := <-done:
			if err = result.err; err == nil {
				replies = append(replies, result.reply)
			}
		case <-ctx.Done():
			err = fmt.Errorf("no reply from %s: %w", c.address, context.Cause(ctx))
			abandoned = true
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if abandoned {
		c.abandon(err)
	} else {
		c.waiting--
	}
	return replies, err
}

// refusal returns an error if the connection cannot take another request. The caller holds c.mu.
func (c *respConn) refusal() error {
	if c.open.Err() != nil {
		return product.Refused(context.Cause(c.open))
	}
	if len(c.pending) >= pendingMax || len(c.out) >= pendingBytesMax {
		return product.Refused(fmt.Errorf("the pipeline to %s is full", c.address))
	}
	return nil
}

// abandon notes that a caller has stopped waiting. After the last one, it closes the connection, or a blocked command
// would delay later requests. The caller holds c.mu.
func (c *respConn) abandon(err error) {
	c.waiting--
	if c.waiting == 0 {
		c.fail(err)
	}
}
