package resp

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// replyTimeoutMin is the initial timeout of a login.
const replyTimeoutMin = time.Second

// idleMax is how long an unused additional connection counts against the server's connection limit.
const idleMax = 30 * time.Second

// timedOut doubles the timeout of logins after a login or a probe has expired, until the first leader is found. Only
// the context of WaitReady thus limits how slow a healthy server may be.
func (t *Target) timedOut(after time.Duration) {
	if !t.tracker.HasFound() {
		t.replyTimeout.Store(max(t.replyTimeout.Load(), int64(2*after)))
	}
}

// loginTimeout returns the current timeout of AUTH and CLUSTER SLOTS.
func (t *Target) loginTimeout() time.Duration {
	return max(t.opts.DialTimeout, time.Duration(t.replyTimeout.Load()))
}

// Expire implements [leader.Queue].
func (n *node) Expire(now time.Duration) {
	for _, c := range n.allConns() {
		c.expire(now)
	}
}

// Recall implements [leader.Queue]. A silent leader may return as a second primary, as one that has crashed may.
func (n *node) Recall(now time.Duration) {
	n.tracked.SetDoubted(true)
	for _, c := range n.allConns() {
		c.reclaimReads(now)
	}
}

// expire abandons the calls whose deadline has passed. An unwritten call was definitely not applied. A written call
// keeps its position in c.await, so that later replies are matched to the right calls. If no operation remains, the
// connection is closed, because later probes would keep a dead one open for ever.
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
	hasOperations := false
	c.earliest = loadgen.Forever
	for i := range c.n {
		slot := &c.await[(c.head+i)%len(c.await)]
		switch call := *slot; {
		case call == nil:
		case call.Op.Deadline <= now:
			written = append(written, call)
			*slot = nil
			c.live--
		default:
			hasOperations = hasOperations || !call.Probe
			c.earliest = min(c.earliest, call.Op.Deadline)
		}
	}
	kept := c.queue[:0]
	for _, call := range c.queue {
		if call.Op.Deadline <= now {
			queued = append(queued, call)
			c.node.pool.Release(c.slot)
			continue
		}
		c.earliest = min(c.earliest, call.Op.Deadline)
		kept = append(kept, call)
	}
	clear(c.queue[len(kept):])
	c.queue = kept
	if !hasOperations && len(c.queue) == 0 && c.n > c.live {
		c.retire()
	}
	c.mu.Unlock()

	for _, call := range written {
		err := leader.ErrDeadline
		if call.Probe {
			timeout := call.Op.Deadline - call.Queued
			c.t.timedOut(timeout)
			err = fmt.Errorf("no answer within %v: the server is unresponsive, or the port is wrong", timeout)
		}
		call.Unanswered(err, now)
	}
	for _, call := range queued {
		call.Unsent(now)
	}
}

// reclaimReads removes the unanswered reads and the unwritten calls from the connection, and retries them on another
// node. This is safe because reads have no side effects.
func (c *conn) reclaimReads(now time.Duration) {
	c.mu.Lock()
	var reads []*call
	for i := range c.n {
		slot := &c.await[(c.head+i)%len(c.await)]
		if call := *slot; call != nil && !call.Writes() {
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

	for _, call := range append(reads, queued...) {
		call.Unsent(now)
	}
}
