package link

import (
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// directWriter is an Outgoing that can also write without blocking. No two of its writes run at once.
type directWriter interface {
	// TryWrite writes a frame with m and returns its size, or 0 if this connection does not support that. If the socket
	// takes only a part, complete is false, and the next write must be Flush.
	TryWrite(m raft.Message) (bytes int, complete bool)
	// Flush writes the rest of that frame, and reports the error that kept it back.
	Flush() error
}

const (
	// directBytesMax is the largest message that Send writes itself. It bounds how long a write delays the caller.
	directBytesMax = 16 << 10
	// burstGap is about the cost of a write. Messages that follow each other more closely are queued, so that they
	// share frames and system calls.
	burstGap = 10 * time.Microsecond
	// After a burst of longBurst messages, all messages are queued for longBurstPause. A direct write of each burst's
	// first message would split every frame in two.
	longBurst      = 4
	longBurstPause = time.Millisecond
)

// direct lets Send write to an idle connection on the caller's goroutine. The message then does not wait for
// the sender to be scheduled.
type direct struct {
	mu        sync.Mutex   // held for every write; Send only tries it
	out       directWriter // nil without such a connection
	unflushed bool

	last       time.Time // when the last message was counted or written
	burst      int       // messages in the current burst
	pauseUntil time.Time
}

// bursting counts a message, and reports whether it should share a write with others.
func (d *direct) bursting(now time.Time) bool {
	if now.Sub(d.last) >= burstGap {
		d.burst = 0
	}
	d.last = now
	if d.burst++; d.burst >= longBurst {
		d.pauseUntil = now.Add(longBurstPause)
	}
	return d.burst > 1 || now.Before(d.pauseUntil)
}

// trySend writes m and returns true, unless m is part of a burst, the connection is busy, or messages are queued.
func (s *sender) trySend(m raft.Message, size int) bool {
	d := &s.direct
	if size > directBytesMax || !d.mu.TryLock() {
		return false
	}
	defer d.mu.Unlock()
	if d.out == nil || d.unflushed || d.bursting(time.Now()) || !s.queue.idle() {
		return false
	}
	bytes, complete := d.out.TryWrite(m)
	d.last = time.Now()
	if bytes == 0 {
		return false
	}
	s.peer.node.counters.lanes[s.lane].sent(1, bytes)
	if d.unflushed = !complete; d.unflushed {
		s.queue.ring()
	}
	return true
}

// use sets the connection, which may be nil.
func (d *direct) use(out Outgoing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.out, _ = out.(directWriter)
	d.unflushed = false
}

// exclusively calls write, if not nil, when no part of a direct frame is left.
func (d *direct) exclusively(write func() error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.unflushed {
		if err := d.out.Flush(); err != nil {
			return err
		}
		d.unflushed = false
	}
	if write == nil {
		return nil
	}
	return write()
}
