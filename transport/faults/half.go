package faults

import (
	"os"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/sleep"
)

const (
	// HeldBytesMax limits the buffered data per direction of a connection. It equals Linux's default limit on a TCP
	// connection's data in flight.
	HeldBytesMax = 4 << 20
	// chunkBytes is the size of the pieces into which a large write is split.
	chunkBytes = 16 << 10
)

// chunk is the data of one read or write, or a read error.
type chunk struct {
	delivery
	data []byte
	err  error
}

// half is the FIFO buffer for one direction of a connection.
type half struct {
	mu       sync.Mutex
	chunks   []chunk
	bytes    int
	deadline time.Time

	// updated is closed when any other field changes. It is nil if there is no waiter.
	updated chan struct{}
}

// push appends a chunk. The new chunk triggers fast retransmission of any lost chunks before it. h.mu must be held.
func (h *half) push(c chunk) {
	for i := len(h.chunks) - 1; i >= 0 && !c.lost && h.chunks[i].lost; i-- {
		before := &h.chunks[i]
		if again := c.due.Add(before.roundTrip); !before.again && again.Before(before.due) {
			before.due = again
		}
	}
	h.chunks = append(h.chunks, c)
	h.bytes += len(c.data)
	h.notify()
}

// pop consumes n bytes of the first chunk, and removes the chunk once it is empty. h.mu must be held.
func (h *half) pop(n int) {
	first := &h.chunks[0]
	first.data = first.data[n:]
	h.bytes -= n
	if len(first.data) == 0 {
		h.chunks[0] = chunk{}
		h.chunks = h.chunks[1:]
	}
	if len(h.chunks) == 0 {
		h.chunks = nil
	}
	h.notify()
}

// drop discards all buffered data. h.mu must be held.
func (h *half) drop() {
	h.chunks = nil
	h.bytes = 0
	h.notify()
}

// notify wakes all waiters. h.mu must be held.
func (h *half) notify() {
	if h.updated != nil {
		close(h.updated)
		h.updated = nil
	}
}

// overdue returns os.ErrDeadlineExceeded if the deadline has passed. h.mu must be held.
func (h *half) overdue() error {
	if !h.deadline.IsZero() && !time.Now().Before(h.deadline) {
		return os.ErrDeadlineExceeded
	}
	return nil
}

// orDeadline returns the earlier of the given time and the deadline. The zero time means never. h.mu must be held.
func (h *half) orDeadline(until time.Time) time.Time {
	if until.IsZero() || (!h.deadline.IsZero() && h.deadline.Before(until)) {
		return h.deadline
	}
	return until
}

// wait blocks until h is updated, one of the two channels is closed, or the given time (if not zero) is reached. h.mu
// must be held, and is released while waiting.
func (h *half) wait(until time.Time, changed, ended <-chan struct{}) {
	if h.updated == nil {
		h.updated = make(chan struct{})
	}
	updated := h.updated
	h.mu.Unlock()
	waitFor(until, updated, changed, ended)
	h.mu.Lock()
}

// SleepMax is the maximum duration of an uninterruptible sleep.
const SleepMax = sleep.Margin

// SleepUntil sleeps until the given time if it is at most SleepMax away. Otherwise it returns immediately, and the
// caller must use a timer.
func SleepUntil(at time.Time) {
	if left := time.Until(at); left <= SleepMax {
		sleep.For(left)
	}
}

// waitFor blocks until one of the channels is closed or the given time (if not zero) is near. If at most SleepMax
// remains, it uses a precise sleep instead of a timer, because runtime timers can fire a millisecond late.
func waitFor(until time.Time, updated, changed, ended <-chan struct{}) {
	var expired <-chan time.Time
	if !until.IsZero() {
		left := time.Until(until)
		if left <= SleepMax {
			sleep.For(left)
			return
		}
		timer := time.NewTimer(left - SleepMax)
		defer timer.Stop()
		expired = timer.C
	}

	select {
	case <-expired:
	case <-updated:
	case <-changed:
	case <-ended:
	}
}
