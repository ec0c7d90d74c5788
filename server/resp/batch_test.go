package resp

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// batchHandler is a handler that groups reads ("R KEY") and writes ("W KEY") into batches, which the test completes.
// The size of a request is the length of its key, and the reply echoes the key. The reply for the key "large" needs 1
// MiB of memory. A write waits for the earlier reads. The embedded handler serves all other requests.
type batchHandler struct {
	*manualHandler
	startedBatches chan *keyBatch
}

// keyBatch is a batch of reads or a batch of writes.
type keyBatch struct {
	call           Call
	keys           []string
	startedBatches chan *keyBatch
}

func (h batchHandler) Serve(c *Conn, args [][]byte) {
	if len(args[0]) > 1 {
		h.manualHandler.Serve(c, args)
		return
	}
	openBatch, _ := c.OpenBatch(len(args[1]))
	b, ok := openBatch.(*keyBatch)
	if isRead := args[0][0] == 'R'; !ok || b.call.ReadOnly != isRead {
		if !isRead {
			c.AwaitLate()
		}
		b = &keyBatch{call: Call{ReadOnly: isRead}, startedBatches: h.startedBatches}
	}
	b.keys = append(b.keys, string(args[1]))
	c.Join(&b.call, b, len(args[1]))
}

func (b *keyBatch) Start() { b.startedBatches <- b }

func (b *keyBatch) AppendReplies(dst []byte, _ Protocol, from, limit int) ([]byte, int, int) {
	if b.keys[from] == "large" && limit < 1<<20 {
		return dst, 0, 1 << 20
	}
	return AppendSimple(dst, b.keys[from]), 1, 0
}

func (b *keyBatch) AppendExpired(dst []byte, _ Protocol) []byte {
	return append(dst, strings.Repeat("-expired\r\n", len(b.keys))...)
}

// wantStarted waits until all goroutines are blocked, and checks which batches have started. For example, want = "ab c"
// means one batch with the keys a and b, and then one batch with the key c. The returned function completes those
// batches.
func (h batchHandler) wantStarted(t *testing.T, want string) (complete func()) {
	t.Helper()
	synctest.Wait()
	var batches []*keyBatch
	var got []string
	for len(h.startedBatches) > 0 {
		b := <-h.startedBatches
		batches, got = append(batches, b), append(got, strings.Join(b.keys, ""))
	}
	if strings.Join(got, " ") != want {
		t.Fatalf("got the started batches %q, want %q", got, want)
	}
	return func() {
		for _, b := range batches {
			b.call.Complete(0)
		}
	}
}

func newBatchHandler() batchHandler {
	return batchHandler{newManualHandler(), make(chan *keyBatch, 16)}
}

func TestBatchBoundaries(t *testing.T) {
	for name, test := range map[string]struct {
		o      Options
		input  string
		phases []string // the batches that start in each phase; the test completes them before the next phase
	}{
		"unbatched request in between": {Options{}, "W a\nW b\nPING\nW c\nR d\nR e\n", []string{"ab c de"}},
		"incomplete request":           {Options{}, "W a\nW b\n*2\r\n$1", []string{"ab"}},
		"protocol error":               {Options{}, "W a\n*x\nW b\n", []string{"a", ""}},
		"maximum batch size": {
			Options{}, strings.Repeat("W a\n", 65), []string{strings.Repeat("a", 64) + " a"},
		},
		"in-flight request limit":      {Options{InflightRequestsMax: 2}, "W a\nW b\nW c\n", []string{"ab", "c"}},
		"in-flight byte limit":         {Options{InflightBytesMax: 4}, "W aa\nW bb\nW c\n", []string{"aabb", "c"}},
		"write waits for reads":        {Options{}, "R a\nR b\nR c\nW x\nW y\n", []string{"abc", "xy"}},
		"unbatched write after a read": {Options{}, "R a\nAFTER x\nW b\n", []string{"a", "b"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newBatchHandler()
				_, c := startOnPipe(t, h, test.o)
				go func() { _, _ = io.Copy(io.Discard, c) }()
				send(t, c, test.input)
				for _, phase := range test.phases {
					h.wantStarted(t, phase)()
				}
			})
		})
	}
}

// eofWithDataConn returns io.EOF together with its data, as a tls.Conn can.
type eofWithDataConn struct{ net.Conn }

func (eofWithDataConn) Read(p []byte) (int, error) { return copy(p, "W a\nW b\n"), io.EOF }

func TestBatchStartsWhenInputEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatchHandler()
		s, _ := startOnPipe(t, h, Options{})
		c, serverConn := net.Pipe()
		s.start(eofWithDataConn{serverConn})
		h.wantStarted(t, "ab")()
		expect(t, bufio.NewReader(c), "+a", "+b")
	})
}

func TestFailedBatchRepliesToEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatchHandler()
		s, c := startOnPipe(t, h, Options{})
		r := bufio.NewReader(c)
		send(t, c, "R a\nR b\nW a\n")
		complete := h.wantStarted(t, "ab")
		expect(t, r, "-expired", "-expired")
		complete()
		h.wantStarted(t, "a")()
		expect(t, r, "+a")

		synctest.Wait()
		if _, ok := s.all.tryTake(DefaultInflightBytesAllMax); !ok {
			t.Fatal("batches still hold memory after their replies were sent")
		}
		send(t, c, "*2\r\n$1\r\nW\r\n$20000\r\n"+strings.Repeat("k", 20000)+"\r\nW c\nW d\n")
		expect(t, r, "-"+notAdmitted+DefaultRequestTimeout.String()+notExecuted)
		h.wantStarted(t, "cd")() // a small batch is served even though the shared memory limit is reached
		expect(t, r, "+c", "+d")
	})
}

// If reply memory is exhausted, only the large reply in a batch fails. A later write still waits for the reads that
// follow the large reply.
func TestOnlyLargeReplyInBatchFailsWithoutMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatchHandler()
		s, c := startOnPipe(t, h, Options{})
		r := bufio.NewReader(c)
		send(t, c, "R large\nR a\nR large\n")
		h.wantStarted(t, "largealarge")()
		expect(t, r, "+large", "+a", "+large")

		s.unread.take(t.Context(), new(account), DefaultUnreadBytesAllMax, 0)
		send(t, c, "R a\nR large\nR b\nW b\n")
		h.wantStarted(t, "alargeb")()
		expect(t, r, "+a")
		if _, err := c.Read(make([]byte, 1)); err != nil { // the server now blocks in the middle of the error reply
			t.Fatal(err)
		}
		h.wantStarted(t, "")
		expect(t, r, noReplyMemory, "+b")
		h.wantStarted(t, "b")
	})
}

// Admission control needs the wait, because it has used part of the request timeout.
func TestCallReportsItsWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newBatchHandler()
		const limit = 3 * freeBytes
		s, c := startOnPipe(t, h, Options{InflightBytesMax: limit, InflightBytesAllMax: limit, RequestTimeout: time.Minute})
		key := strings.Repeat("k", 2*freeBytes)
		request := fmt.Sprintf("*2\r\n$1\r\nW\r\n$%d\r\n%s\r\n", len(key), key)

		send(t, c, request)
		first := <-h.startedBatches
		send(t, dialPipe(t, s), request)
		time.Sleep(time.Second)
		if got := first.call.Waited(); got != 0 {
			t.Errorf("the first call waited for %v, want 0", got)
		}

		first.call.Complete(0)
		expect(t, bufio.NewReader(c), "+"+key)
		second := <-h.startedBatches
		if got := second.call.Waited(); got != time.Second {
			t.Errorf("the second call waited for %v, want 1s", got)
		}
	})
}
