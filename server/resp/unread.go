package resp

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// errUnread is the reason for closing an evicted connection whose client still does not read its replies.
var errUnread = errors.New("replies stay unread")

// unread buffers the replies that a client has not read yet. A separate goroutine writes them, so that a client may
// write a long pipeline before it reads the first reply. At UnreadBytesMax or UnreadBytesAllMax, the server stops
// serving the connection. A client that stays at a limit is evicted (see unread.checkEviction and unread.evict): it
// gets the replies to the calls that have begun, followed by an error that names the limit.
type unread struct {
	conn          *Conn
	own           *budget // this connection's budget
	all           *unreadBudget
	account       account         // this connection's share of the shared budget
	ctx           context.Context // canceled when the connection is evicted or broken
	cancel        context.CancelFunc
	evictionReply atomic.Pointer[string] // the final error reply; nil until the connection is evicted
	evictedAt     time.Time              // time of the eviction; owned by the writing goroutine

	mu          sync.Mutex
	chunks      []chunk
	writing     chan struct{} // closed when the writing goroutine exits; nil if it is not running
	writeFailed bool          // a write failed; new chunks are dropped
}

// reservation holds the bytes acquired from the connection's budget and from the shared one.
type reservation struct{ own, all int }

// chunk holds reply bytes that are not yet written.
type chunk struct {
	bytes  []byte
	held   reservation
	whole  bool // bytes is the buffer of one large reply, which is kept instead of copied
	queued time.Time
}

func newUnread(c *Conn, all *unreadBudget) *unread {
	u := &unread{conn: c, own: newBudget(c.o.UnreadBytesMax), all: all}
	u.ctx, u.cancel = context.WithCancel(context.Background())
	return u
}

// pending reports whether any replies are buffered. Only the writer goroutine adds replies.
func (u *unread) pending() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.writing != nil
}

// add buffers a copy of b until the client has read it. It blocks at the limits, unless the connection is evicted.
func (u *unread) add(b []byte) error {
	for piece := range slices.Chunk(b, writeBatchBytes) {
		held, _ := u.reserve(len(piece), 0)
		if err := u.append(chunk{bytes: piece, held: held}); err != nil {
			return err
		}
	}
	return nil
}

// reserve acquires n bytes from both budgets. It acquires nothing if the connection is evicted or closed. A nonzero
// timeout bounds the wait for memory that other connections hold. The wait for this connection's client to read is not
// bounded.
func (u *unread) reserve(n int, timeout time.Duration) (held reservation, ok bool) {
	own, ok := u.own.take(u.ctx, n)
	if !ok {
		return reservation{}, false
	}
	if !u.all.take(u.ctx, &u.account, n, timeout) {
		u.own.release(own)
		return reservation{}, false
	}
	return reservation{own: own, all: n}, true
}

func (u *unread) append(c chunk) error {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.writeFailed {
		u.release(c.held)
		return errUnread
	}

	if last := len(u.chunks) - 1; !c.whole && last >= 0 && u.chunks[last].takes(len(c.bytes)) {
		tail := &u.chunks[last]
		tail.bytes = append(tail.bytes, c.bytes...)
		tail.held = reservation{own: tail.held.own + c.held.own, all: tail.held.all + c.held.all}
	} else {
		if !c.whole {
			c.bytes = slices.Clone(c.bytes)
		}
		c.queued = time.Now()
		u.chunks = append(u.chunks, c)
	}

	if u.writing == nil {
		u.writing = make(chan struct{})
		go u.write(u.writing)
	}
	return nil
}

// takes reports whether n more bytes may be appended to the chunk.
func (c *chunk) takes(n int) bool { return !c.whole && len(c.bytes)+n <= writeBatchBytes }

func (u *unread) release(held reservation) {
	u.all.release(&u.account, held.all)
	u.own.release(held.own)
}

// next removes and returns the oldest chunk. If there is none, it marks the goroutine as exited and returns false.
func (u *unread) next() (chunk, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.chunks) == 0 {
		u.chunks = nil
		u.writing = nil
		return chunk{}, false
	}
	oldest := u.chunks[0]
	u.chunks[0] = chunk{}
	u.chunks = u.chunks[1:]
	return oldest, true
}

// write writes chunks until none is left or the connection fails.
func (u *unread) write(done chan struct{}) {
	defer close(done)
	for {
		oldest, ok := u.next()
		if !ok {
			return
		}
		err := u.writeChunk(oldest)
		u.release(oldest.held)
		if err != nil {
			u.conn.o.Logger.Debug("write to client failed", "client", u.conn.RemoteAddr(), "err", err)
			u.drop()
			u.conn.abort()
			return
		}
	}
}

func (u *unread) writeChunk(c chunk) error {
	timeout := u.conn.o.WriteTimeout
	stalled := false
	for b := c.bytes; len(b) > 0; {
		if time.Since(c.queued) >= timeout {
			if err := u.checkEviction(stalled); err != nil {
				return err
			}
		}
		if err := u.conn.net.SetWriteDeadline(time.Now().Add(timeout)); err != nil {
			return err
		}
		n, err := u.conn.net.Write(b[:min(len(b), writeBatchBytes)])
		stalled = errors.Is(err, os.ErrDeadlineExceeded)
		if err != nil && !stalled {
			return err
		}
		b = b[n:]
	}

	return nil
}

// checkEviction decides whether to evict a client whose oldest reply has been unread for WriteTimeout. stalled means
// that the client has read less than 64 KiB in that time. A client is evicted if it is stalled at a limit, or if other
// connections are waiting for the memory that it holds. It then has one more WriteTimeout to read its remaining
// replies.
func (u *unread) checkEviction(stalled bool) error {
	c := u.conn
	o := &u.conn.o
	c.mu.Lock()
	holdsRequests := c.taken > freeBytes
	c.mu.Unlock()

	unreadShort := u.all.shortage.within(o.WriteTimeout)
	inflightShort := holdsRequests && c.all.shortage.within(o.WriteTimeout)
	switch {
	case u.evictionReply.Load() != nil:
		if stalled || ((unreadShort || inflightShort) && time.Since(u.evictedAt) >= o.WriteTimeout) {
			return errUnread
		}
	case (stalled || inflightShort) && u.own.shortage.now():
		u.evict(fmt.Sprintf("ERR unread_bytes_max: %d bytes of replies are unread", o.UnreadBytesMax))
	case unreadShort, (stalled || inflightShort) && u.all.backpressure.within(o.WriteTimeout):
		u.evict(fmt.Sprintf("ERR unread_bytes_all_max: %d bytes of replies to all clients are unread", o.UnreadBytesAllMax))
	}

	return nil
}

// evict evicts the client: the connection accepts no more requests. Replies to calls that have begun are buffered
// regardless of the limits, and those calls keep their in-flight reservation until the connection closes.
func (u *unread) evict(reason string) {
	reason += "; this command and all later ones were not executed"
	u.evictedAt = time.Now()
	u.evictionReply.Store(&reason)
	u.cancel()
	u.conn.drain()
}

// drop discards all unwritten chunks.
func (u *unread) drop() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.writeFailed = true
	for _, c := range u.chunks {
		u.release(c.held)
	}
	u.chunks = nil
}

// wait blocks until all chunks are written or the connection fails.
func (u *unread) wait() {
	u.mu.Lock()
	done := u.writing
	u.mu.Unlock()
	if done != nil {
		<-done
	}
}
