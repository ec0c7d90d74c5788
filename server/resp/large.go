package resp

import (
	"sync/atomic"
	"time"
)

// BoundedReplier is a Replier that builds its reply on demand, and can compute the reply's size first. The connection
// charges a large reply to UnreadBytesMax and UnreadBytesAllMax before it is built. If the memory is not available
// within RequestTimeout, the client gets TRYAGAIN, so building the reply must have no side effects.
type BoundedReplier interface {
	Replier
	// AppendReplyWithin appends the reply and returns need = 0 if the reply is already built or fits in limit bytes.
	// Otherwise it returns dst unchanged, and need is the limit to pass in the next attempt.
	AppendReplyWithin(dst []byte, p Protocol, limit int) (out []byte, need int)
}

// Latest reports whether no write has begun on the connection since this call. A write is any request passed to Begin
// or BeginRead without Call.ReadOnly set.
func (call *Call) Latest() bool {
	c := call.conn
	c.mu.Lock()
	defer c.mu.Unlock()
	return call.number >= c.lastWrite
}

// Repeated records that the call's Replier has re-executed its read on the current state, which may be newer than the
// state at the call's position in the pipeline. Later calls that have already begun become stale (see [Call.Stale]). If
// a write has begun since this call (see [Call.Latest]), Repeated records nothing and returns false. The Replier may
// then have seen that write, and must discard its result.
func (call *Call) Repeated() bool {
	c := call.conn
	c.mu.Lock()
	defer c.mu.Unlock()
	if call.number < c.lastWrite {
		return false
	}
	c.repeatedAt = c.begun
	return true
}

// Stale reports whether an earlier reply may show a newer state than this call has read. Only the call's Replier may
// call Stale.
func (call *Call) Stale() bool { return call.number <= call.conn.repeatedAt }

// countedReplyBytes is the size above which a reply counts in [Server.ReplyBytesAvailable].
const countedReplyBytes = 4 << 10

// builtReplies counts the bytes of large replies that are built but not yet written, and may exceed their reservation:
// those to complete BeginRead calls, and those passed to [Call.Charge].
type builtReplies struct {
	all  *atomic.Int64 // total of all connections
	held int           // guarded by the connection's mutex
}

func (b *builtReplies) add(n int) {
	if n != 0 {
		b.held += n
		b.all.Add(int64(n))
	}
}

// ReplyBytesAvailable returns how many more bytes the handler may allocate for large replies to [Conn.BeginRead] calls
// before it completes them, or for [Call.Charge]. The total is twice InflightBytesAllMax, which leaves a margin for
// underestimated replies.
func (s *Server) ReplyBytesAvailable() int {
	return max(0, 2*s.o.InflightBytesAllMax-int(s.built.Load()))
}

// render appends a call's next replies to buf. If the first one is large and not built yet, render appends nothing and
// returns the required size.
func (c *Conn) render(buf []byte, call *Call) (out []byte, need int) {
	limit := writeBatchBytes
	if c.unread.evictionReply.Load() != nil { // an evicted connection cannot reserve memory for replies
		limit = 0
	}
	return c.renderWithin(buf, call, limit)
}

func (c *Conn) renderWithin(buf []byte, call *Call, limit int) (out []byte, need int) {
	if call.late || call.read {
		c.rendering.Store(call)
		defer c.rendering.Store(nil)
	}
	if call.answered > 0 { // the batch makes progress, so it is not blocked
		c.seenRendering.Store(nil)
	}

	n := call.requests
	switch {
	case call.batch == nil:
		out, need = c.renderReplier(buf, call, limit)
	case call.state == callExpired:
		out = call.batch.AppendExpired(buf, call.protocol)
	default:
		out, n, need = call.batch.AppendReplies(buf, call.protocol, call.answered, limit)
	}

	if need == 0 {
		call.answered += n
	}
	return out, need
}

func (c *Conn) renderReplier(buf []byte, call *Call, limit int) (out []byte, need int) {
	if call.read {
		if r, ok := call.replier.(BoundedReplier); ok {
			return r.AppendReplyWithin(buf, call.protocol, limit)
		}
	}
	return call.replier.AppendReply(buf, call.protocol), 0
}

// sendLarge reserves memory for the next reply of one call, then builds and writes it. The connection holds no
// reservation while it waits for one, so connections cannot deadlock.
func (c *Conn) sendLarge(one []*Call, need int) error {
	u := c.unread
	timeout := c.o.RequestTimeout
	hasWaited := one[0].started.Before(c.refusedAt)
	if hasWaited { // queued behind a read that timed out: fail fast, so that timeouts do not add up
		timeout = time.Nanosecond
	}

	for u.evictionReply.Load() == nil {
		held, ok := u.reserve(need, timeout)
		if !ok {
			if !hasWaited {
				c.refusedAt = time.Now()
			}
			break
		}

		reply, more := c.renderWithin(nil, one[0], need)
		if more > 0 { // the reply has grown; doubling the reservation limits the number of retries
			u.release(held)
			need = max(more, 2*need)
			continue
		}

		c.rendered(one)
		if len(reply) > need || len(reply) <= writeBatchBytes { // the reservation does not match the reply
			u.release(held)
			return c.put(reply)
		}

		rest, err := c.writeNow(reply)
		if len(rest) == 0 || err != nil {
			u.release(held)
			return err
		}
		return u.append(chunk{bytes: rest, held: held, whole: true})
	}

	one[0].answered++
	c.rendered(one)
	return c.put(AppendError(nil, noReplyMemory))
}
