package driver

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

const okReply = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"

var getRoot = Request{Method: "GET", Path: "/"}

// script is a [Conversation] that sends a list of requests, and keeps the last reply.
type script struct {
	rest  []Request
	reply Reply
}

func (s *script) Next(reply Reply, err error) (*Request, error) {
	s.reply = reply
	if err != nil || len(s.rest) == 0 {
		return nil, err
	}

	next := &s.rest[0]
	s.rest = s.rest[1:]
	return next, nil
}

// start starts an operation, and returns a function that waits for its result.
func start(c Client, op *loadgen.Op, clk loadgen.Clock, timeout time.Duration, requests ...Request) awaitResult {
	done := make(chan error, 1)
	s := &script{rest: requests[1:]}
	c.(Starter).Start(op, requests[0], s, product.Call{
		Deadline: time.Now().Add(timeout),
		Clock:    clk,
		Batch:    new(connpool.Batch),
		Done: func(err error) {
			done <- err
			close(done) // a second result panics
		},
	})

	return func() (Reply, error) {
		err := <-done
		return s.reply, err
	}
}

type awaitResult func() (Reply, error)

// peer is an HTTP client, and a listener on which the test plays the server.
type peer struct {
	t        *testing.T
	client   Client
	usage    *Usage
	listener net.Listener
	started  bool // requests use Start instead of Send
}

// forEachPath runs a test with Send and with Start, each with and without TLS.
func forEachPath(t *testing.T, conns int, test func(*testing.T, *peer)) {
	for _, name := range []string{"Send", "Start", "Send/TLS", "Start/TLS"} {
		t.Run(name, func(t *testing.T) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = listener.Close() }()

			o := Options{Address: listener.Addr().String(), Conns: conns, Usage: new(Usage)}
			if strings.HasSuffix(name, "TLS") {
				server, trusting := serveTLS(t, nil)
				listener = tls.NewListener(listener, server.TLS)
				o.TLS = trusting.TLS
			}

			client := NewHTTP(o)
			defer func() { _ = client.Close() }()
			test(t, &peer{t, client, o.Usage, listener, strings.HasPrefix(name, "Start")})
		})
	}
}

func (p *peer) begin(r Request, timeout time.Duration) awaitResult {
	if p.started {
		return start(p.client, &loadgen.Op{Closed: true}, clock.New(), timeout, r)
	}

	result := sync.OnceValues(func() (Reply, error) {
		ctx, cancel := context.WithTimeout(p.t.Context(), timeout)
		defer cancel()
		return send(ctx, p.client, r)
	})
	go func() { _, _ = result() }()
	return result
}

// serverSide is the server's end of a connection.
type serverSide struct {
	net.Conn
	t  *testing.T
	in *bufio.Reader
}

func (p *peer) accept() serverSide {
	conn, err := p.listener.Accept()
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	return serverSide{conn, p.t, bufio.NewReader(conn)}
}

// connect returns a new connection that has carried one request, and is idle.
func (p *peer) connect() serverSide {
	result := p.begin(getRoot, time.Hour)
	s := p.accept()
	s.answer(okReply)
	p.expect(result, 200, "ok")
	return s
}

func (p *peer) expect(result awaitResult, status int, body string) {
	p.t.Helper()
	reply, err := result()
	if err != nil || reply.Status != status || reply.Body != body || reply.Failed != (status/100 != 2) {
		p.t.Fatalf("got %+v and error %v, want status %d and body %q", reply, err, status, body)
	}
}

func (p *peer) expectError(result awaitResult, refused bool) error {
	p.t.Helper()
	_, err := result()
	if err == nil || product.IsRefused(err) != refused {
		p.t.Fatalf("got error %v, want one with refused = %v", err, refused)
	}
	return err
}

// answer reads the head of a request, and writes the reply.
func (s serverSide) answer(reply string) *http.Request {
	s.t.Helper()
	request, err := http.ReadRequest(s.in)
	if err != nil {
		s.t.Fatal(err)
	}
	_, _ = io.WriteString(s, reply) // the client may stop reading
	return request
}

// awaitClose waits until the client has closed the connection.
func (s serverSide) awaitClose() {
	s.t.Helper()
	_, err := io.Copy(io.Discard, s.in)
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		s.t.Fatal("the client kept the connection")
	}
}

func TestHTTPRepliesThatKeepTheConnection(t *testing.T) {
	forEachPath(t, 0, func(t *testing.T, p *peer) {
		s := p.connect()
		for _, c := range []struct {
			method, reply string
			status        int
			body          string
		}{
			{"GET", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\nT: v\r\n\r\n", 200, "ab"},
			{"HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", 200, ""},
			{"PUT", "HTTP/1.1 204 No Content\r\n\r\n", 204, ""},
			{"PUT", "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\n\r\n" + okReply, 200, "ok"},
			{"PUT", "HTTP/1.1 307 Moved\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n", 307, ""},
			{"GET", "HTTP/1.0 503 No\r\nConnection: keep-alive\r\nContent-Length: 1\r\n\r\nx", 503, "x"},
			{"GET", okReply, 200, "ok"},
		} {
			result := p.begin(Request{Method: c.method, Path: "/k"}, time.Hour)
			if got := s.answer(c.reply); got.Method != c.method || got.RequestURI != "/k" {
				t.Fatalf("got the request %s %s, want %s /k", got.Method, got.RequestURI, c.method)
			}
			p.expect(result, c.status, c.body)
		}

		if got := p.usage.replies.Load(); got != 0 {
			t.Errorf("%d bytes of replies are still counted", got)
		}
	})
}

func TestHTTPRepliesThatEndTheConnection(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		for reply, status := range map[string]int{
			"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n": 200,
			"HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n":                      200,
			"HTTP/1.1 101 Switching Protocols\r\n\r\n":                          101,
			"HTTP/1.1 204 No Content\r\n\r\n" + okReply:                         204,
		} {
			s := p.connect()
			result := p.begin(getRoot, time.Hour)
			s.answer(reply)
			p.expect(result, status, "")
			s.awaitClose()
		}

		s := p.connect()
		result := p.begin(getRoot, time.Hour)
		s.answer("HTTP/1.1 200 OK\r\n\r\nuntil the end")
		_ = s.Close()
		p.expect(result, 200, "until the end")
		p.connect()
	})
}

func TestHTTPRequestWithoutAValidReplyIsNotRefused(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		for _, reply := range []string{
			"",
			"+OK\r\n",
			"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\no",
			"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n",
			"HTTP/1.1 200 OK\r\nLong: " + strings.Repeat("x", headerBytesMax) + "\r\n\r\n",
			strings.Repeat("HTTP/1.1 100 Continue\r\n\r\n", headerBytesMax/20) + okReply,
		} {
			s := p.connect()
			result := p.begin(getRoot, time.Hour)
			s.answer(reply)
			_ = s.Close()
			err := p.expectError(result, false)
			if errors.Is(err, errHeaderTooLarge) != (len(reply) > headerBytesMax) {
				t.Errorf("got %v for a reply of %d bytes", err, len(reply))
			}
		}
	})
}

func TestHTTPConnectionThatSpeaksWhileIdleIsReplaced(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect()
		_, _ = io.WriteString(s, "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n")
		s.awaitClose()
		p.connect()
	})
}

func TestHTTPTimeoutClosesTheConnection(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect() // its deadline is later than the next one
		_, err := p.begin(getRoot, 50*time.Millisecond)()
		if product.IsRefused(err) {
			t.Skipf("the host paused until the deadline: %v", err)
		}
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %v, want a timeout", err)
		}

		s.answer("")
		s.awaitClose()
		p.connect()
	})
}

func TestHTTPRequestWaitsForABusyConnection(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect()
		first := p.begin(getRoot, time.Hour)
		s.answer("")
		second := p.begin(Request{Method: "GET", Path: "/second"}, time.Hour)
		_ = p.expectError(p.begin(getRoot, time.Millisecond), true)

		_, _ = io.WriteString(s, okReply)
		p.expect(first, 200, "ok")
		if got := s.answer(okReply).RequestURI; got != "/second" {
			t.Errorf("got a request for %s, want /second", got)
		}
		p.expect(second, 200, "ok")
	})
}

func TestHTTPCloseFailsAllRequests(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect()
		sent := p.begin(getRoot, time.Hour)
		s.answer("")
		waiting := p.begin(getRoot, time.Hour)

		_ = p.client.Close()
		_ = p.expectError(sent, false)
		_ = p.expectError(waiting, true)
		_ = p.expectError(p.begin(getRoot, time.Hour), true)
		s.awaitClose()
	})
}

// largePut returns a request that the socket buffers of a new connection cannot hold.
func largePut() Request {
	return Request{Method: "PUT", Path: "/", Body: strings.Repeat("0123456", 2<<20)}
}

func TestHTTPRequestThatExceedsTheSocketBuffers(t *testing.T) {
	large := largePut()
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect()
		result := p.begin(large, time.Hour) // it returns although the server is not reading
		if body, err := io.ReadAll(s.answer("").Body); err != nil || string(body) != large.Body {
			t.Fatalf("got another body, of %d bytes, and error %v", len(body), err)
		}
		_, _ = io.WriteString(s, okReply)
		p.expect(result, 200, "ok")

		result = p.begin(getRoot, time.Hour)
		s.answer(okReply)
		p.expect(result, 200, "ok")
	})
}

func TestHTTPReplyBeforeTheEndOfTheRequest(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect()
		result := p.begin(largePut(), time.Hour)
		s.answer("HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
		p.expect(result, 413, "")
		s.awaitClose()
	})
}

// halfCloser is a connection that can close only its sending side.
type halfCloser interface {
	CloseWrite() error
}

func TestHTTPRequestThatWasNeverWrittenIsRefused(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		p.connect()
		_ = p.expectError(p.begin(Request{Method: "GET", Path: "/%"}, time.Hour), true)
		_ = p.expectError(p.begin(getRoot, -time.Second), true)

		// The connection looks idle, but accepts no byte.
		_ = p.client.(*httpClient).idle[0].wire.Conn.(halfCloser).CloseWrite()
		_ = p.expectError(p.begin(getRoot, 50*time.Millisecond), true)
	})
}

func TestHTTPServiceTimeRunsFromTheFirstRequestToTheLastReply(t *testing.T) {
	forEachPath(t, 1, func(t *testing.T, p *peer) {
		s := p.connect()
		clk := clock.New()
		op := &loadgen.Op{Sent: -1, Done: -1, Closed: true}
		submitted := clk.Now()
		result := start(p.client, op, clk, time.Hour, getRoot, getRoot)

		s.answer("")
		received := clk.Now()
		_, _ = io.WriteString(s, okReply)
		s.answer(okReply[:len(okReply)-1])
		lastByte := clk.Now()
		_, _ = io.WriteString(s, "k")

		p.expect(result, 200, "ok")
		if times := []time.Duration{submitted, op.Sent, received, lastByte, op.Done, clk.Now()}; !slices.IsSorted(times) {
			t.Errorf("submitted, sent, received, last byte, done and now at %v, want that order", times)
		}
	})
}

// TestHTTPRepliesReachTheirRequests mixes both send paths with timeouts and dropped connections.
func TestHTTPRepliesReachTheirRequests(t *testing.T) {
	var served sync.Map
	var repeated atomic.Int64
	_, o := serveTLS(t, func(w http.ResponseWriter, r *http.Request) {
		if _, again := served.LoadOrStore(r.URL.Path, true); again {
			repeated.Add(1)
		}
		if strings.HasSuffix(r.URL.Path, "/37") {
			panic(http.ErrAbortHandler)
		}
		_, _ = io.WriteString(w, r.URL.Path)
	})

	o.Conns = 4
	client := NewHTTP(o)
	defer func() { _ = client.Close() }()

	var callers sync.WaitGroup
	var refused sync.Map
	for caller := range 8 {
		p := &peer{t: t, client: client, started: caller%2 == 0}
		callers.Go(func() {
			for i := range 100 {
				path := fmt.Sprintf("/%d/%d", caller, i)
				timeout := time.Hour
				if i%10 == 5 {
					timeout = time.Duration(i) * 20 * time.Microsecond
				}

				reply, err := p.begin(Request{Method: "GET", Path: path}, timeout)()
				if product.IsRefused(err) {
					refused.Store(path, true)
				}
				if (err == nil && reply.Body != path) || (err != nil && timeout == time.Hour && i != 37) {
					t.Errorf("%s: got %q and error %v", path, reply.Body, err)
				}
			}
		})
	}

	callers.Wait()

	for path := range refused.Range {
		if _, ok := served.Load(path); ok {
			t.Errorf("%s was refused, but reached the server", path)
		}
	}
	if n := repeated.Load(); n > 0 {
		t.Errorf("%d requests were sent twice", n)
	}
}

func TestOnlyAFastScheduleIsDense(t *testing.T) {
	var s spacing
	var due time.Duration
	for _, gap := range []time.Duration{time.Millisecond, denseGap / 2, 2 * denseGap} {
		var dense bool
		for range 1000 {
			due += gap
			dense = s.dense(due)
		}
		if dense != (gap < denseGap) {
			t.Errorf("gaps of %v: got dense = %v", gap, dense)
		}
	}
}

func TestScheduleStaysDenseWhenItIsSpreadOverNodes(t *testing.T) {
	const gap = denseGap / 2
	usage := new(Usage)
	nodes := make([]Client, 3)
	for i := range nodes {
		nodes[i] = NewHTTP(Options{Usage: usage})
		_ = nodes[i].Close() // it refuses each request without connecting
	}

	var due time.Duration
	usage.spacing.dense(time.Hour) // the schedule was sparse until now
	for i := range 1000 {
		due += gap
		_, err := start(nodes[i%len(nodes)], &loadgen.Op{Intended: due}, clock.New(), time.Hour, getRoot)()
		if !product.IsRefused(err) {
			t.Fatalf("got error %v, want a refusal", err)
		}
	}

	if !usage.spacing.dense(due + gap) {
		t.Errorf("gaps of %v over %d nodes do not count as dense", gap, len(nodes))
	}
}
