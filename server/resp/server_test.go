package resp

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// manualHandler is a handler whose calls the test completes by name. Its commands are:
//
//   - HOLD NAME starts a call that stays pending until the test completes it.
//   - READ NAME is like HOLD, but starts a read.
//   - TAKE BYTES NAME is like HOLD, but takes BYTES of the memory for in-flight requests.
//   - WORK NAME is like HOLD, but takes windowUnit bytes of the window. LIGHT NAME takes half of its reserve.
//   - LATE NAME starts a deferred read, whose reply is built after all earlier replies.
//   - AFTER NAME simulates a write: it waits for the deferred reads, and is then like HOLD.
//
// Any other command echoes its last argument.
type manualHandler struct {
	mu           sync.Mutex
	calls        map[string]*pendingCall
	startedNames chan string
}

// pendingCall is a call that the test has not completed yet, with the reply to send.
type pendingCall struct {
	call  Call
	reply string
}

func (p *pendingCall) AppendReply(dst []byte, _ Protocol) []byte { return AppendSimple(dst, p.reply) }

func newManualHandler() *manualHandler {
	return &manualHandler{calls: map[string]*pendingCall{}, startedNames: make(chan string, 4096)}
}

func (h *manualHandler) Serve(c *Conn, args [][]byte) {
	name := string(args[len(args)-1])
	begin := c.Begin
	bytes := 1
	windowBytes := 0
	switch string(args[0]) {
	case "HOLD":
	case "TAKE":
		bytes, _ = strconv.Atoi(string(args[1]))
	case "WORK":
		windowBytes = windowUnit
	case "LIGHT":
		windowBytes = windowReserveBytes / 2
	case "READ":
		begin = c.BeginRead
	case "LATE":
		begin = func(call *Call, r Replier, bytes int) bool { return beginLate(c, call, r, bytes) }
	case "AFTER":
		c.AwaitLate()
	default:
		c.Reply(AppendSimple(nil, name))
		return
	}

	pending := &pendingCall{call: Call{WindowBytes: windowBytes}, reply: "held " + name}
	h.mu.Lock()
	h.calls[name] = pending
	h.mu.Unlock()
	if begin(&pending.call, pending, bytes) {
		h.startedNames <- name
	}
}

// singleRead is a batch of one read.
type singleRead struct {
	Replier
	started bool
}

// beginLate begins a read whose reply is built after all earlier replies. It reports whether the read has started.
func beginLate(c *Conn, call *Call, r Replier, bytes int) bool {
	read := &singleRead{Replier: r}
	call.ReadOnly = true
	c.Join(call, read, bytes)
	c.Flush()
	return read.started
}

func (r *singleRead) Start() { r.started = true }

func (r *singleRead) AppendReplies(dst []byte, p Protocol, _, limit int) (out []byte, n, need int) {
	if bounded, ok := r.Replier.(BoundedReplier); ok {
		out, need = bounded.AppendReplyWithin(dst, p, limit)
	} else if out = r.AppendReply(dst, p); len(out)-len(dst) > limit {
		need = len(out) - len(dst)
	}
	if need > 0 {
		return dst, 0, need
	}
	return out, 1, 0
}

func (r *singleRead) AppendExpired(dst []byte, _ Protocol) []byte { return AppendError(dst, "expired") }

func (h *manualHandler) complete(name string) { h.completeWith(name, 0) }

func (h *manualHandler) completeWith(name string, replyBytes int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.calls[name].call.Complete(replyBytes)
}

// start starts a server on loopback, and returns it with one client connection and a reader for that connection.
func start(t *testing.T, h Handler, o Options) (*Server, net.Conn, *bufio.Reader) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	s, err := NewServer(l, h, o)
	if err != nil {
		t.Fatal(err)
	}

	serveResult := make(chan error, 1)
	go func() { serveResult <- s.Serve() }()
	t.Cleanup(func() {
		s.Close()
		if err := <-serveResult; !errors.Is(err, ErrClosed) {
			t.Errorf("Serve: got %v, want ErrClosed", err)
		}
	})

	c := dial(t, s)
	return s, c, bufio.NewReader(c)
}

func dial(t *testing.T, s *Server) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	if err := c.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	return c
}

func send(t *testing.T, c net.Conn, s string) {
	t.Helper()
	if _, err := io.WriteString(c, s); err != nil {
		t.Fatal(err)
	}
}

// expect reads one line per element of want, and checks that each line matches.
func expect(t *testing.T, r *bufio.Reader, want ...string) {
	t.Helper()
	for _, w := range want {
		got, err := r.ReadString('\n')
		if err != nil || strings.TrimSpace(got) != w {
			t.Fatalf("got %q, %v, want %q", got, err, w)
		}
	}
}

func TestRepliesAreSentInRequestOrder(t *testing.T) {
	h := newManualHandler()
	_, c, r := start(t, h, Options{})
	const n = 500
	var in strings.Builder
	var want []string
	for i := range n {
		fmt.Fprintf(&in, "HOLD %d\r\nPING p%d\r\n", i, i)
		want = append(want, fmt.Sprintf("+held %d", i), fmt.Sprintf("+p%d", i))
	}

	send(t, c, in.String())
	names := make([]string, n)
	for i := range names {
		names[i] = <-h.startedNames
	}

	go func() {
		for _, name := range slices.Backward(names) { // completes the last request first
			h.complete(name)
		}
	}()
	expect(t, r, want...)
}

func TestServerStopsReadingAtInflightRequestLimit(t *testing.T) {
	h := newManualHandler()
	_, c, r := start(t, h, Options{InflightRequestsMax: 2})
	send(t, c, "HOLD a\r\nHOLD b\r\nHOLD c\r\n")
	if a, b := <-h.startedNames, <-h.startedNames; a != "a" || b != "b" {
		t.Fatalf("requests %s and %s started, want a and b", a, b)
	}
	select {
	case name := <-h.startedNames:
		t.Fatalf("request %s started despite the limit", name)
	case <-time.After(20 * time.Millisecond):
	}
	h.complete("a")
	if name := <-h.startedNames; name != "c" {
		t.Fatalf("request %s started, want c", name)
	}
	h.complete("c")
	h.complete("b")
	expect(t, r, "+held a", "+held b", "+held c")
}

// wantStarted checks that the named requests start next, in order.
func (h *manualHandler) wantStarted(t *testing.T, want ...string) {
	t.Helper()
	for _, w := range want {
		if got := <-h.startedNames; got != w {
			t.Fatalf("request %s started, want %s", got, w)
		}
	}
}

// wantNoneStarted checks that no request starts within 20 ms.
func (h *manualHandler) wantNoneStarted(t *testing.T) {
	t.Helper()
	select {
	case name := <-h.startedNames:
		t.Fatalf("request %s started despite the limit", name)
	case <-time.After(20 * time.Millisecond):
	}
}

// A read counts toward the in-flight limit with the estimated size of the reply, instead of the size of the request.
func TestReadsReserveMemoryForTheirReplies(t *testing.T) {
	h := newManualHandler()
	_, c, r := start(t, h, Options{InflightBytesMax: 1700})
	send(t, c, "READ x\r\n")
	h.wantStarted(t, "x")
	h.completeWith("x", 800)
	expect(t, r, "+held x")
	send(t, c, "READ a\r\nREAD b\r\nREAD c\r\nHOLD d\r\n")
	h.wantStarted(t, "a", "b")
	h.wantNoneStarted(t)
	h.completeWith("b", 10) // the reply is smaller than estimated, which frees memory while "a" is still pending
	h.wantStarted(t, "c", "d")
	h.completeWith("a", 800)
	h.complete("c") // completes without reply data, like a rejected read
	h.complete("d")
	expect(t, r, "+held a", "+held b", "+held c", "+held d")
	send(t, c, "READ e\r\nHOLD f\r\n")
	h.wantStarted(t, "e", "f")
	h.complete("e")
	h.complete("f")
	expect(t, r, "+held e", "+held f")
}

// All connections share one in-flight limit. Waiting requests are served in FIFO order.
func TestConnectionsShareInflightLimit(t *testing.T) {
	const unitBytes = freeBytes + 1 // requests of up to freeBytes can bypass the shared limit
	h := newManualHandler()
	s, first, _ := start(t, h, Options{InflightBytesMax: 100 * unitBytes, InflightBytesAllMax: 250 * unitBytes})
	conns := []net.Conn{first, dial(t, s), dial(t, s), dial(t, s)}
	sendTake := func(conn, size int, name string) {
		t.Helper()
		send(t, conns[conn], fmt.Sprintf("TAKE %d %s\r\n", size*unitBytes, name))
	}
	sendTake(0, 90, "a")
	h.wantStarted(t, "a")
	sendTake(1, 90, "b")
	h.wantStarted(t, "b")
	sendTake(2, 90, "c")
	h.wantNoneStarted(t)
	sendTake(3, 60, "d") // fits, but must wait behind request "c"
	h.wantNoneStarted(t)
	if inflightBytes := s.InflightBytes(); inflightBytes != 180*unitBytes {
		t.Errorf("InflightBytes() = %d, want %d", inflightBytes, 180*unitBytes)
	}

	h.complete("a")
	got := []string{<-h.startedNames, <-h.startedNames}
	slices.Sort(got)
	if !slices.Equal(got, []string{"c", "d"}) {
		t.Fatalf("requests %v started, want c and d", got)
	}

	send(t, dial(t, s), "TAKE 1 small\r\n") // a small request on an idle connection bypasses the shared limit
	h.wantStarted(t, "small")
	for _, name := range []string{"b", "c", "d"} {
		h.complete(name)
	}

	sendTake(0, 1000, "e") // exceeds the shared limit, so no other request may run concurrently
	h.wantStarted(t, "e")
	sendTake(1, 1, "f")
	h.wantNoneStarted(t)
	h.completeWith("e", 5)
	h.wantStarted(t, "f")
	sendTake(2, 1000, "g")
	h.wantNoneStarted(t)
	s.Close() // unblocks request "g"
	if inflightBytes := s.InflightBytes(); inflightBytes != 0 {
		t.Errorf("InflightBytes() = %d after Close, want 0", inflightBytes)
	}
}

// The server cannot estimate the size of read replies until the first read completes. Until then, the server starts
// only a few reads.
func TestReadsAreLimitedUntilTheFirstReply(t *testing.T) {
	h := newManualHandler()
	_, c, r := start(t, h, Options{InflightBytesMax: 1700})
	for i := range 20 {
		send(t, c, fmt.Sprintf("READ %d\r\n", i))
	}
	for i := range firstReadsMax - 1 {
		h.wantStarted(t, fmt.Sprint(i))
	}
	h.wantNoneStarted(t)
	h.completeWith("0", 5)
	expect(t, r, "+held 0")
	h.wantStarted(t, "15", "16", "17", "18", "19")
}

func TestTimeoutSendsErrorAndIgnoresLaterCompletion(t *testing.T) {
	h := newManualHandler()
	_, c, r := start(t, h, Options{RequestTimeout: 30 * time.Millisecond, TimeoutReply: "UNKNOWN late"})
	send(t, c, "HOLD a\r\nHOLD b\r\n")
	<-h.startedNames
	<-h.startedNames
	h.complete("b")
	expect(t, r, "-UNKNOWN late", "+held b")
	h.complete("a")
	send(t, c, "PING x\r\n")
	expect(t, r, "+x")
}

func TestConnectionSurvivesOversizedRequestButNotProtocolError(t *testing.T) {
	_, c, r := start(t, newManualHandler(), Options{RequestBytesMax: 32})
	send(t, c, "*2\r\n$4\r\nPING\r\n$100\r\n"+strings.Repeat("x", 100)+"\r\nPING y\r\n*1\r\n$9223372036854775807\r\n")
	expect(t, r, "-ERR request too large: 104 bytes, at most 32; this attempt was not executed", "+y",
		"-ERR Protocol error: invalid bulk length")
	if _, err := r.ReadByte(); !errors.Is(err, io.EOF) {
		t.Errorf("got %v, want EOF", err)
	}
}

func TestConnectionLimit(t *testing.T) {
	s, c, r := start(t, newManualHandler(), Options{ConnectionsMax: 1})
	send(t, c, "PING x\r\n")
	expect(t, r, "+x")
	secondReader := bufio.NewReader(dial(t, s))
	expect(t, secondReader, "-ERR max number of clients reached")
	if open, _, refused := s.Connections(); open != 1 || refused != 1 {
		t.Errorf("got %d open and %d refused connections, want 1 and 1", open, refused)
	}
}

func TestShutdownRepliesToRequestsInFlight(t *testing.T) {
	h := newManualHandler()
	s, c, r := start(t, h, Options{})
	send(t, c, "HOLD a\r\n")
	<-h.startedNames
	done := make(chan error, 1)
	go func() { done <- s.Shutdown(context.Background()) }()
	h.complete("a")
	expect(t, r, "+held a")
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// Server.Lull blocks until the server has been idle for the given duration, or until the context expires.
func TestLullMeasuresIdleTimeFromLastRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, client := startOnPipe(t, newManualHandler(), Options{})
		startTime := time.Now()
		go func() {
			r := bufio.NewReader(client)
			for range 5 {
				time.Sleep(8 * time.Millisecond)
				send(t, client, "PING x\r\n")
				expect(t, r, "+x")
			}
		}()

		s.Lull(context.Background(), 10*time.Millisecond)
		if elapsed := time.Since(startTime); elapsed != 50*time.Millisecond {
			t.Errorf("Lull returned after %v, want 50 ms (10 ms after the last request)", elapsed)
		}

		s.Lull(context.Background(), 10*time.Millisecond)
		if elapsed := time.Since(startTime); elapsed != 60*time.Millisecond {
			t.Errorf("Lull on an idle server returned after %v, want 10 ms", elapsed-50*time.Millisecond)
		}

		ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
		defer cancel()
		s.Lull(ctx, 10*time.Millisecond)
		if elapsed := time.Since(startTime); elapsed != 61*time.Millisecond {
			t.Errorf("Lull returned after %v, want 1 ms (the context's timeout)", elapsed-60*time.Millisecond)
		}
	})
}

func TestLullWaitsForRequestsInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newManualHandler()
		s, client := startOnPipe(t, h, Options{})
		go func() {
			r := bufio.NewReader(client)
			send(t, client, "HOLD a\r\n")
			<-h.startedNames
			time.Sleep(30 * time.Millisecond)
			h.complete("a")
			expect(t, r, "+held a")
		}()
		startTime := time.Now()
		s.Lull(context.Background(), 10*time.Millisecond)
		if elapsed := time.Since(startTime); elapsed != 40*time.Millisecond {
			t.Errorf("Lull returned after %v, want 40 ms (10 ms after the reply)", elapsed)
		}
	})
}

// startOnPipe starts a server with one client on a net.Pipe, for use in a synctest bubble.
func startOnPipe(t *testing.T, h Handler, o Options) (*Server, net.Conn) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s, err := NewServer(listener, h, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	return s, dialPipe(t, s)
}

func dialPipe(t *testing.T, s *Server) net.Conn {
	client, serverConn := net.Pipe()
	t.Cleanup(func() { _ = client.Close() })
	s.start(serverConn)
	return client
}

func TestShutdownGivesUpAtTheDeadline(t *testing.T) {
	h := newManualHandler()
	s, c, r := start(t, h, Options{})
	send(t, c, "HOLD a\r\n")
	<-h.startedNames
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Millisecond)
	defer cancel()
	if err := s.Shutdown(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want %v", err, context.DeadlineExceeded)
	}
	if _, err := r.ReadByte(); err == nil {
		t.Error("got a reply, want none")
	}
	h.complete("a") // a completion after shutdown must not panic
}

func TestValidateReportsEveryInvalidOption(t *testing.T) {
	err := Options{ConnectionsMax: -1, ArgsMax: -2, RequestBytesMax: -3}.WithDefaults().Validate()
	for _, want := range []string{"ConnectionsMax: -1", "ArgsMax: -2", "RequestBytesMax: -3"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error that contains %q", err, want)
		}
	}
}

// A write waits until the server has built the replies to all earlier deferred reads.
func TestDeferredReadsDoNotSeeLaterWrites(t *testing.T) {
	h := newManualHandler()
	_, conn, r := start(t, h, Options{})
	send(t, conn, "HOLD first\r\nLATE read\r\nAFTER write\r\n")
	h.wantStarted(t, "first", "read")
	h.complete("read") // the server cannot build this reply until the first request completes
	h.wantNoneStarted(t)

	h.complete("first")
	expect(t, r, "+held first", "+held read")
	h.wantStarted(t, "write")
	h.complete("write")
	expect(t, r, "+held write")
}

func TestAwaitLateReturnsWhenConnectionCloses(t *testing.T) {
	h := newManualHandler()
	s, conn, _ := start(t, h, Options{})
	send(t, conn, "LATE read\r\nAFTER write\r\n")
	h.wantStarted(t, "read")
	h.wantNoneStarted(t)
	s.Close() // hangs if the connection's goroutine is still blocked in AwaitLate
	h.complete("read")
}
