package resp

import (
	"slices"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/loadgen"
)

// mindInterval is the minder's pace while a leader serves: deadlines are met to within it.
const trackInterval = 10 * time.Millisecond

// mind gives up what is too late, lets go what was delayed, and finds the leader.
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
			for _, c := range n.conns {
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

// kickMinder makes the minder look at once.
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

// expireWaiting ends what waited to its deadline: it was never applied.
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

// releaseDelayed moves calls whose back-off is over to those that wait. It returns whether any is left.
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

// search asks the nodes who leads, when that is not known or in doubt. It returns whether it is.
func (t *Target) search(nodes []*node, now time.Duration) bool {
	leader := t.leader.Load()
	if leader != nil {
		var silent time.Duration
		for _, c := range leader.conns {
			silent = max(silent, c.silentFor(now))
		}
		t.suspect.Store(silent > t.opts.SuspectAfter)
		if silent <= t.opts.SuspectAfter {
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

// probe asks n for a key, or for a write where reads do not tell, unless it owes the answer already or was asked less
// than the probe interval ago.
func (t *Target) probe(n *node, now time.Duration) {
	if now-time.Duration(n.probedAt.Load()) < t.opts.ProbeInterval || !n.probing.CompareAndSwap(false, true) {
		return
	}
	n.probedAt.Store(int64(now))
	c := &call{writes: n.readOnly.Load() || t.opts.Writes && !t.written.Load()}
	if !n.push(c, now) {
		n.probing.Store(false)
	}
}

// probed takes the answer of n to the probe c.
func (t *Target) probed(n *node, c *call, reply redcon.RESP, now time.Duration) {
	n.probing.Store(false)
	switch classify(reply) {
	case served, refused: // refused: then the operations shall say so
		if c.writes {
			t.written.Store(true)
			n.readOnly.Store(false)
		}
		if !n.readOnly.Load() {
			t.follow(n, now)
		}
		return
	case moved:
		if addr := movedTo(reply.Data, n.addr); addr != "" {
			t.nodeAt(addr)
		}
	case readOnly:
		n.readOnly.Store(true)
	case leaderless, tryAgain, unknown, denied:
	}
	said := error(ReplyError(reply.Data))
	n.lastErr.Store(&said)
}

// follow makes n the leader, unless another serves already.
func (t *Target) follow(n *node, now time.Duration) {
	old := t.leader.Load()
	if old == n || old != nil && !t.suspect.Load() || !t.leader.CompareAndSwap(old, n) {
		return
	}
	if old != nil {
		t.requireWriteProbe(old)
		t.suspect.Store(false)
		for _, c := range old.conns {
			c.reclaimReads(now)
		}
	}
	t.drainWaiting()
}

// letGo ends the leadership of n, if it is the one followed, and starts the search.
func (t *Target) dropLeader(n *node) {
	if t.leader.CompareAndSwap(n, nil) {
		t.requireWriteProbe(n)
		t.wakeTracker()
	}
}

// doubt has a node that led asked for a write before it is followed again: it may come back as a replica, which answers
// reads with what was true a while ago.
func (t *Target) requireWriteProbe(n *node) {
	if t.opts.Writes {
		n.readOnly.Store(true)
	}
}
