package driver

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/internal/harness/product"
	"github.com/raftmark/raftmark/loadgen"
)

// httpConnsDefault is high because a server may block all writes during an outage, and each write occupies a
// connection.
const httpConnsDefault = 8192

// httpClient is a pool of HTTP/1.1 connections. It uses [http.ClientConn], because [http.Transport] resends requests
// that it considers idempotent, and does not report whether a failed request was sent.
type httpClient struct {
	options Options
	scheme  string
	open    context.Context
	close   context.CancelFunc
	busy    chan struct{} // one element per request in flight

	mu   sync.Mutex
	idle []*httpConn
}

// httpConn is one connection of the pool.
type httpConn struct {
	*http.ClientConn
	wire *httpSocket
}

// httpSocket observes the bytes of the current request and its reply.
type httpSocket struct {
	*socket
	sent  atomic.Bool
	reply replySize
}

func (s *httpSocket) Write(b []byte) (int, error) {
	s.sent.Store(true)
	return s.socket.Write(b)
}

func (s *httpSocket) Read(b []byte) (int, error) {
	n, err := s.socket.Read(b)
	if tooLarge := s.reply.add(n); tooLarge != nil {
		n = 0
		err = tooLarge
	}
	if s.closed.Load() { // Close may have run before add
		s.reply.release()
	}
	return n, err
}

func (s *httpSocket) Close() error {
	defer s.reply.release()
	return s.socket.Close()
}

// discard closes the connection, and reports whether any byte of the current request may have been sent.
func (c *httpConn) discard() (sent bool) {
	_ = c.wire.Close() // first, so that nothing is sent after the check
	sent = c.wire.sent.Load()
	_ = c.Close() // a close error does not affect the request's outcome
	return sent
}

// NewHTTP returns an HTTP client that connects on demand.
func NewHTTP(o Options) Client {
	o.Conns = cmp.Or(o.Conns, httpConnsDefault)
	c := &httpClient{options: o, scheme: "http", busy: make(chan struct{}, o.Conns)}
	if o.TLS != nil {
		c.scheme = "https"
	}
	c.open, c.close = context.WithCancel(context.Background())
	return c
}

func (c *httpClient) With(_ context.Context, op *loadgen.Op, use func(Sender) error) error {
	if op != nil {
		op.Conns = min(len(c.busy)+1, cap(c.busy))
		op.Depth = 1
	}
	return use(c)
}

func (c *httpClient) Send(ctx context.Context, r Request) (Reply, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.open, cancel)()

	request, err := c.request(ctx, r)
	if err != nil {
		return Reply{}, product.Refused(err)
	}

	conn, err := c.acquire(ctx)
	if err != nil {
		return Reply{}, product.Refused(err)
	}

	conn.wire.sent.Store(false)
	reply, err := conn.roundTrip(request)
	if err == nil {
		c.release(conn)
		return reply, nil
	}
	defer c.release(nil)

	if !conn.discard() {
		return Reply{}, product.Refused(fmt.Errorf("send to %s: %w", c.options.Address, err))
	}
	return Reply{}, fmt.Errorf("no valid HTTP reply from %s: %w", c.options.Address, err)
}

func (c *httpClient) request(ctx context.Context, r Request) (*http.Request, error) {
	url := c.scheme + "://" + c.options.Address + r.Path
	request, err := http.NewRequestWithContext(ctx, r.Method, url, strings.NewReader(r.Body))
	if err != nil {
		return nil, err
	}

	if value := c.options.authorization(); value != "" {
		request.Header.Set("Authorization", value)
	}
	if strings.HasPrefix(r.Body, "{") || strings.HasPrefix(r.Body, "[") {
		request.Header.Set("Content-Type", "application/json")
	}

	for name, value := range r.Header {
		request.Header.Set(name, value)
	}
	request.Host = cmp.Or(request.Header.Get("Host"), request.Host)
	return request, nil
}

func (c *httpConn) roundTrip(request *http.Request) (Reply, error) {
	response, err := c.RoundTrip(request)
	if err != nil {
		return Reply{}, err
	}
	defer c.wire.reply.release()
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body) // httpSocket bounds it
	return Reply{
		Failed: response.StatusCode/100 != 2,
		Status: response.StatusCode,
		Header: response.Header,
		Body:   string(body),
	}, err
}

// acquire returns the most recently used idle connection, or a new one. It waits if all connections are in use.
func (c *httpClient) acquire(ctx context.Context) (*httpConn, error) {
	if c.open.Err() != nil {
		return nil, errClosed
	}
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}

	select {
	case c.busy <- struct{}{}:
	case <-ctx.Done():
		return nil, fmt.Errorf("all %d connections to %s are in use", c.options.Conns, c.options.Address)
	}

	for conn := c.pop(); conn != nil; conn = c.pop() {
		if conn.wire.idle() {
			return conn, nil
		}
		conn.discard()
	}

	var conn *httpConn
	connected := make(chan error)
	rank := len(c.busy) - 1
	go func() {
		var err error
		conn, err = c.connect(ctx, rank)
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

func (c *httpClient) pop() (conn *httpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(c.idle) - 1; n >= 0 {
		conn = c.idle[n]
		c.idle = c.idle[:n]
	}
	return conn
}

func (c *httpClient) connect(request context.Context, rank int) (*httpConn, error) {
	deadline, _ := request.Deadline()
	ctx, cancel := handshakeContext(c.open, deadline)
	defer cancel()

	sock, err := c.options.Usage.dial(ctx, c.options.Address, rank)
	if err != nil {
		return nil, err
	}

	conn := &httpConn{wire: &httpSocket{socket: sock, reply: replySize{usage: sock.usage}}}
	transport := &http.Transport{ // with DialContext, it speaks only HTTP/1.1
		TLSClientConfig:        c.options.TLS,
		DisableCompression:     true,
		MaxResponseHeaderBytes: headerBytesMax,
		DialContext:            func(context.Context, string, string) (net.Conn, error) { return conn.wire, nil },
	}

	if conn.ClientConn, err = transport.NewClientConn(ctx, c.scheme, c.options.Address); err != nil {
		_ = conn.wire.Close()
		return nil, fmt.Errorf("TLS handshake with %s: %w", c.options.Address, err)
	}
	return conn, nil
}

// release frees a request's slot, and returns conn to the pool if it can be reserved. That fails if either side has
// decided to close it: net/http does so after a stall of 50 ms, but ClientConn.Err reports it only later.
func (c *httpClient) release(conn *httpConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	<-c.busy
	switch {
	case conn == nil:
	case c.open.Err() != nil || conn.Reserve() != nil:
		conn.discard()
	default:
		c.idle = append(c.idle, conn)
	}
}

func (c *httpClient) Close() error {
	c.close()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.idle {
		conn.discard()
	}
	c.idle = nil
	return nil
}
