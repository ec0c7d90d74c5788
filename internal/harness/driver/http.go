package driver

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"

	"github.com/raftmark/raftmark/internal/harness/product"
)

// httpConnsDefault is high because a server may block all writes during an outage, and each write occupies a
// connection.
const httpConnsDefault = 8192

// httpClient is a pool of HTTP/1.1 connections. It uses [http.ClientConn], because [http.Transport] resends requests
// that it considers idempotent, and does not report whether a failed request was sent.
type httpClient struct {
	options   Options
	scheme    string
	transport *http.Transport
	open      context.Context
	close     context.CancelFunc
	busy      chan struct{} // one element per request in flight

	mu   sync.Mutex
	idle []*http.ClientConn
}

// NewHTTP returns an HTTP client that connects on demand.
func NewHTTP(o Options) Client {
	o.Conns = cmp.Or(o.Conns, httpConnsDefault)
	c := &httpClient{options: o, scheme: "http", busy: make(chan struct{}, o.Conns), transport: &http.Transport{
		TLSClientConfig: o.TLS, DisableCompression: true, Protocols: new(http.Protocols),
		MaxResponseHeaderBytes: 1 << 20,
	}}
	c.transport.Protocols.SetHTTP1(true)
	if o.TLS != nil {
		c.scheme = "https"
	}
	c.open, c.close = context.WithCancel(context.Background())
	return c
}

func (c *httpClient) With(_ context.Context, use func(Sender) error) error { return use(c) }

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
	reply, reusable, err := roundTrip(conn, request)
	if !reusable {
		_ = conn.Close() // a close error does not affect the request's outcome
		conn = nil
	}
	c.release(conn)
	if err != nil {
		return Reply{}, fmt.Errorf("no valid HTTP reply from %s: %w", c.options.Address, err)
	}
	return reply, nil
}

func (c *httpClient) request(ctx context.Context, r Request) (*http.Request, error) {
	url := c.scheme + "://" + c.options.Address + r.Path
	request, err := http.NewRequestWithContext(ctx, r.Method, url, strings.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	if c.options.User != "" {
		request.SetBasicAuth(c.options.User, c.options.Password)
	} else if c.options.Password != "" {
		request.Header.Set("Authorization", "Bearer "+c.options.Password)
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

func roundTrip(conn *http.ClientConn, request *http.Request) (reply Reply, reusable bool, err error) {
	response, err := conn.RoundTrip(request)
	if err != nil {
		return reply, false, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, replyBytesMax+1))
	if len(body) > replyBytesMax {
		err = fmt.Errorf("the body is longer than the maximum of %d MiB", replyBytesMax>>20)
	}
	return Reply{
		Failed: response.StatusCode/100 != 2, Status: response.StatusCode, Header: response.Header, Body: string(body),
	}, err == nil && !response.Close, err
}

// acquire returns the most recently used idle connection, or a new one. It waits if all connections are in use.
func (c *httpClient) acquire(ctx context.Context) (*http.ClientConn, error) {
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
	c.mu.Lock()
	for len(c.idle) > 0 {
		conn := c.idle[len(c.idle)-1]
		if c.idle = c.idle[:len(c.idle)-1]; conn.Err() == nil {
			c.mu.Unlock()
			return conn, nil
		}
	}
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	conn, err := c.transport.NewClientConn(ctx, c.scheme, c.options.Address)
	if err != nil {
		c.release(nil)
	}
	return conn, err
}

// release frees a request's slot, and returns conn to the pool unless it is nil.
func (c *httpClient) release(conn *http.ClientConn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	<-c.busy
	switch {
	case conn == nil:
	case c.open.Err() != nil:
		_ = conn.Close()
	default:
		c.idle = append(c.idle, conn)
	}
}

func (c *httpClient) Close() error {
	c.close()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.idle {
		_ = conn.Close() // the server may have closed it
	}
	c.idle = nil
	return nil
}
