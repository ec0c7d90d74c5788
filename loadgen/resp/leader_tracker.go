package resp

import (
	"slices"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/loadgen"
)

// trackInterval is the leader tracker's polling interval while a leader is known. It determines how precisely deadlines
// are enforced.
const trackInterval = 10 * time.Millisecond

// track runs the leader tracker. It expires overdue calls, requeues calls after their backoff, and finds the leader.
func (t *Target) track() {
	timer := time.NewTimer(0)
	defer timer.Stop()

	for {
		select {
		case <-t.ctx.Done():
			return
		case <-t.kick:
		case <-timer.C:
		}

		now := t.clock.Now()
		nodes := t.known()
		for _, n := range nodes {
			for _, c := range n.allConns() {
				c.expire(now)
			}
		}

		t.expireWaiting(now)
		delayed := t.releaseDelayed(now)
		searching := t.search(nodes, now)
		t.drainWaiting()
		pace := trackInterval
		if delayed || searching {
			pace = t.opts.ProbeInterval
		}
		timer.Reset(pace)
	}
}

// wakeTracker makes the tracker run immediately.
func (t *Target) wakeTracker() {
	select {
	case t.kick <- struct{}{}:
	default:
	}
}

// pause sleeps for d, or until the target closes.
func (t *Target) pause(d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-t.ctx.Done():
	}
}

// expireWaiting fails the waiting calls whose deadline has passed. They were never applied.
func (t *Target) expireWaiting(now time.Duration) {
	if t.waitingN.Load() == 0 {
		return
	}

	t.mu.Lock()
	var expired []*call
	t.waiting = slices.DeleteFunc(t.waiting, func(c *call) bool {
		if c.op.Deadline > now {
			return false
		}
		t.waitingBytes -= c.bytes()
		expired = append(expired, c)
		return true
	})
	t.waitingN.Store(int64(len(t.waiting)))
	t.mu.Unlock()

	for _, c := range expired {
		t.end(c, loadgen.Failed, late(c.op), now)
	}
}

// releaseDelayed moves calls whose backoff has expired to the waiting list. It reports whether any are still delayed.
func (t *Target) releaseDelayed(now time.Duration) bool {
	t.mu.Lock()
	var due []*call
	t.delayed = slices.DeleteFunc(t.delayed, func(c *call) bool {
		if c.retryAt > now && c.op.Deadline > now {
			return false
		}
		due = append(due, c)
		return true
	})
	left := len(t.delayed) > 0
	t.mu.Unlock()

	for _, c := range due {
		t.again(c, now)
	}
	return left
}

// search probes the nodes if the leader is unknown or unresponsive. It returns false if no search is needed.
func (t *Target) search(nodes []*node, now time.Duration) bool {
	leader := t.leader.Load()
	if leader != nil {
		var silent time.Duration
		for _, c := range leader.allConns() {
			silent = max(silent, c.silentFor(now))
		}
		suspect := silent > t.opts.SuspectAfter || now < time.Duration(leader.suspectUntil.Load())
		t.suspect.Store(suspect)
		if !suspect {
			return false
		}
	}

	for _, n := range nodes {
		if n != leader {
			t.probe(n, now)
		}
	}
	return true
}

// probe tests whether n is the leader. It sends a read, or a write if n could be a read-only replica. It does nothing
// if a probe is in flight, or was sent within the probe interval.
func (t *Target) probe(n *node, now time.Duration) {
	if now-time.Duration(n.probedAt.Load()) < t.opts.ProbeInterval || !n.probing.CompareAndSwap(false, true) {
		return
	}
	n.probedAt.Store(int64(now))
	c := &call{writes: n.mustWrite.Load() || (t.opts.Writes && !(t.written.Load() && n.refusesReads.Load()))}
	c.timeout = time.Duration(t.replyTimeout.Load())
	if !n.push(c, now) {
		n.probing.Store(false)
	}
}

// probed handles the reply from node n to probe c.
func (t *Target) probed(n *node, c *call, reply redcon.RESP, now time.Duration) {
	n.probing.Store(false)
	switch classify(reply) {
	case served, refused: // if the node rejects requests, the operations themselves will report the error
		if c.writes {
			n.mustWrite.Store(true)
			t.written.Store(true)
		}
		if c.writes || !n.mustWrite.Load() {
			t.follow(n, now)
		}
		return
	case moved:
		n.refusesReads.Store(true)
		if addr := movedTo(reply.Data, n.addr); addr != "" {
			t.nodeAt(addr)
		}
	case readOnly:
		n.mustWrite.Store(true)
	case leaderless:
		n.refusesReads.Store(true)
	case tryAgain, unknown, denied:
	}

	said := error(ReplyError(reply.Data))
	n.lastErr.Store(&said)
}

// follow records n as the leader, unless the current leader is responsive.
func (t *Target) follow(n *node, now time.Duration) {
	old := t.leader.Load()
	if old == n || (old != nil && !t.suspect.Load()) || !t.leader.CompareAndSwap(old, n) {
		return
	}
	if t.opts.Writes { // it may become a replica, which would serve stale reads
		n.mustWrite.Store(true)
	}

	t.found.Store(true)
	if old != nil {
		t.suspect.Store(false)
		for _, c := range old.allConns() {
			c.reclaimReads(now)
		}
	}
	t.drainWaiting()
}

// dropLeader clears the leader if it is n, and starts the search for a new one.
func (t *Target) dropLeader(n *node) {
	if t.leader.CompareAndSwap(n, nil) {
		t.wakeTracker()
	}
}
