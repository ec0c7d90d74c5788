package kv

import (
	"encoding/binary"
	"sync/atomic"
)

// ReplyOmitted is the text of the Error reply that is returned if the real reply would exceed the memory limit; see
// [Pebble.LimitReplies]. The command has not changed any key.
const ReplyOmitted = "TRYAGAIN no memory for the reply"

// unlimitedReplyBytes is the size up to which replies are exempt from the memory limit.
const unlimitedReplyBytes = 4 << 10

// replyLimit stops an executor from copying values into a reply that would exceed a memory limit. The executor then
// only computes the reply's size. The limit affects neither the state nor the replies that sessions keep, so it may
// differ between nodes.
type replyLimit struct {
	end     int // maximum length of executor.replies; 0 means unlimited
	growEnd int // above this length, compute the reply's size first, to avoid growing the buffer repeatedly
	omitted int // bytes that were left out of the current reply

	available atomic.Pointer[func() int] // set by LimitReplies
	left      int                        // remaining memory budget for large replies in this Apply call
	active    bool                       // whether the budget is enforced
}

// omits reports whether value must be left out of the reply. If so, it adds the value's size to l.omitted.
func (l *replyLimit) omits(replies, value []byte) bool {
	if l.end == 0 {
		return false
	}
	var length [binary.MaxVarintLen64]byte
	size := 1 + binary.PutUvarint(length[:], uint64(len(value))) + len(value)
	if l.omitted == 0 && len(replies) <= l.growEnd && len(replies)+size <= l.end {
		return false
	}
	l.omitted += size
	return true
}

// beginSpan obtains the memory budget for the replies to the next batch of entries.
func (l *replyLimit) beginSpan() {
	available := l.available.Load()
	l.active = available != nil
	if l.active {
		l.left = (*available)()
	}
}

// beginReply sets the limit for a reply that starts at the given offset in executor.replies.
func (l *replyLimit) beginReply(from int) {
	if l.active {
		l.end = from + max(l.left, unlimitedReplyBytes)
		l.growEnd = from + repliesChunkBytes
	}
}

// endReply returns the reply that starts at the given offset, or ReplyOmitted if it exceeds the limit.
func (x *executor) endReply(from int) ([]byte, error) {
	l := &x.limit
	reply := x.replies[from:len(x.replies):len(x.replies)]
	size := len(reply) + l.omitted
	l.end = 0
	l.omitted = 0

	if !l.active || size <= unlimitedReplyBytes {
		return reply, nil
	}

	// Never omit the reply to SET ... GET: it holds the only copy of the old value, unless NX prevented the overwrite.
	if replaced := x.command.Op == OpSet && x.command.Flags&FlagNX == 0; size > l.left && !replaced {
		x.replies = x.replies[:from]
		if cap(x.replies) > repliesChunkBytes {
			x.replies = nil // later replies would keep the large buffer alive
		}
		return appendError(nil, ReplyOmitted), nil
	}

	l.left -= size
	if len(reply) == size {
		return reply, nil
	}

	x.replies = make([]byte, 0, size) // execute again with an exact buffer; this is safe because only reads omit values
	err := x.executeCommand(&x.command)
	return x.replies, err
}

// LimitReplies bounds the memory that one Apply call uses for replies. Each Apply calls the given function once to get
// its budget in bytes. A reply above 4 KiB that exceeds the remaining budget becomes [ReplyOmitted], unless it holds a
// value that its command overwrote. LimitReplies may be called concurrently with Apply.
func (m *Pebble) LimitReplies(available func() int) { m.execute.limit.available.Store(&available) }

// LimitReplies behaves like [Pebble.LimitReplies].
func (m *Mem) LimitReplies(available func() int) { m.execute.limit.available.Store(&available) }

// ReadWithin behaves like [Pebble.ReadWithin].
func (m *Mem) ReadWithin(command []byte, limit int) (reply []byte, size int, err error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if err := m.usable(); err != nil {
		return nil, 0, err
	}
	return readWithin(m.state, command, max(limit, 1))
}
