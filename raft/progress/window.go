package progress

import "github.com/raftmark/raftmark/internal/invariant"

// Window limits the messages in flight to one follower, by count and by bytes. One message always fits, however large.
// Create it with [NewWindow].
type Window struct {
	messagesMax int
	limit       int // current message limit: messagesMax, or between floor and messagesMax if adaptive
	floor       int
	bytesMax    int
	bytes       int
	ring        []flight // grows on demand
	start, n    int
	pace        pace
}

type flight struct {
	last  uint64
	bytes int
	sent  uint64 // in ticks
	extra bool   // not the first message of its pacing interval
}

// NewWindow returns an empty window. Both limits must be at least 1.
func NewWindow(messagesMax, bytesMax int) Window {
	invariant.Check1(messagesMax > 0, "window of %d messages", messagesMax)
	invariant.Check1(bytesMax > 0, "window of %d bytes", bytesMax)
	return Window{messagesMax: messagesMax, limit: messagesMax, floor: messagesMax, bytesMax: bytesMax}
}

// adaptiveFloor is the minimum limit of an adaptive window, in messages.
const adaptiveFloor = 4

// MakeAdaptive lets Widen and Narrow vary the message limit between adaptiveFloor and the maximum.
func (w *Window) MakeAdaptive() {
	w.floor = min(adaptiveFloor, w.messagesMax)
	w.limit = w.floor
}

// Widen doubles the message limit of an adaptive window, up to the configured maximum.
func (w *Window) Widen() { w.limit += min(w.limit, w.messagesMax-w.limit) }

// Narrow resets the limit of an adaptive window to its minimum.
func (w *Window) Narrow() { w.limit = w.floor }

func (w *Window) shrink() { w.limit = max(w.limit-1, w.floor) }

// Limit returns how many messages may be in flight now.
func (w *Window) Limit() int { return w.limit }

// Capacity is like Limit, but includes the extra messages of a long round trip.
func (w *Window) Capacity() int { return w.limit + w.pace.stretch(w.limit) }

// Full reports whether the window has reached its message or byte limit.
func (w *Window) Full() bool {
	return (w.n >= w.limit && w.n-w.limit >= w.pace.stretch(w.limit)) || (w.n > 0 && w.bytes >= w.bytesMax)
}

// Empty reports whether nothing is in flight.
func (w *Window) Empty() bool { return w.n == 0 }

// Len and Bytes return the number and total size of the messages in flight.
func (w *Window) Len() int   { return w.n }
func (w *Window) Bytes() int { return w.bytes }

// Last returns the index of the last entry in flight, or 0 if the window is empty.
func (w *Window) Last() uint64 {
	if w.n == 0 {
		return 0
	}
	return w.ring[(w.start+w.n-1)%len(w.ring)].last
}

// Add records a sent message. last is the index of its last entry. It requires !Full() and last > Last().
func (w *Window) Add(last uint64, bytes int) {
	invariant.Check2(!w.Full(), "window of %d messages and %d bytes is full", w.messagesMax, w.bytesMax)
	invariant.Check2(last > w.Last(), "entry %d sent after %d", last, w.Last())
	if w.n == len(w.ring) {
		w.grow()
	}
	w.ring[(w.start+w.n)%len(w.ring)] = flight{last: last, bytes: bytes, sent: w.pace.now, extra: w.pace.add(w.limit)}
	w.n++
	w.bytes += bytes
}

// FreeUpto removes the messages whose entries are all at or below index.
func (w *Window) FreeUpto(index uint64) {
	for w.n > 0 && w.ring[w.start].last <= index {
		w.bytes -= w.ring[w.start].bytes
		w.pace.free(w.ring[w.start])
		w.start = (w.start + 1) % len(w.ring)
		w.n--
	}
}

// Reset empties the window.
func (w *Window) Reset() {
	w.start = 0
	w.n = 0
	w.bytes = 0
	w.pace.extras = 0
}

func (w *Window) grow() {
	ring := make([]flight, max(4, 2*len(w.ring)))
	for i := range w.n {
		ring[i] = w.ring[(w.start+i)%len(w.ring)]
	}
	w.ring = ring
	w.start = 0
}
