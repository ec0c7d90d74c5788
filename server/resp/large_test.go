package resp

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// sizedReply is a BoundedReplier whose reply is a line of "x" characters. The field bytes is the size of the encoded
// reply.
type sizedReply struct {
	bytes      int
	growth     int           // added to bytes once the reply has exceeded a limit, to simulate a value that grows
	prebuilt   bool          // if true, the reply is appended regardless of the limit
	builtBytes *atomic.Int64 // if not nil, accumulates the size of each reply that is built
}

func (s *sizedReply) AppendReply(dst []byte, _ Protocol) []byte {
	if s.builtBytes != nil {
		s.builtBytes.Add(int64(s.bytes))
	}
	return AppendSimple(dst, strings.Repeat("x", s.bytes-len("+\r\n")))
}

func (s *sizedReply) AppendReplyWithin(dst []byte, p Protocol, limit int) ([]byte, int) {
	if requiredBytes := s.bytes; requiredBytes > limit && !s.prebuilt {
		s.bytes = s.bytes + s.growth
		s.growth = 0
		return dst, requiredBytes
	}
	return s.AppendReply(dst, p), 0
}

// sizedReplyHandler is a handler for three commands. "GET BYTES [GROWTH]" is a read whose reply is built just before
// being sent (beginLate). "LOGGET BYTES" simulates a read through the Raft log, whose reply is already built when
// the call completes (Conn.BeginRead). INCR is a write that increments writeCount.
type sizedReplyHandler struct{ builtBytes, writeCount atomic.Int64 }

func (s *sizedReplyHandler) Serve(c *Conn, args [][]byte) {
	call := &Call{}
	reply := &sizedReply{builtBytes: &s.builtBytes}
	for i, field := range []*int{&reply.bytes, &reply.growth}[:len(args)-1] {
		*field, _ = strconv.Atoi(string(args[i+1]))
	}

	switch string(args[0]) {
	case "GET":
		if beginLate(c, call, reply, 1) {
			call.Complete(0)
		}
	case "LOGGET":
		reply.prebuilt = true
		if c.BeginRead(call, reply, 1) {
			call.Complete(reply.bytes)
		}
	default:
		if c.Begin(call, encoded(":1\r\n"), 1) {
			s.writeCount.Add(1)
			call.Complete(0)
		}
	}
}

// roundTrip sends one request and returns the reply.
func roundTrip(t *testing.T, c net.Conn, format string, args ...any) string {
	t.Helper()
	send(t, c, fmt.Sprintf(format+"\r\n", args...))
	line, err := bufio.NewReader(c).ReadString('\n')
	if err != nil {
		t.Error(err)
	}
	return line
}

// If a client leaves too many replies unread, the server stops executing that client's commands. Before that point, the
// server may reject a read and still execute a later write. Only the final error may therefore state that later
// commands were not executed.
func TestCutOffPipelineReportsExecutedCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &sizedReplyHandler{}
		_, c := startOnPipe(t, h, Options{UnreadBytesMax: 1 << 20})
		send(t, c, strings.Repeat("GET 200000\r\nINCR\r\n", 100))
		time.Sleep(DefaultWriteTimeout * 3 / 2)
		got, err := io.ReadAll(c)
		beforeError, afterError, _ := strings.Cut(string(got), "-ERR unread_bytes_max")
		if err != nil || strings.Count(afterError, "\n") != 1 ||
			!strings.HasSuffix(afterError, "ones were not executed\r\n") {
			t.Fatalf("after the start of the limit error: got %.300q and error %v, want the rest of that line and then EOF",
				afterError, err)
		}
		if writeReplies := int64(strings.Count(beforeError, ":1\r\n")); writeReplies != h.writeCount.Load() {
			t.Errorf("got %d write replies before the limit error, want one for each of the %d executed writes", writeReplies,
				h.writeCount.Load())
		}
		if !strings.Contains(beforeError, "-"+noReplyMemory+"\r\n:1\r\n") {
			t.Error("no read was rejected before an executed write, so that case is untested")
		}
	})
}

func TestSlowReadersNeitherExceedTheLimitNorStarveOthers(t *testing.T) {
	const limit, largeReplyBytes = 8 << 20, 1 << 20
	// Each client either never reads, or reads just fast enough to avoid the write timeout.
	for name, readsSlowly := range map[string]bool{"never reads": false, "reads slowly": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &sizedReplyHandler{}
				s, healthyConn := startOnPipe(t, h, Options{UnreadBytesMax: limit, UnreadBytesAllMax: limit})
				var readers sync.WaitGroup
				defer readers.Wait()
				defer s.Close()

				for range 40 {
					c := dialPipe(t, s)
					send(t, c, fmt.Sprintf("GET %d\r\n", largeReplyBytes))
					readers.Go(func() {
						for err := error(nil); readsSlowly && err == nil; time.Sleep(DefaultWriteTimeout / 2) {
							_, err = io.CopyN(io.Discard, c, writeBatchBytes)
						}
					})
				}

				synctest.Wait()
				if builtBytes := h.builtBytes.Load(); builtBytes < limit/2 || builtBytes > limit {
					t.Errorf("the server built %d bytes of replies, want at most the limit of %d and at least half of it", builtBytes,
						limit)
				}

				start := time.Now()
				for _, size := range []int{10, largeReplyBytes / 4} {
					if got := roundTrip(t, healthyConn, "GET %d", size); len(got) != size || time.Since(start) > 0 {
						t.Errorf("read of %d bytes: got %.80q after %v, want the reply immediately", size, got, time.Since(start))
					}
				}

				send(t, healthyConn, strings.Repeat(fmt.Sprintf("GET %d\r\n", largeReplyBytes), 3)+"INCR\r\n")
				expect(t, bufio.NewReader(healthyConn), "-"+noReplyMemory, "-"+noReplyMemory, "-"+noReplyMemory, ":1")
				if elapsed := time.Since(start).Round(time.Millisecond); elapsed != DefaultRequestTimeout {
					t.Errorf("a pipeline of large reads was rejected after %v, want exactly one request timeout", elapsed)
				}

				for got := ""; len(got) != largeReplyBytes; {
					got = roundTrip(t, healthyConn, "GET %d", largeReplyBytes)
					if time.Since(start) > 3*DefaultWriteTimeout {
						t.Fatalf("slow readers still hold %d bytes after three write timeouts", s.unreadBytes())
					}
				}
			})
		})
	}
}

// The server serves every client that reads its replies, even if a single reply or the sum of all replies exceeds the
// limits on unread bytes.
func TestLargeRepliesAboveLimitsAreAllServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := startOnPipe(t, &sizedReplyHandler{}, Options{UnreadBytesMax: 1 << 18, UnreadBytesAllMax: 1 << 19})
		var clients sync.WaitGroup
		for i := range 20 {
			c := dialPipe(t, s)
			clients.Go(func() {
				size := 70_000 + 40_000*i
				growth := 50_000 * (i % 2)
				send(t, c, fmt.Sprintf("INCR\r\nGET %d %d\r\nGET 4\r\n", size, growth))
				want := AppendSimple([]byte(":1\r\n"), strings.Repeat("x", size+growth-3))
				want = append(want, "+x\r\n"...)
				got := make([]byte, len(want))
				if _, err := io.ReadFull(c, got); err != nil || !bytes.Equal(got, want) {
					t.Errorf("client %d: got %.80q, %v, want all three replies in full", i, got, err)
				}
			})
		}

		clients.Wait()
		synctest.Wait()
		if unreadBytes := s.unreadBytes(); unreadBytes != 0 {
			t.Errorf("%d bytes of unread replies are still counted, want 0", unreadBytes)
		}
	})
}

// A slow reader may stay at the per-connection limit on unread replies. The server must not let that reader keep the
// shared memory for in-flight requests while other clients wait for that memory.
func TestSlowReaderCannotHoldSharedInflightMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const inflightLimit = 1 << 20
		s, slowConn := startOnPipe(t, &sizedReplyHandler{}, Options{
			InflightBytesMax:    inflightLimit,
			InflightBytesAllMax: inflightLimit,
			UnreadBytesMax:      writeBatchBytes * 4,
		})

		done := make(chan struct{})
		defer func() { s.Close(); <-done }()
		send(t, slowConn, fmt.Sprintf("LOGGET %d\r\n", inflightLimit-10))
		go func() {
			defer close(done)
			for err := error(nil); err == nil; time.Sleep(DefaultWriteTimeout / 2) {
				_, err = io.CopyN(io.Discard, slowConn, writeBatchBytes)
			}
		}()

		synctest.Wait()
		if got := s.ReplyBytesAvailable(); got != inflightLimit+10 {
			t.Errorf("ReplyBytesAvailable() = %d, want %d", got, inflightLimit+10)
		}

		start := time.Now()
		if got := roundTrip(t, dialPipe(t, s), "LOGGET 4"); got != "+x\r\n" || time.Since(start) > 0 {
			t.Errorf("small read: got %q after %v, want the reply immediately", got, time.Since(start))
		}

		for s.InflightBytes() > 0 {
			if time.Since(start) > 3*DefaultWriteTimeout {
				t.Fatal("the slow reader still holds in-flight memory after three write timeouts")
			}
			ctx, cancel := context.WithTimeout(t.Context(), DefaultRequestTimeout)
			takenBytes, _ := s.all.take(ctx, inflightLimit/2) // request memory, as a large write does
			s.all.release(takenBytes)
			cancel()
			time.Sleep(time.Second)
		}
	})
}

// These clients together reach the shared limit on unread replies, but each client reads steadily. The server must wait
// for the clients to read, and must neither reject their requests nor disconnect them.
func TestSteadyReadersAtTheSharedLimitAreServed(t *testing.T) {
	const limit, largeReplyBytes, replyCount = 2 << 20, 100_000, 20
	synctest.Test(t, func(t *testing.T) {
		s, _ := startOnPipe(t, &sizedReplyHandler{}, Options{UnreadBytesMax: limit, UnreadBytesAllMax: limit})
		var clients sync.WaitGroup
		for i := range 3 {
			c := dialPipe(t, s)
			send(t, c, strings.Repeat(fmt.Sprintf("GET %d\r\n", largeReplyBytes), replyCount))
			clients.Go(func() {
				r := bufio.NewReader(c)
				for n := range replyCount {
					time.Sleep(DefaultWriteTimeout / 2)
					if got, err := r.ReadString('\n'); len(got) != largeReplyBytes {
						t.Errorf("client %d, reply %d: got %.80q, %v, want the full reply", i, n, got, err)
						return
					}
				}
			})
		}
		clients.Wait()
	})
}

// A connection that needs reply memory first waits until its client has read all earlier replies. The timeout covers
// only the subsequent wait for memory that other connections hold.
func TestMemoryTimeoutStartsAfterClientHasReadItsReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &unreadBudget{max: 100}
		var ownAccount, otherAccount account
		b.take(t.Context(), &otherAccount, 70, 0)
		b.take(t.Context(), &ownAccount, 5, 0)
		time.AfterFunc(time.Minute, func() { b.release(&ownAccount, 5) })
		start := time.Now()
		if b.take(t.Context(), &ownAccount, 50, time.Second) || time.Since(start) != time.Minute+time.Second {
			t.Errorf("take returned after %v, want a failure after 1m1s: 1s after the client read its earlier replies",
				time.Since(start))
		}
		if !b.shortage.within(time.Second) {
			t.Error("the wait for other clients was not recorded as a memory shortage")
		}
	})
}

func TestSmallPipelineIsServedWhileStalledClientHoldsMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const inflightLimit = 1 << 20
		s, stalledConn := startOnPipe(t, &sizedReplyHandler{}, Options{
			InflightBytesMax:    inflightLimit,
			InflightBytesAllMax: inflightLimit,
			UnreadBytesMax:      writeBatchBytes,
		})
		send(t, stalledConn, fmt.Sprintf("LOGGET %d\r\n", inflightLimit-1))
		synctest.Wait()
		c := dialPipe(t, s)
		start := time.Now()
		send(t, c, strings.Repeat("LOGGET 4\r\n", 5))
		expect(t, bufio.NewReader(c), "+x", "+x", "+x", "+x", "+x")
		if elapsed := time.Since(start); elapsed >= DefaultRequestTimeout {
			t.Errorf("the pipeline took %v, want no wait for the stalled client", elapsed)
		}
	})
}
