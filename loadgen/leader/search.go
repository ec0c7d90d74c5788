package leader

import (
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// The pauses between two probes of a node.
const (
	probeInterval   = 2 * time.Millisecond   // in a search; it is the resolution of an outage
	overlapInterval = 10 * time.Millisecond  // in a search, while the node has not answered
	recheckInterval = 100 * time.Millisecond // while the leader is responsive
)

// probeTimeout is the minimum timeout of a probe. A patient probe doubles its timeout up to doublingsMax times.
const (
	probeTimeout = time.Second
	doublingsMax = 16
)

// doubtedAfter replaces Options.SuspectAfter if the leader's successor would be a doubted node.
const doubtedAfter = time.Second

// idleAfter is how long after the last operation's deadline the search for a suspected leader's successor pauses.
const idleAfter = time.Second

// search probes the nodes that may replace the leader. It reports whether the leader is unknown or suspected.
func (t *Tracker) search(nodes []*Node, now time.Duration) (searching bool) {
	leader := t.leader.Load()
	idle := now-time.Duration(t.busyUntil.Load()) > idleAfter // only an operation can end a suspicion
	searching = leader == nil || (!idle && leader.overdue(now) > t.opts.SuspectAfter)

	for _, n := range nodes {
		if n == leader || !t.mayUse(n) {
			continue
		}
		if pause, due := n.probePause(searching); due && now-n.probedAt >= pause {
			n.probe(now)
		}
	}
	return searching
}

// probePause returns the pause between two probes of a node that is not the leader, and whether it gets any.
func (n *Node) probePause(searching bool) (pause time.Duration, due bool) {
	switch {
	case !searching:
		return recheckInterval, n == n.t.preferred.Load() || n.wanted.Load() || n.doubted.Load()
	case n.patient.Load():
		// Before the first leader, the node may be a slow server or another service, which must not be flooded.
		return overlapInterval, n.t.HasFound()
	default:
		return probeInterval, true
	}
}

// probe tests whether the node serves. One probe at a time is patient: its timeout doubles whenever it has expired, so
// that the search finds a leader however slow it is.
func (n *Node) probe(now time.Duration) {
	n.probedAt = now
	n.wanted.Store(false)

	timeout := max(probeTimeout, 2*time.Duration(n.t.firstLatency.Load()))
	op := &loadgen.Op{Kind: loadgen.Get, Key: []byte(n.t.opts.ProbeKey), Sent: -1, Done: -1, Deadline: now + timeout}
	if n.t.writes.Load() {
		op.Kind = loadgen.Set
		op.Value = []byte(ProbeValue)
	}

	r := &Request{Op: op, Probe: true, Queued: now, node: n, patient: !n.patient.Swap(true)}
	if r.patient {
		op.Deadline = now + timeout<<min(n.timeouts.Load(), doublingsMax)
	}
	if !n.Driver.Send(r) && r.patient {
		n.patient.Store(false)
	}
}

func (n *Node) endProbe(r *Request, now time.Duration) {
	if !r.patient {
		return
	}

	if now >= r.Op.Deadline {
		n.timeouts.Add(1)
	} else {
		n.timeouts.Store(0)
	}
	n.patient.Store(false)
}

func (n *Node) refusedProbe(r *Request, err error, now time.Duration) {
	n.SetErr(err)
	if n.t.leader.Load() == nil {
		n.t.searchErr.Store(&err)
	}
	n.endProbe(r, now)
}

// offer makes n the leader after it has served a probe, unless the current leader is responsive.
func (t *Tracker) offer(n *Node, now time.Duration) {
	limit := t.opts.SuspectAfter
	if n.doubted.Load() {
		limit = max(limit, doubtedAfter)
	}

	old := t.leader.Load()
	suspected := old != nil && old.overdue(now) > limit
	replaces := old == nil || suspected || n == t.preferred.Load()
	if !replaces || !t.mayUse(n) || !t.replace(old, n) {
		return
	}

	if t.opts.Found != nil {
		t.opts.Found()
	}
	if suspected {
		if queue, ok := old.Driver.(Queue); ok {
			queue.Recall(now)
		}
	}
	t.Drain()
}

// replace makes n the leader, if old still is. It reports whether the leader has changed.
func (t *Tracker) replace(old, n *Node) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped != nil || old == n || t.leader.Load() != old {
		return false
	}

	n.reads.reset()
	n.writes.reset()
	n.doubted.Store(false)
	n.err.Store(nil)
	t.searchErr.Store(nil)
	t.latest.Store(n)
	t.leader.Store(n)
	return true
}

// drop starts a search if n is the leader.
func (t *Tracker) drop(n *Node) {
	if t.leader.CompareAndSwap(n, nil) {
		t.wake()
	}
}

// Follow makes n the leader without a probe, unless the tracker is confined to another node.
func (t *Tracker) Follow(n *Node) {
	if t.mayUse(n) && t.replace(t.leader.Load(), n) {
		t.wake()
	}
}

// Prefer makes n the leader as soon as it serves a probe, even if the current leader is responsive. That may be a
// follower that forwards requests. nil removes the preference.
func (t *Tracker) Prefer(n *Node) {
	t.preferred.Store(n)
	if leader := t.leader.Load(); leader != nil && !t.mayUse(leader) {
		t.drop(leader)
	}
}

// Confine makes the tracker use no node but the preferred one, whenever there is one.
func (t *Tracker) Confine() {
	t.confined.Store(true)
	t.Prefer(t.preferred.Load())
}

func (t *Tracker) mayUse(n *Node) bool {
	preferred := t.preferred.Load()
	return !t.confined.Load() || preferred == nil || n == preferred
}
