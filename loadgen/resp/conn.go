package resp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// A connection's read buffer starts small, because most connections of a large pool carry one request at a time. It
// doubles whenever a read fills it, and exceeds readBufferBytes only for a single reply.
const (
	readBufferBytesMin = 1 << 10
	readBufferBytes    = 64 << 10
)

// The bounds of the exponential backoff between two attempts to connect.
const (
	redialMin = time.Millisecond
	redialMax = 20 * time.Millisecond
)

// conn is a connection to a node. [Target.Flush] or a writer goroutine sends the queued calls in batches, and a reader
// goroutine matches replies to them in FIFO order.
//
// Invariant: len(queue) + n == slot.Depth() <= len(await).
type conn struct {
	t          *Target
	node       *node
	additional bool                   // the pool grew by this connection
	wake       chan struct{}          // capacity 1: the writer goroutine has work
	output     atomic.Pointer[output] // belongs to the latest socket

	mu       *sync.Mutex // the node's
	sock     net.Conn
	slot     *connpool.Slot[*conn] // nil unless the connection accepts calls
	queue    []*call               // calls that are not written yet
	await    []*call               // ring buffer of calls awaiting a reply; nil marks an abandoned call
	head, n  int
	live     int           // number of calls in await that are not abandoned
	earliest time.Duration // lower bound on the deadlines of all calls in queue and await
	openedAt time.Duration
	usedAt   time.Duration // when the latest call was queued
}

// enqueue takes ownership of a call that the pool has assigned to c. The caller holds c.mu.
func (c *conn) enqueue(call *call) {
	c.usedAt = call.Queued
	if c.live == 0 && len(c.queue) == 0 {
		c.earliest = call.Op.Deadline
	} else {
		c.earliest = min(c.earliest, call.Op.Deadline)
	}
	c.queue = append(c.queue, call)

	if !c.slot.Unwritten && !c.t.held.Add(c) {
		c.wakeWriter()
	}
	c.slot.Unwritten = true
}

// keepOpen connects, serves and reconnects until the target closes. Only the first few connections, by rank, poll a
// node that is down, and are used without a PING.
func (c *conn) keepOpen(rank int) {
	backoff := redialMin
	for first := true; c.t.ctx.Err() == nil; first = false {
		if first || rank < connpool.DefaultMin || c.node.connected() {
			answered, err := c.connect(rank >= connpool.DefaultMin)
			if answered {
				backoff = redialMin
			}
			// The error that caused a pause says more than the pause.
			if err != nil && (c.node.tracked.Err() == nil || !errors.Is(err, firstcontact.ErrOtherProtocol)) {
				c.node.tracked.SetErr(err)
			}
		}

		_ = await.Pause(c.t.ctx, backoff) // the loop ends with the context
		backoff = min(2*backoff, redialMax)
	}
}

// openOnce serves an additional connection until it breaks. The load does not depend on it, so errors are ignored.
func (c *conn) openOnce() {
	_, _ = c.connect(true)
	c.node.removeConn(c, c.output.Load() != nil)
}

// connect opens a socket, and sends calls over it until it breaks. It reports whether any call was answered, and
// returns the dial, login or protocol error, if there was one.
func (c *conn) connect(confirm bool) (answered bool, err error) {
	timeout := c.t.loginTimeout()
	sock, err := c.t.dial(c.node.addr)
	if err != nil {
		return false, err
	}
	defer sock.Close()
	defer context.AfterFunc(c.t.ctx, func() { _ = sock.Close() })()

	err = c.t.opts.login(sock, timeout)
	if err == nil && confirm {
		err = c.t.opts.confirmAccepted(sock, timeout)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		c.t.timedOut(timeout)
	}
	if err != nil {
		return false, err
	}
	return c.serve(sock)
}

// confirmAccepted checks that the server will keep the connection. At its connection limit, a server sends an error
// and closes the connection. A server that only rejects PING answers a second one too.
func (o Options) confirmAccepted(sock net.Conn, timeout time.Duration) error {
	ping := redcon.AppendBulkString(appendCommand(nil, "PING", 1), o.ProbeKey)
	reply, err := ask(sock, ping, readBufferBytesMin, timeout)
	if err == nil && reply.Type == redcon.Error {
		_, err = ask(sock, ping, readBufferBytesMin, timeout)
	}
	return err
}

// serve offers sock to the pool, and runs the reader and the writer until it breaks.
func (c *conn) serve(sock net.Conn) (answered bool, fault error) {
	out := newOutput(sock)
	ring := make([]*call, c.t.opts.InflightPerConnMax)
	c.mu.Lock()
	c.sock = sock
	c.await = ring
	c.openedAt = c.t.clock.Now()
	c.output.Store(out)
	c.slot = c.node.pool.Add(c)
	c.mu.Unlock()

	c.node.tracked.Up()

	dead := make(chan struct{})
	go func() {
		defer close(dead)
		answered, fault = c.read(sock)
		_ = sock.Close()
	}()
	c.write(sock, out, dead)
	_ = sock.Close()
	<-dead

	c.broken()
	return answered, fault
}

// retire stops using the socket, and makes its goroutines return. The caller holds c.mu.
func (c *conn) retire() {
	if c.slot != nil {
		c.node.pool.Remove(c.slot)
		c.slot = nil
		_ = c.sock.SetDeadline(time.Unix(0, 1)) // unlike Close, this does not wait for the reader
	}
}

// read matches replies to calls until the connection breaks. It reports whether any reply arrived, and returns an error
// if the server sent invalid data or closed without ever replying.
func (c *conn) read(sock net.Conn) (answered bool, fault error) {
	buf := make([]byte, readBufferBytesMin)
	start := 0
	end := 0
	for {
		got, err := sock.Read(buf[end:])
		if err != nil {
			if !answered && c.replyPending() {
				fault = errNoAnswer
			}
			return answered, fault
		}
		end += got

		used, err := c.deliver(buf[start:end])
		answered = answered || used > 0
		if err != nil {
			return answered, err
		}

		if end == len(buf) && 2*len(buf) <= min(readBufferBytes, c.t.opts.ReplyBytesMax) {
			buf = append(buf, make([]byte, len(buf))...)
		}
		buf, start, end = makeRoom(buf, start+used, end)
		if len(buf) > c.t.opts.ReplyBytesMax {
			return answered, fmt.Errorf("%w: it is longer than %d bytes", ErrProtocol, c.t.opts.ReplyBytesMax)
		}
	}
}

// deliver handles the complete replies in data, and returns their length. The operations that their callbacks submit
// are sent together.
func (c *conn) deliver(data []byte) (used int, err error) {
	now := c.t.clock.Now()
	c.t.Hold()
	defer c.t.Flush()
	defer c.t.tracker.Drain()

	for {
		n, reply, ok := nextReply(data[used:])
		if !ok {
			return used, notProtocol(data[used:])
		}
		if n == 0 {
			return used, nil
		}

		call, pending := c.pop(now)
		if !pending {
			return used, unasked(reply)
		}
		if call != nil {
			c.node.answered(call, reply, now)
		}
		used += n
	}
}

// makeRoom compacts the buffer, or doubles it if one reply fills it.
func makeRoom(buf []byte, start, end int) ([]byte, int, int) {
	switch {
	case start == end:
		return buf, 0, 0
	case end < len(buf):
		return buf, start, end
	case start == 0:
		return append(buf, make([]byte, len(buf))...), 0, end
	}
	return buf, 0, copy(buf, buf[start:end])
}

// replyPending reports whether a reply is outstanding.
func (c *conn) replyPending() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.n > 0
}

// pop removes the call that the next reply belongs to. call is nil if it was abandoned. pending is false if no reply is
// outstanding.
func (c *conn) pop(now time.Duration) (call *call, pending bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.n == 0 {
		return nil, false
	}
	call = c.await[c.head]
	c.await[c.head] = nil
	c.head = (c.head + 1) % len(c.await)
	c.n--
	if call != nil {
		c.live--
	}

	c.node.answeredAt = max(c.node.answeredAt, now)
	if c.slot != nil {
		c.node.pool.Release(c.slot)
	}
	return call, true
}

// broken handles a broken connection by returning its calls to the tracker. Unwritten calls are retried, and written
// ones are treated as unanswered.
func (c *conn) broken() {
	c.mu.Lock()
	c.retire()
	queued := c.queue
	c.queue = nil
	var written []*call
	for ; c.n > 0; c.n-- {
		if call := c.await[c.head]; call != nil {
			written = append(written, call)
			c.await[c.head] = nil
		}
		c.head = (c.head + 1) % len(c.await)
	}
	c.live = 0

	lostOperations := slices.ContainsFunc(written, func(c *call) bool { return !c.Probe })
	if len(written) > 0 {
		c.node.retireIdle()
	}
	// A connection that was idle, or whose calls timed out while others were served, says nothing about the leader.
	serving := !lostOperations && c.node.pool.Usable() > 0 && c.node.answeredAt >= c.usedAt
	c.mu.Unlock()

	now := c.t.clock.Now()
	if !serving {
		c.node.lost()
	}
	for _, call := range written {
		call.Unanswered(ErrBroken, now)
	}
	for _, call := range queued {
		call.Unsent(now)
	}
	c.t.tracker.Drain()
}
