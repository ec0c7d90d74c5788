package resp

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// makePings returns n encoded PING requests and their expected replies.
func makePings(n int) (requests, replies []byte) {
	for i := range n {
		requests = fmt.Appendf(requests, "*2\r\n$4\r\nPING\r\n$8\r\n%08d\r\n", i)
		replies = fmt.Appendf(replies, "+%08d\r\n", i)
	}
	return requests, replies
}

// A client may send a pipeline of any length before reading the first reply.
func TestClientCanSendLongPipelineBeforeReading(t *testing.T) {
	s, c, r := start(t, newManualHandler(), Options{})
	var requests, want []byte
	for i := range 10_000 {
		text := fmt.Appendf(nil, "%01000d", i)
		requests = fmt.Appendf(requests, "*2\r\n$4\r\nPING\r\n$1000\r\n%s\r\n", text)
		want = fmt.Appendf(want, "+%s\r\n", text)
	}
	if _, err := c.Write(requests); err != nil {
		t.Fatal(err)
	}

	got := make([]byte, len(want))
	if _, err := io.ReadFull(r, got); err != nil || !bytes.Equal(got, want) {
		t.Fatalf("the replies to %d bytes of requests are wrong: %v", len(requests), err)
	}

	send(t, c, "PING after\r\n")
	expect(t, r, "+after")
	if heldBytes := s.unreadBytes(); heldBytes != 0 {
		t.Errorf("%d bytes of unread replies are still counted, want 0", heldBytes)
	}
}

// smallLimits is a set of options with limits that a test reaches quickly.
var smallLimits = Options{
	InflightRequestsMax: 10,
	UnreadBytesMax:      writeBatchBytes,
	UnreadBytesAllMax:   writeBatchBytes + 1<<10,
}

const unreadLimitError = "-ERR unread_bytes_max: 65536 bytes of replies are unread; " +
	"this command and all later ones were not executed"

// If a client reaches the limit on unread replies, the server cuts off the connection, which means that the server
// executes no further commands from that client. Every executed command still gets a reply. The first unexecuted
// command gets an error that states the limit.
func TestUnreadLimitCutsOffConnectionWithError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &countingHandler{manualHandler: newManualHandler()}
		s, c := startOnPipe(t, h, smallLimits)
		requests, replies := makePings(50_000)
		startTime := time.Now()
		if _, err := c.Write(requests); err != nil { // after the cutoff, the server reads and discards the remaining requests
			t.Fatal(err)
		}
		if elapsed := time.Since(startTime); elapsed < DefaultWriteTimeout || elapsed > 3*DefaultWriteTimeout {
			t.Errorf("the connection was cut off after %v, want about %v", elapsed, DefaultWriteTimeout)
		}

		got, err := io.ReadAll(c)
		if err != nil {
			t.Fatal(err)
		}

		receivedReplies, found := strings.CutSuffix(string(got), unreadLimitError+"\r\n")
		if !found || !bytes.HasPrefix(replies, []byte(receivedReplies)) {
			t.Fatalf("got %d bytes that end in %q, want the PING replies followed by the limit error", len(got),
				got[max(0, len(got)-200):])
		}
		if n := strings.Count(receivedReplies, "\n"); n != h.acceptedCount {
			t.Errorf("executed %d commands but sent %d replies, want equal counts", h.acceptedCount, n)
		}

		synctest.Wait()
		if heldBytes := s.unreadBytes(); heldBytes != 0 {
			t.Errorf("%d bytes of unread replies are still counted, want 0", heldBytes)
		}
	})
}

// countingHandler counts the requests that Conn.Begin accepts.
type countingHandler struct {
	*manualHandler
	acceptedCount int
}

func (h *countingHandler) Serve(c *Conn, args [][]byte) {
	call := &Call{}
	if c.Begin(call, encoded(AppendSimple(nil, string(args[1]))), 1) {
		h.acceptedCount++
		call.Complete(0)
	}
}

// delayedEcho is a handler that echoes the argument of each request after 1 ms.
type delayedEcho struct{}

func (delayedEcho) Serve(c *Conn, args [][]byte) {
	call := &Call{}
	if c.Begin(call, encoded(AppendSimple(nil, string(args[1]))), 1) {
		time.AfterFunc(time.Millisecond, func() { call.Complete(0) })
	}
}

// The server waits for a slow reader, and that wait does not count toward the request timeout.
func TestSlowReaderIsServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := startOnPipe(t, delayedEcho{}, smallLimits)
		requests, want := makePings(50_000)
		go func() { _, _ = c.Write(requests) }()
		got := make([]byte, len(want))
		for offset := 0; offset < len(got); offset += writeBatchBytes {
			time.Sleep(DefaultWriteTimeout * 9 / 10)
			if _, err := io.ReadFull(c, got[offset:min(len(got), offset+writeBatchBytes)]); err != nil {
				t.Fatalf("after %d bytes: %v", offset, err)
			}
		}
		if !bytes.Equal(got, want) {
			t.Error("the received bytes differ from the expected PING replies")
		}
	})
}

// If the unread replies of all clients reach the shared limit, the server frees memory by cutting off a client that
// does not read. Below the limit, no client is cut off.
func TestSharedUnreadLimitCutsOffIdleClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, idleConn := startOnPipe(t, newManualHandler(), smallLimits)
		requests, _ := makePings(5000)
		if _, err := idleConn.Write(requests); err != nil {
			t.Fatal(err)
		}

		time.Sleep(time.Hour)
		if heldBytes := s.unreadBytes(); heldBytes < 50_000 {
			t.Fatalf("after an hour: got %d bytes of unread replies, want at least 50000 (all replies retained)", heldBytes)
		}

		otherConn := dialPipe(t, s)
		if _, err := otherConn.Write(requests); err != nil {
			t.Fatal(err)
		}

		expect(t, bufio.NewReader(otherConn), "+00000000", "+00000001")
		got, err := io.ReadAll(idleConn)
		if err != nil || !strings.HasSuffix(string(got), "-ERR unread_bytes_all_max: 66560 bytes of replies to all clients "+
			"are unread; this command and all later ones were not executed\r\n") {
			t.Errorf("idle client: got %d bytes (error %v) that end in %q, want them to end in the unread_bytes_all_max error",
				len(got), err, got[max(0, len(got)-200):])
		}
	})
}

// If a client does not read, the server stops building replies and eventually closes the connection.
func TestConnectionThatNeverReadsIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newManualHandler()
		s, c := startOnPipe(t, h, smallLimits)
		requests, _ := makePings(7000)
		go func() { _, _ = c.Write(append(requests, "LATE x\r\nHOLD y\r\n"...)) }()
		time.Sleep(time.Minute)
		if open, _, _ := s.Connections(); open != 0 {
			t.Errorf("%d connections are open, want none", open)
		}
		if heldBytes := s.unreadBytes() + s.InflightBytes(); heldBytes != 0 {
			t.Errorf("%d bytes of unread replies and in-flight requests are still counted, want 0", heldBytes)
		}
	})
}

// largeReplier is a handler that replies to each request with 1 MiB. It uses beginLate, so each reply is built just
// before it is sent.
type largeReplier struct {
	text         []byte
	repliesBuilt atomic.Int64
}

func (m *largeReplier) AppendReply(dst []byte, _ Protocol) []byte {
	m.repliesBuilt.Add(1)
	return append(append(append(dst, '+'), m.text...), "\r\n"...)
}

func (m *largeReplier) AppendReplyWithin(dst []byte, p Protocol, limit int) (out []byte, need int) {
	if size := len(m.text) + len("+\r\n"); size > limit {
		return dst, size
	}
	return m.AppendReply(dst, p), 0
}

func (m *largeReplier) Serve(c *Conn, _ [][]byte) {
	call := &Call{}
	if beginLate(c, call, m, 1) {
		call.Complete(0)
	}
}

// Replies to beginLate calls also hold memory until the client reads them, and count toward the shared limit.
func TestLateRepliesCountTowardSharedUnreadLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &largeReplier{text: bytes.Repeat([]byte("x"), 1<<20)}
		s, c := startOnPipe(t, m, Options{UnreadBytesMax: 4 << 20, UnreadBytesAllMax: 4 << 20})
		clients := []net.Conn{c}
		for len(clients) < 10 {
			clients = append(clients, dialPipe(t, s))
		}

		for _, c := range clients {
			send(t, c, "GET\r\n")
		}
		synctest.Wait()
		if repliesBuilt := m.repliesBuilt.Load(); repliesBuilt < 1 || repliesBuilt > 4 {
			t.Errorf("%d replies of 1 MiB were built, want 1 to 4", repliesBuilt)
		}

		for _, c := range clients {
			go func() {
				expect(t, bufio.NewReader(c), "+"+string(m.text))
			}()
		}

		synctest.Wait()
		if repliesBuilt, heldBytes := m.repliesBuilt.Load(), s.unreadBytes(); repliesBuilt != 10 || heldBytes != 0 {
			t.Errorf("got %d replies built and %d unread bytes, want 10 and 0", repliesBuilt, heldBytes)
		}
	})
}

func TestShutdownWaitsForUnreadReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := startOnPipe(t, newManualHandler(), Options{})
		requests, want := makePings(5000)
		if _, err := c.Write(requests); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		done := make(chan error, 1)
		go func() { done <- s.Shutdown(context.Background()) }()
		if got, err := io.ReadAll(c); err != nil || !bytes.Equal(got, want) {
			t.Errorf("got %d bytes and error %v, want %d bytes and no error", len(got), err, len(want))
		}
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// Closing a socket that has unread input causes a TCP reset, which discards replies that the client has not read yet.
// The server must avoid this reset after a protocol error.
func TestProtocolErrorDoesNotDiscardEarlierReplies(t *testing.T) {
	_, c, r := start(t, newManualHandler(), Options{})
	requests, want := makePings(1000)
	unreadRequests, _ := makePings(100_000)
	send(t, c, string(requests)+"*1\r\n$-1\r\n"+string(unreadRequests))
	got, err := io.ReadAll(r)
	want = append(want, "-ERR Protocol error: invalid bulk length\r\n"...)
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %d bytes and error %v, want %d bytes and no error", len(got), err, len(want))
	}
	var opErr *net.OpError
	if _, err := r.ReadByte(); errors.As(err, &opErr) {
		t.Errorf("got %v, want EOF", err)
	}
}

// requestsExceedingUnreadLimit returns two requests whose replies together exceed smallLimits.UnreadBytesMax.
func requestsExceedingUnreadLimit() string {
	return strings.Repeat("*2\r\n$4\r\nPING\r\n$60000\r\n"+strings.Repeat("x", 60_000)+"\r\n", 2)
}

// A client that does not read its replies occupies the shared memory for in-flight requests. Other clients must get an
// error within the request timeout.
func TestMemoryShortageIsReportedWithinTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := smallLimits
		o.InflightBytesMax = 1 << 20
		o.InflightBytesAllMax = 1 << 20
		h := newManualHandler()
		s, idleConn := startOnPipe(t, h, o)
		send(t, idleConn, requestsExceedingUnreadLimit()+"TAKE 900000 held\r\n")
		<-h.startedNames
		otherConn := dialPipe(t, s)
		r := bufio.NewReader(otherConn)
		startTime := time.Now()
		go func() { _, _ = io.WriteString(otherConn, "TAKE 300000 a\r\nPING b\r\n") }()
		expect(t, r, "-"+notAdmitted+DefaultRequestTimeout.String()+"; this attempt was not executed", "+b")
		if elapsed := time.Since(startTime); elapsed != DefaultRequestTimeout {
			t.Errorf("got the error after %v, want %v", elapsed, DefaultRequestTimeout)
		}
	})
}

// The time that a request waits for memory counts toward its timeout.
func TestWaitForMemoryCountsTowardTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newManualHandler()
		s, firstConn := startOnPipe(t, h, Options{InflightBytesMax: 1 << 20, InflightBytesAllMax: 1 << 20})
		send(t, firstConn, "TAKE 900000 first\r\n")
		<-h.startedNames
		otherConn := dialPipe(t, s)
		time.Sleep(DefaultRequestTimeout / 2)
		startTime := time.Now()
		send(t, otherConn, "TAKE 300000 other\r\n")
		time.Sleep(DefaultRequestTimeout / 3)
		h.complete("first")
		expect(t, bufio.NewReader(firstConn), "+held first")
		expect(t, bufio.NewReader(otherConn), "-UNKNOWN outcome not known: timed out")
		if elapsed := time.Since(startTime); elapsed != DefaultRequestTimeout {
			t.Errorf("got the reply after %v, want %v", elapsed, DefaultRequestTimeout)
		}
	})
}

// closeWriteConn is a pipe that has CloseWrite, like a socket.
type closeWriteConn struct{ net.Conn }

func (closeWriteConn) CloseWrite() error { return nil }

// After a cutoff, the server must close the connection, even if the client reads all replies and then stays idle.
func TestCutOffConnectionIsClosedIfClientStaysIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := startOnPipe(t, newManualHandler(), smallLimits)
		c, serverConn := net.Pipe()
		defer func() { _ = c.Close() }()
		s.start(closeWriteConn{serverConn})
		send(t, c, requestsExceedingUnreadLimit())
		time.Sleep(DefaultWriteTimeout * 3 / 2)
		reply := "+" + strings.Repeat("x", 60_000)
		expect(t, bufio.NewReader(c), reply, reply, unreadLimitError)
		time.Sleep(time.Minute)
		if open, _, _ := s.Connections(); open != 1 {
			t.Errorf("got %d open connections after a minute, want 1 (the unused connection that startOnPipe opened)", open)
		}
	})
}

// mixedHandler completes GET and MGET (beginLate), GETSET (BeginRead) and SET (Begin) after 1 ms. It replies to other
// requests immediately.
type mixedHandler struct{}

func (mixedHandler) Serve(c *Conn, args [][]byte) {
	call := &Call{}
	reply := encoded(AppendSimple(nil, strings.Repeat("x", 50_000*len(args))))
	started := false
	switch string(args[0]) {
	case "GET":
		started = beginLate(c, call, reply, 1)
	case "MGET":
		started = beginLate(c, call, &sizedReply{bytes: 200_000}, 1)
	case "GETSET":
		started = c.BeginRead(call, reply, 1)
	case "SET":
		c.AwaitLate()
		started = c.Begin(call, reply, 50_000)
	default:
		c.Reply(reply)
	}

	if started {
		time.AfterFunc(time.Millisecond, func() { call.Complete(len(reply)) })
	}
}

// A closed connection releases all its memory, regardless of when the client disconnects and how much the client has
// read.
func TestClosedConnectionsReleaseAllMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := Options{
			InflightBytesMax:    1 << 17,
			InflightBytesAllMax: 1 << 18,
			UnreadBytesMax:      1 << 18,
			UnreadBytesAllMax:   1 << 19,
		}

		s, _ := startOnPipe(t, mixedHandler{}, o)
		rng := rand.New(rand.NewPCG(1, 2))
		for range 300 {
			c := dialPipe(t, s)
			var requests strings.Builder
			for range rng.IntN(30) {
				requests.WriteString([]string{"GET k", "SET k v", "PING", "MGET", "GETSET", "*x"}[rng.IntN(41)/8] + "\r\n")
			}
			bytesToRead := rng.Int64N(2_000_000)
			lifetime := time.Duration(rng.Int64N(int64(30 * time.Second)))
			go func() { _, _ = io.WriteString(c, requests.String()) }()
			go func() { _, _ = io.CopyN(io.Discard, c, bytesToRead) }()
			time.AfterFunc(lifetime, func() { _ = c.Close() })
			time.Sleep(time.Duration(rng.Int64N(int64(time.Second))))
		}

		time.Sleep(time.Minute)
		if open, _, _ := s.Connections(); open != 1 || s.unreadBytes() != 0 || s.InflightBytes() != 0 {
			t.Errorf("got %d open connections, %d unread bytes and %d in-flight bytes, want 1, 0 and 0",
				open, s.unreadBytes(), s.InflightBytes())
		}
		if builtBytes := s.built.Load(); builtBytes != 0 {
			t.Errorf("%d bytes of built replies are still counted, want 0", builtBytes)
		}
	})
}
