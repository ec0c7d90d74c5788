package driver

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/internal/harness/product"
)

const (
	// Limits on the pipelined requests of one connection.
	pendingMax      = 1 << 16
	pendingBytesMax = 64 << 20
)

// respConn is one pipelined connection.
type respConn struct {
	address string
	ready   chan struct{}   // closed when the connection attempt has finished
	open    context.Context // canceled with the error that closed the connection
	fail    context.CancelCauseFunc
	wake    chan struct{}
	sock    atomic.Pointer[socket] // nil until connected

	mu      sync.Mutex
	out     []byte
	pending []chan respResult
	waiting int // number of callers that are waiting for replies
}

type respResult struct {
	reply Reply
	err   error
}

func newRESPConn(client, request context.Context, o Options, rank int) *respConn {
	c := &respConn{address: o.Address, ready: make(chan struct{}), wake: make(chan struct{}, 1)}
	c.open, c.fail = context.WithCancelCause(client)
	go func() {
		ctx, cancel := handshakeContext(c.open, request)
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

func (c *respConn) connect(ctx context.Context, o Options, rank int) (net.Conn, *bufio.Reader, error) {
	sock, err := o.Usage.dial(ctx, o.Address, rank)
	if err != nil {
		return nil, nil, err
	}

	inTime := context.AfterFunc(ctx, func() { _ = sock.Close() })
	conn, in, err := handshakeRESP(sock, o)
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

// handshakeRESP sets up TLS and authenticates, if the options require it.
func handshakeRESP(conn net.Conn, o Options) (net.Conn, *bufio.Reader, error) {
	if o.TLS != nil {
		host, _, _ := net.SplitHostPort(o.Address) // the connection attempt has validated it
		config := o.TLS.Clone()
		config.ServerName = cmp.Or(config.ServerName, host)
		secure := tls.Client(conn, config)
		if err := secure.Handshake(); err != nil {
			return nil, nil, err
		}
		conn = secure
	}

	in := bufio.NewReaderSize(conn, lineBytesMax)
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
	err := context.Cause(c.open)
	if err == nil && (len(c.pending) >= pendingMax || len(c.out) >= pendingBytesMax) {
		err = fmt.Errorf("the pipeline to %s is full", c.address)
	}
	if err != nil {
		c.mu.Unlock()
		return nil, product.Refused(err)
	}

	for _, r := range requests {
		c.out, c.pending = appendCommand(c.out, r.Args), append(c.pending, done)
	}
	c.waiting++
	c.mu.Unlock()

	select {
	case c.wake <- struct{}{}:
	default:
	}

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

	c.waiting--
	if abandoned && c.waiting == 0 { // reconnect, or a blocked command would delay later requests
		c.fail(err)
	}
	return replies, err
}

func (c *respConn) write(conn net.Conn) {
	var batch []byte
	for {
		select {
		case <-c.open.Done():
			return
		case <-c.wake:
		}
		c.mu.Lock()
		batch, c.out = c.out, batch[:0]
		c.mu.Unlock()
		if _, err := conn.Write(batch); err != nil {
			c.fail(err)
		}
	}
}

// read delivers replies in order. When the connection closes, it fails all pending requests.
func (c *respConn) read(in *bufio.Reader, usage *Usage) {
	for {
		reply, err := readRESP(in, usage)
		c.mu.Lock()
		if err == nil && len(c.pending) == 0 {
			err = errors.New("the server replied without a request")
		}
		if err != nil {
			c.fail(fmt.Errorf("no valid RESP reply from %s: %w", c.address, err))
			for _, done := range c.pending {
				done <- respResult{err: context.Cause(c.open)}
			}
			c.pending = nil
			c.out = nil
			c.mu.Unlock()
			return
		}

		c.pending[0] <- respResult{reply: reply}
		c.pending = c.pending[1:]
		c.mu.Unlock()
	}
}
