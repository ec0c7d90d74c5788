package resp

import (
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// probeTimeout is the initial timeout of a probe. It does not affect measured outages, because the other nodes are
// probed concurrently.
const probeTimeout = time.Second

// idleMax is how long an unused additional connection counts against the server's connection limit.
const idleMax = 30 * time.Second

// timedOut doubles the timeout of probes and logins after one has expired, until the first leader is found. Only the
// context of WaitReady thus limits how slow a healthy server may be.
func (t *Target) timedOut(after time.Duration) {
	if !t.found.Load() {
		t.replyTimeout.Store(max(t.replyTimeout.Load(), int64(2*after)))
	}
}

// loginTimeout returns the current timeout of AUTH and CLUSTER SLOTS.
func (t *Target) loginTimeout() time.Duration {
	return max(t.opts.DialTimeout, time.Duration(t.replyTimeout.Load()))
}

// expires returns the call's deadline.
func (c *call) expires() time.Duration {
	if c.op == nil {
		return c.queued + c.timeout
	}
	return c.op.Deadline
}

// expire abandons the calls whose deadline has passed. An unwritten call was definitely not applied. A written call
// keeps its position in c.await, so that later replies are matched to the right calls. If only abandoned calls remain,
// the connection is closed.
func (c *conn) expire(now time.Duration) {
	c.mu.Lock()
	if c.additional && c.n+len(c.queue) == 0 && now > max(c.usedAt, c.openedAt)+idleMax {
		c.retire()
	}
	if (c.live == 0 && len(c.queue) == 0) || now < c.earliest {
		c.mu.Unlock()
		return
	}
	var written, queued []*call
	c.earliest = loadgen.Forever
	for i := range c.n {
		slot := &c.await[(c.head+i)%len(c.await)]
		switch call := *slot; {
		case call == nil:
		case call.expires() <= now:
			written = append(written, call)
			*slot = nil
			c.live--
		default:
			c.earliest = min(c.earliest, call.expires())
		}
	}
	kept := c.queue[:0]
	for _, call := range c.queue {
		if call.expires() <= now {
			queued = append(queued, call)
			c.node.pool.Release(c.slot)
			continue
		}
		c.earliest = min(c.earliest, call.expires())
		kept = append(kept, call)
	}
	clear(c.queue[len(kept):])
	c.queue = kept
	if c.live == 0 && len(c.queue) == 0 && c.n > 0 {
		c.retire()
	}
	c.mu.Unlock()

	for _, call := range written {
		if call.op != nil {
			c.node.suspectUntil.Store(int64(now + c.t.opts.SuspectAfter))
		}
		c.t.unanswered(c.node, call, ErrDeadline, now)
	}
	for _, call := range queued {
		c.t.unsent(c.node, call, now)
	}
}

// reclaimReads removes the unanswered reads and the unwritten calls from the connection, and retries them on another
// node. This is safe because reads have no side effects.
func (c *conn) reclaimReads(now time.Duration) {
	c.mu.Lock()
	var reads []*call
	for i := range c.n {
		slot := &c.await[(c.head+i)%len(c.await)]
		if call := *slot; call != nil && call.op != nil && !call.isWrite() {
			reads = append(reads, call)
			*slot = nil
			c.live--
		}
	}

	queued := c.queue
	c.queue = nil
	for range queued {
		c.node.pool.Release(c.slot)
	}

	if c.live == 0 && c.n > 0 {
		c.retire()
	}
	c.mu.Unlock()

	for _, call := range reads {
		c.t.again(call, now)
	}
	for _, call := range queued {
		c.t.unsent(c.node, call, now)
	}
}

// silentFor returns the age of the oldest unanswered call, or 0 if there is none. It returns loadgen.Forever if that
// call was abandoned.
func (c *conn) silentFor(now time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.n == 0 && len(c.queue) == 0:
		return 0
	case c.n == 0:
		return now - c.queue[0].queued
	case c.await[c.head] == nil: // the oldest call was already abandoned
		return loadgen.Forever
	}
	return now - c.await[c.head].queued
}
