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

// sized is a BoundedReplier whose reply is a line of x.
type sized struct {
	bytes  int
	grows  int           // added to bytes after the first measurement
	exists bool          // the reply is already built, so it is appended regardless of the limit
	built  *atomic.Int64 // counts the bytes of the replies built, if not nil
}

func (s *sized) AppendReply(dst []byte, _ Protocol) []byte {
	if s.built != nil {
		s.built.Add(int64(s.bytes))
	}
	return AppendSimple(dst, strings.Repeat("x", s.bytes-len("+\r\n")))
}

func (s *sized) AppendReplyWithin(dst []byte, p Protocol, limit int) ([]byte, int) {
	if need := s.bytes; need > limit && !s.exists {
		s.bytes, s.grows = s.bytes+s.grows, 0
		return dst, need
	}
	return s.AppendReply(dst, p), 0
}

// store serves GET BYTES [GROWS] as a late read, LOGGET BYTES with BeginRead, and INCR.
type store struct{ built, counter atomic.Int64 }

func (s *store) Serve(c *Conn, args [][]byte) {
	call, reply := &Call{}, &sized{built: &s.built}
	for i, field := range []*int{&reply.bytes, &reply.grows}[:len(args)-1] {
		*field, _ = strconv.Atoi(string(args[i+1]))
	}
	switch string(args[0]) {
	case "GET":
		if c.BeginLate(call, reply, 1, FootprintOf([]byte("big"))) {
			call.Complete(0)
		}
	case "LOGGET":
		reply.exists = true
		if c.BeginRead(call, reply, 1) {
			call.Complete(reply.bytes)
		}
	default:
		if c.Begin(call, encoded(":1\r\n"), 1) {
			s.counter.Add(1)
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

// When a connection is cut, its skipped reads may be followed by writes that were executed. Only the last error may
// claim that no later command was executed.
func TestCutPipelineReportsExecutedCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := &store{}
		_, c := startOnPipe(t, h, Options{UnreadBytesMax: 1 << 20})
		send(t, c, strings.Repeat("GET 200000\r\nINCR\r\n", 100))
		time.Sleep(DefaultWriteTimeout * 3 / 2)
		got, err := io.ReadAll(c)
		before, rest, _ := strings.Cut(string(got), "-ERR unread_bytes_max")
		if err != nil || strings.Count(rest, "\n") != 1 || !strings.HasSuffix(rest, "ones were not executed\r\n") {
			t.Fatalf("got %.300q, %v after the limit error, want EOF", rest, err)
		}
		if answered := int64(strings.Count(before, ":1\r\n")); answered != h.counter.Load() {
			t.Errorf("%d writes were answered before the limit, %d executed", answered, h.counter.Load())
		}
		if !strings.Contains(before, "-"+noReplyMemory+"\r\n:1\r\n") {
			t.Error("no read was refused before an executed write")
		}
	})
}

func TestSlowReadersNeitherExceedTheLimitNorStarveOthers(t *testing.T) {
	const limit, large = 8 << 20, 1 << 20
	// A trickling client reads just enough to count as making progress.
	for name, trickles := range map[string]bool{"stalled": false, "trickling": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := &store{}
				s, good := startOnPipe(t, h, Options{UnreadBytesMax: limit, UnreadBytesAllMax: limit})
				var readers sync.WaitGroup
				defer readers.Wait()
				defer s.Close()
				for range 40 {
					c := dialPipe(t, s)
					send(t, c, fmt.Sprintf("GET %d\r\n", large))
					readers.Go(func() {
						for err := error(nil); trickles && err == nil; time.Sleep(DefaultWriteTimeout / 2) {
							_, err = io.CopyN(io.Discard, c, writeBatchBytes)
						}
					})
				}
				synctest.Wait()
				if built := h.built.Load(); built < limit/2 || built > limit {
					t.Errorf("%d bytes of replies were built, want up to %d", built, limit)
				}
				begin := time.Now()
				for _, size := range []int{10, large / 4} {
					if got := roundTrip(t, good, "GET %d", size); len(got) != size || time.Since(begin) > 0 {
						t.Errorf("a reply of %d bytes: got %.80q after %v, want it at once", size, got, time.Since(begin))
					}
				}
				send(t, good, strings.Repeat(fmt.Sprintf("GET %d\r\n", large), 3)+"INCR\r\n")
				expect(t, bufio.NewReader(good), "-"+noReplyMemory, "-"+noReplyMemory, "-"+noReplyMemory, ":1")
				if took := time.Since(begin).Round(time.Millisecond); took != DefaultRequestTimeout {
					t.Errorf("a pipeline of large reads was refused after %v, want one timeout", took)
				}
				for got := ""; len(got) != large; {
					if got = roundTrip(t, good, "GET %d", large); time.Since(begin) > 3*DefaultWriteTimeout {
						t.Fatalf("slow readers still hold %d bytes", s.unreadBytes())
					}
				}
			})
		})
	}
}

// Clients that read are all served, though their replies together, or even alone, exceed the limits.
func TestLargeRepliesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := startOnPipe(t, &store{}, Options{UnreadBytesMax: 1 << 18, UnreadBytesAllMax: 1 << 19})
		var clients sync.WaitGroup
		for i := range 20 {
			c := dialPipe(t, s)
			clients.Go(func() {
				size, grows := 70_000+40_000*i, 50_000*(i%2)
				send(t, c, fmt.Sprintf("INCR\r\nGET %d %d\r\nGET 4\r\n", size, grows))
				want := AppendSimple([]byte(":1\r\n"), strings.Repeat("x", size+grows-3))
				want = append(want, "+x\r\n"...)
				got := make([]byte, len(want))
				if _, err := io.ReadFull(c, got); err != nil || !bytes.Equal(got, want) {
					t.Errorf("client %d got %.80q, %v", i, got, err)
				}
			})
		}
		clients.Wait()
		synctest.Wait()
		if held := s.unreadBytes(); held != 0 {
			t.Errorf("%d bytes are reserved, want none", held)
		}
	})
}

// A trickling reader may stay at its own limit, but not while its requests keep other clients waiting.
func TestSlowReaderCannotHoldTheRequestBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const all = 1 << 20
		s, slow := startOnPipe(t, &store{}, Options{
			InflightBytesMax: all, InflightBytesAllMax: all, UnreadBytesMax: writeBatchBytes * 4,
		})
		done := make(chan struct{})
		defer func() { s.Close(); <-done }()
		send(t, slow, fmt.Sprintf("LOGGET %d\r\n", all-10))
		go func() {
			defer close(done)
			for err := error(nil); err == nil; time.Sleep(DefaultWriteTimeout / 2) {
				_, err = io.CopyN(io.Discard, slow, writeBatchBytes)
			}
		}()
		synctest.Wait()
		if got := s.ReplyBytesAvailable(); got != all+10 {
			t.Errorf("%d bytes are available for replies, want %d", got, all+10)
		}
		begin := time.Now()
		if got := roundTrip(t, dialPipe(t, s), "LOGGET 4"); got != "+x\r\n" || time.Since(begin) > 0 {
			t.Errorf("a small read got %q after %v, want its reply at once", got, time.Since(begin))
		}
		for s.InflightBytes() > 0 {
			if time.Since(begin) > 3*DefaultWriteTimeout {
				t.Fatal("the slow reader still holds the budget")
			}
			ctx, cancel := context.WithTimeout(t.Context(), DefaultRequestTimeout)
			taken, _ := s.all.take(ctx, all/2) // as a large write does
			s.all.release(taken)
			cancel()
			time.Sleep(time.Second)
		}
	})
}

// Clients that fill the shared limit and read steadily wait for themselves. They are neither refused nor cut.
func TestSteadyReadersAtTheSharedLimitAreServed(t *testing.T) {
	const limit, large, replies = 2 << 20, 100_000, 20
	synctest.Test(t, func(t *testing.T) {
		s, _ := startOnPipe(t, &store{}, Options{UnreadBytesMax: limit, UnreadBytesAllMax: limit})
		var clients sync.WaitGroup
		for i := range 3 {
			c := dialPipe(t, s)
			send(t, c, strings.Repeat(fmt.Sprintf("GET %d\r\n", large), replies))
			clients.Go(func() {
				r := bufio.NewReader(c)
				for n := range replies {
					time.Sleep(DefaultWriteTimeout / 2)
					if got, err := r.ReadString('\n'); len(got) != large {
						t.Errorf("client %d, reply %d: got %.80q, %v", i, n, got, err)
						return
					}
				}
			})
		}
		clients.Wait()
	})
}

// The wait for other clients is bounded from the moment at which a connection's own backlog has drained.
func TestTimeoutStartsWhenTheBacklogHasDrained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &unreadBudget{max: 100}
		var own, other account
		b.take(t.Context(), &other, 70, 0)
		b.take(t.Context(), &own, 5, 0)
		time.AfterFunc(time.Minute, func() { b.release(&own, 5) })
		begin := time.Now()
		if b.take(t.Context(), &own, 50, time.Second) || time.Since(begin) != time.Minute+time.Second {
			t.Errorf("the wait ended after %v, want a refusal one second after the backlog drained", time.Since(begin))
		}
		if !b.shortage.within(time.Second) {
			t.Error("the wait for other clients was not recorded as a shortage")
		}
	})
}

func TestSmallPipelineIsServedWhileAStalledClientHoldsTheRequestBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const all = 1 << 20
		s, stalled := startOnPipe(t, &store{}, Options{
			InflightBytesMax: all, InflightBytesAllMax: all, UnreadBytesMax: writeBatchBytes,
		})
		send(t, stalled, fmt.Sprintf("LOGGET %d\r\n", all-1))
		synctest.Wait()
		c, begin := dialPipe(t, s), time.Now()
		send(t, c, strings.Repeat("LOGGET 4\r\n", 5))
		expect(t, bufio.NewReader(c), "+x", "+x", "+x", "+x", "+x")
		if took := time.Since(begin); took >= DefaultRequestTimeout {
			t.Errorf("the pipeline took %v, want no wait for the stalled client", took)
		}
	})
}
