package resp

import (
	"sync/atomic"
	"time"
)

// BoundedReplier is a Replier that builds its reply only when asked, and can measure it first. The connection then
// counts a large reply against UnreadBytesMax and UnreadBytesAllMax before the reply exists. If there is no memory
// within RequestTimeout, the client gets TRYAGAIN, so building the reply must have no side effect.
type BoundedReplier interface {
	Replier
	// AppendReplyWithin is AppendReply, and need is 0, if the reply exists already or takes at most limit bytes.
	// Otherwise it returns dst unchanged, and need is the limit with which to ask again.
	AppendReplyWithin(dst []byte, p Protocol, limit int) (out []byte, need int)
}

// Latest reports whether no later request of the connection that can write has begun with Begin or BeginRead.
func (call *Call) Latest() bool {
	c := call.conn
	c.mu.Lock()
	defer c.mu.Unlock()
	return call.number >= c.lastWrite
}

// Repeated records that the call's Replier has just read the current state, instead of the state at the call's turn.
// The later calls that have begun become [Call.Stale]. Repeated returns false, and records nothing, if the call is no
// longer [Call.Latest]: the Replier may have seen a later write, and must discard what it read.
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

// Stale reports whether an earlier reply may show a newer state than the call has read. Only its Replier calls Stale.
func (call *Call) Stale() bool { return call.number <= call.conn.repeatedAt }

// countedReplyBytes is the size above which a reply counts in [Server.ReplyBytesAvailable].
const countedReplyBytes = 4 << 10

// builtReplies counts the large replies of completed BeginRead calls that are not written yet. The guess of BeginRead
// may have been too low for them.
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

// ReplyBytesAvailable returns how many more bytes the handler may spend on large replies to [Conn.BeginRead] calls
// before it completes them. The total is twice InflightBytesAllMax, which leaves a margin for low guesses.
func (s *Server) ReplyBytesAvailable() int {
	return max(0, 2*s.o.InflightBytesAllMax-int(s.built.Load()))
}

// render appends the reply to a call. If the reply is large and does not exist yet, render returns the bytes it needs.
func (c *Conn) render(buf []byte, call *Call) (out []byte, need int) {
	if !call.late && !call.read {
		return call.replier.AppendReply(buf, call.protocol), 0
	}
	limit := writeBatchBytes
	if c.unread.over.Load() != nil { // replies on a connection that was cut are outside all budgets
		limit = 0
	}
	return c.renderWithin(buf, call, limit)
}

func (c *Conn) renderWithin(buf []byte, call *Call, limit int) (out []byte, need int) {
	c.rendering.Store(call)
	defer c.rendering.Store(nil)
	switch r := call.replier.(type) {
	case BoundedReplier:
		return r.AppendReplyWithin(buf, call.protocol, limit)
	case encoded:
		return append(buf, r...), 0
	}
	if !call.late {
		return call.replier.AppendReply(buf, call.protocol), 0
	}
	// A plain Replier cannot measure its reply: assume the size of recent ones.
	if need = max(c.lateGuess, 1); need > limit {
		return buf, need
	}
	out = call.replier.AppendReply(buf, call.protocol)
	c.lateGuess = max(len(out)-len(buf), c.lateGuess-(c.lateGuess+readGuessDecay-1)/readGuessDecay)
	return out, 0
}

// sendLarge reserves memory for the reply to one call, then builds and writes the reply. The connection holds no
// reservation while it waits for one, so connections cannot deadlock.
func (c *Conn) sendLarge(one []*Call, need int) error {
	u, timeout := c.unread, c.o.RequestTimeout
	hasWaited := one[0].started.Before(c.refusedAt)
	if hasWaited { // behind a refused read; a timeout per read would delay the rest of the pipeline without bound
		timeout = time.Nanosecond
	}
	for u.over.Load() == nil {
		held, ok := u.reserve(need, timeout)
		if !ok {
			if !hasWaited {
				c.refusedAt = time.Now()
			}
			break
		}
		reply, more := c.renderWithin(nil, one[0], need)
		if more > 0 { // the reply has grown; doubling bounds the attempts
			u.give(held)
			need = max(more, 2*need)
			continue
		}
		c.rendered(one)
		if len(reply) > need || len(reply) <= writeBatchBytes { // the reservation does not match the reply
			u.give(held)
			return c.put(reply)
		}
		rest, err := c.writeNow(reply)
		if len(rest) == 0 || err != nil {
			u.give(held)
			return err
		}
		return u.append(chunk{bytes: rest, held: held, whole: true})
	}
	c.rendered(one)
	return c.put(AppendError(nil, noReplyMemory))
}
