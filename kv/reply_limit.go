package kv

import (
	"encoding/binary"
	"sync/atomic"
)

// ReplyOmitted is the text of the Error reply that replaces a reply for which there is no memory; see
// [Pebble.LimitReplies]. The command has not changed any key.
const ReplyOmitted = "TRYAGAIN no memory for the reply"

// unlimitedReplyBytes is the largest reply that Apply builds without asking for memory.
const unlimitedReplyBytes = 4 << 10

// replyLimit keeps an executor from copying values into a reply that would exceed a limit. Such a reply is only
// measured. The limit affects neither the state nor the replies that sessions keep, so it may differ between nodes.
type replyLimit struct {
	end     int // maximum length of the executor's replies; 0 is no limit
	growEnd int // length above which a reply is measured first, because growing it would allocate a multiple of its size
	omitted int // bytes that were left out of the current reply

	available atomic.Pointer[func() int] // set by LimitReplies
	left      int                        // bytes that the large replies of the current span may still take
	active    bool                       // left applies
}

// omits reports whether value must be left out of replies, and counts it if so.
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

// beginSpan asks how much memory the replies of the next span may take.
func (l *replyLimit) beginSpan() {
	available := l.available.Load()
	if l.active = available != nil; l.active {
		l.left = (*available)()
	}
}

// beginReply sets the limit for a reply that starts at offset from.
func (l *replyLimit) beginReply(from int) {
	if l.active {
		l.end, l.growEnd = from+max(l.left, unlimitedReplyBytes), from+repliesChunkBytes
	}
}

// endReply returns the reply that starts at offset from, or ReplyOmitted if it exceeds the limit.
func (x *executor) endReply(from int) ([]byte, error) {
	l, reply := &x.limit, x.replies[from:len(x.replies):len(x.replies)]
	size := len(reply) + l.omitted
	l.end, l.omitted = 0, 0
	if !l.active || size <= unlimitedReplyBytes {
		return reply, nil
	}
	// The reply to SET ... GET is the only copy of the old value, unless NX kept that value in place.
	if replaced := x.command.Op == OpSet && x.command.Flags&FlagNX == 0; size > l.left && !replaced {
		if x.replies = x.replies[:from]; cap(x.replies) > repliesChunkBytes {
			x.replies = nil // later replies would keep the large buffer alive
		}
		return appendError(nil, ReplyOmitted), nil
	}
	l.left -= size
	if len(reply) == size {
		return reply, nil
	}
	x.replies = make([]byte, 0, size) // only reads omit values, and reads can be repeated
	err := x.executeCommand(&x.command)
	return x.replies, err
}

// LimitReplies bounds the memory of the replies that one Apply builds. Apply calls available once. A reply above 4 KiB
// that does not fit in the bytes that remain becomes [ReplyOmitted], unless it holds a value that its command replaced.
// LimitReplies may be called concurrently with Apply.
func (m *Pebble) LimitReplies(available func() int) { m.execute.limit.available.Store(&available) }

// LimitReplies is [Pebble.LimitReplies].
func (m *Mem) LimitReplies(available func() int) { m.execute.limit.available.Store(&available) }

// ReadWithin is [Pebble.ReadWithin].
func (m *Mem) ReadWithin(command []byte, limit int) (reply []byte, size int, err error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if err := m.usable(); err != nil {
		return nil, 0, err
	}
	return readWithin(m.state, command, max(limit, 1))
}
