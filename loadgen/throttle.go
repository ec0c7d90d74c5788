package loadgen

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// throttleBytes is the size of the writes that an open loop may always have unanswered. A write counts as at least
	// writeCostMin, so this is also a limit of 4,096 writes.
	throttleBytes = 16 << 20
	writeCostMin  = 4 << 10
	// queueingSeen is the latency above the fastest write that indicates a queue.
	queueingSeen = 20 * time.Millisecond
	// queueingGoal is the latency that the writes beyond throttleBytes may add.
	queueingGoal = 250 * time.Millisecond
	// A completed write is replaced by between 1/gainMax and gainMax times its size.
	gainMax = 2
	// After silenceMin without a completed write, probes are sent at intervals of 1/probesPerSilence of the silence.
	silenceMin       = 100 * time.Millisecond
	probesPerSilence = 8
)

// throttle limits the writes that an open loop has passed to its target. A write in a socket cannot be taken back: if
// it expires there, its outcome is unknown, and the server executes it in vain.
//
// Once a write has succeeded, only an acknowledgement that shows a queue engages the throttle, so an outage holds
// nothing back. While it is engaged, a write needs credit. Each completed write earns some: more than its own size if
// it met the latency goal, and less otherwise. A limit on the unanswered bytes would be simpler, but the writes that a
// paused or partitioned leader never answers would use it up, and prolong the measured outage until their deadline.
//
// One goroutine calls allows and begin. end is safe for concurrent use.
type throttle struct {
	timeout    time.Duration
	unanswered atomic.Int64 // the cost of the writes between begin and end
	engaged    atomic.Bool  // written under mu
	backlogged atomic.Bool  // writes are waiting for the throttle

	mu       sync.Mutex
	credit   int64
	fastest  time.Duration // the minimum latency so far
	base     time.Duration // the mean latency of recent writes that began with less than throttleBytes unanswered
	endedAt  time.Duration // of the latest write
	probedAt time.Duration

	acknowledged bool  // a write has succeeded
	firstBytes   int64 // the size of the writes that began before that
}

// ticket describes a write between begin and end. It is zero for other operations.
type ticket struct {
	cost  int64
	ahead int64 // the cost of the writes that were unanswered when it began
}

func newThrottle(timeout time.Duration) *throttle {
	return &throttle{timeout: timeout, fastest: timeout}
}

// allows reports whether a write may begin. If so, the caller must begin one.
func (t *throttle) allows(now time.Duration) bool {
	if !t.engaged.Load() || t.unanswered.Load() < throttleBytes {
		return true
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.credit > 0 {
		return true
	}

	// The unanswered writes may be lost, and only a further write can find the next leader.
	silence := now - t.endedAt
	if silence > max(silenceMin, t.base) && now-t.probedAt > silence/probesPerSilence {
		t.probedAt = now
		return true
	}
	return false
}

// begin counts a write until end.
func (t *throttle) begin(op *Op) ticket {
	size := int64(len(op.Key) + len(op.Value) + len(op.Old))
	cost := max(size, writeCostMin)

	t.mu.Lock()
	defer t.mu.Unlock()
	t.credit = max(t.credit, 0) - cost

	// A flood of large values can keep the client and the server too busy for the first acknowledgement.
	if !t.acknowledged && !t.engaged.Load() {
		t.firstBytes += size
		t.endedAt = op.Intended
		t.engaged.Store(t.firstBytes >= throttleBytes)
	}

	return ticket{cost: cost, ahead: t.unanswered.Add(cost) - cost}
}

// end takes the outcome of a write that the target had from op.Dispatched to op.Done.
func (t *throttle) end(op *Op) {
	latency := max(op.Done-op.Dispatched, 1)
	unanswered := t.unanswered.Add(-op.ticket.cost)

	t.mu.Lock()
	defer t.mu.Unlock()
	t.endedAt = max(t.endedAt, op.Done)

	if op.Outcome == OK {
		t.acknowledged = true
		t.fastest = min(t.fastest, latency)
		if op.ticket.ahead < throttleBytes {
			t.addToBase(latency, op.ticket)
		}

		overloaded := unanswered >= throttleBytes && latency > t.fastest+queueingSeen
		t.engaged.Store(overloaded || (t.engaged.Load() && t.backlogged.Load()))
	}

	// A server that refuses writes wants a shorter queue. The base may be from a stall, and too high.
	if op.Outcome != OK || op.Attempts > 1 {
		t.base -= t.base / 8
	}

	// Unused credit is limited, or a load that slowly rises above the capacity would save up for a long queue.
	gain := min(max(float64(t.goal())/float64(latency), 1.0/gainMax), gainMax)
	earned := int64(gain * float64(op.ticket.cost))
	creditMax := int64(gain * float64(op.ticket.ahead+op.ticket.cost))
	t.credit = max(t.credit, min(t.credit+earned, creditMax))
}

// addToBase averages over about one round trip. Under lasting overload, no further write updates the base, so a single
// write that met a stall would lengthen the queue for good. The caller holds t.mu.
func (t *throttle) addToBase(latency time.Duration, write ticket) {
	weight := float64(write.cost) / float64(write.ahead+write.cost)
	t.base += time.Duration(weight * float64(latency-t.base))
}

// goal returns the latency that the throttle aims at. The caller holds t.mu.
func (t *throttle) goal() time.Duration {
	// The goal exceeds the latency without a queue, also if that has risen, or the credit could never grow.
	goal := t.base + queueingGoal

	// A write from the backlog has half of its timeout left. Keep a margin, unless the server is never that fast.
	return max(min(goal, t.timeout/4), t.fastest+t.fastest/4+queueingSeen)
}
