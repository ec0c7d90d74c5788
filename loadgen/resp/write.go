package resp

import (
	"math"
	"net"
	"slices"
	"sync"
	"syscall"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/loadgen"
)

// Size limits of one batch of requests. A batch is encoded under conn.mu, which blocks Submit, and is written after the
// lock is released.
const (
	batchCallsMax  = 128
	batchBytesFull = 32 << 10
)

// Hold implements loadgen.Batcher.
func (t *Target) Hold() { t.held.Hold() }

// Reentrant implements loadgen.Batcher.
func (t *Target) Reentrant(outer loadgen.Target) bool { return outer == t }

// Flush implements loadgen.Batcher.
func (t *Target) Flush() { t.held.Flush() }

// output is the sending side of one socket.
type output struct {
	raw     syscall.RawConn       // nil with TLS
	tryOnce func(fd uintptr) bool // stored to avoid an allocation per write

	mu      sync.Mutex // held during a write, and acquired before conn.mu
	batch   []byte
	written int // the socket has accepted batch[:written]
}

func newOutput(sock net.Conn) *output {
	o := new(output)
	plaintext, ok := sock.(syscall.Conn)
	if !ok {
		return o
	}

	o.raw, _ = plaintext.SyscallConn() // fails only for a nil connection
	o.tryOnce = func(fd uintptr) bool {
		n, _ := syscall.Write(int(fd), o.batch) // the writer goroutine meets any error again
		o.written = max(0, n)
		return true
	}
	return o
}

func (c *conn) wakeWriter() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// Flush writes one batch on the caller's thread, which saves waking another thread. It never waits for the socket: the
// writer goroutine sends whatever remains. TLS has no nonblocking write, so the writer goroutine then sends everything.
func (c *conn) Flush() {
	o := c.output.Load()
	if o.raw == nil || !o.mu.TryLock() {
		c.wakeWriter()
		return
	}

	more := true
	if o.written == len(o.batch) {
		more = c.encode(o, batchBytesFull) // copying a larger value would delay the caller's schedule
		if len(o.batch) > 0 {
			_ = o.raw.Write(o.tryOnce)
		}
		more = more || o.written < len(o.batch)
	}
	o.mu.Unlock()

	if more {
		c.wakeWriter()
	}
}

// write is the writer goroutine. It returns when a write fails, or dead is closed.
func (c *conn) write(sock net.Conn, o *output, dead <-chan struct{}) {
	for c.writeAll(sock, o) == nil {
		select {
		case <-c.wake:
		case <-dead:
			return
		}
	}
}

// writeAll sends the rest of the current batch, and all queued calls.
func (c *conn) writeAll(sock net.Conn, o *output) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	for {
		if o.written < len(o.batch) {
			if _, err := sock.Write(o.batch[o.written:]); err != nil {
				return err
			}
		}
		if cap(o.batch) > 2*batchBytesFull {
			o.batch = nil // do not retain the buffer of a large value
		}

		c.encode(o, math.MaxInt64)
		if len(o.batch) == 0 {
			return nil
		}
	}
}

// encode replaces o.batch with the next queued calls of at most callBytesMax each, and moves them to c.await. It sets
// Op.Sent on a call's first attempt, and reports whether calls remain in the queue.
func (c *conn) encode(o *output, callBytesMax int64) (more bool) {
	o.batch = o.batch[:0]
	o.written = 0

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.slot == nil || c.output.Load() != o { // the socket has broken since the caller chose it
		return true
	}

	now := c.t.clock.Now()
	taken := 0
	for _, call := range c.queue {
		if taken == batchCallsMax || len(o.batch) >= batchBytesFull || (call.Writes() && call.Bytes() > callBytesMax) {
			break
		}

		o.batch = appendRequest(o.batch, call)
		if call.Op.Attempts == 0 {
			call.Op.Sent = now
		}
		call.Op.Attempts++
		call.Op.Node = c.node.id

		c.await[(c.head+c.n)%len(c.await)] = call
		c.n++
		c.live++
		taken++
	}
	invariant.Check(c.n <= len(c.await), "more calls await a reply than the connection holds")

	c.queue = slices.Delete(c.queue, 0, taken)
	c.slot.Unwritten = len(c.queue) > 0
	return c.slot.Unwritten
}
