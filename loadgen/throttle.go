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
	// The writes beyond throttleBytes may add a latency of queueingGoal, and always one of queueingMin.
	queueingGoal = 250 * time.Millisecond
	queueingMin  = 20 * time.Millisecond
	// A completed write is replaced by between 1/gainMax and gainMax times its size.
	gainMax = 2
	// After silenceMin without a completed write, probes are sent at intervals of 1/probesPerSilence of the silence.
	silenceMin       = 100 * time.Millisecond
	probesPerSilence = 8
)

// throttle limits the writes that an open loop has passed to its target. A write in a socket cannot be taken back: if
// it expires there, its outcome is unknown, and the server executes it in vain.
//
// Only an [overloadDetector] engages the throttle, so neither an outage nor a high latency holds anything back. While
// it is engaged, a write needs credit. Each completed write earns some: more than its own size if it met the latency
// goal, and less otherwise. A limit on the unanswered bytes would be simpler, but the writes that a paused or
// partitioned leader never answers would use it up, and prolong the measured outage until their deadline.
//
// One goroutine calls allows, startsTooFast and begin. end is safe for concurrent use.
type throttle struct {
	timeout    time.Duration
	unanswered atomic.Int64 // the cost of the writes between begin and end
	completed  atomic.Int64 // the cost of the writes that have ended
	engaged    atomic.Bool  // written under mu
	backlogged atomic.Bool  // writes are waiting for the throttle

	mu       sync.Mutex
	credit   int64
	fastest  time.Duration // the minimum latency so far
	base     time.Duration // the mean latency of recent writes that began with less than throttleBytes unanswered
	endedAt  time.Duration // of the latest write
	probedAt time.Duration
	detector overloadDetector
}

// ticket describes a write between begin and end. It is zero for other operations.
type ticket struct {
	cost  int64
	ahead int64 // the cost of the writes that were unanswered when it began
}

func newThrottle(timeout time.Duration) *throttle {
	return &throttle{timeout: timeout, fastest: timeout, detector: overloadDetector{queueingMax: timeout / 4}}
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

// startsTooFast reports whether a warm-up must skip an operation. As in TCP's slow start, the unanswered writes may
// only double per round trip. A flood of large values could otherwise keep the client and the server too busy for the
// acknowledgements that would show the overload.
func (t *throttle) startsTooFast() bool {
	return !t.engaged.Load() && t.unanswered.Load() >= throttleBytes+t.completed.Load()
}

// begin counts a write until end.
func (t *throttle) begin(op *Op) ticket {
	cost := max(int64(len(op.Key)+len(op.Value)+len(op.Old)), writeCostMin)

	t.mu.Lock()
	defer t.mu.Unlock()
	t.credit = max(t.credit, 0) - cost
	t.detector.current.begun += cost
	return ticket{cost: cost, ahead: t.unanswered.Add(cost) - cost}
}

// end takes the outcome of a write that the target had from op.Dispatched to op.Done.
func (t *throttle) end(op *Op) {
	latency := max(op.Done-op.Dispatched, 1)
	unanswered := t.unanswered.Add(-op.ticket.cost)
	t.completed.Add(op.ticket.cost)

	t.mu.Lock()
	defer t.mu.Unlock()
	t.endedAt = max(t.endedAt, op.Done)

	if op.Outcome == OK {
		t.fastest = min(t.fastest, latency)
		if op.ticket.ahead < throttleBytes {
			t.addToBase(latency, op.ticket)
		}

		t.detector.acknowledge(op.Done, latency, t.fastest)
		t.engage(unanswered)
	}
	t.detector.current.ended += op.ticket.cost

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

// engage starts the throttling on evidence of overload, and ends it when the backlog is gone. The caller holds t.mu.
func (t *throttle) engage(unanswered int64) {
	overloaded := unanswered >= throttleBytes && t.detector.overloaded()
	if overloaded && !t.engaged.Load() {
		// The queue has grown while the evidence was gathered. Half of it must drain, or the next writes would expire.
		t.credit = -unanswered / (2 * gainMax)
	}
	t.engaged.Store(overloaded || (t.engaged.Load() && t.backlogged.Load()))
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
	return max(min(goal, t.timeout/4), t.fastest+t.fastest/4+queueingMin)
}
