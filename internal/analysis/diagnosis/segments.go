package diagnosis

// stage is a part of a request's critical path.
type stage int

const (
	sendLag     stage = iota // the load generator sends late
	toLeader                 // from the client to the proposal
	held                     // a limit on uncommitted entries holds the proposal back
	handoff                  // one goroutine of a node passes the entry to the next
	windowWait               // the follower's in-flight window is full
	messageWait              // messages leave, but have no room for the entry
	transit                  // between two nodes
	writeQueue               // behind the previous log write
	write                    // the log write with its fsync
	applyQueue               // behind earlier entries at the state machine
	apply                    // in the state machine
	toClient                 // from the state machine to the client
	untraced                 // not divided further
)

// String describes the stage.
func (s stage) String() string {
	return [...]string{
		"send lag", "from the client to the leader", "held back by the limit on uncommitted entries",
		"processing and goroutine handoffs", "waiting for the in-flight window", "waiting behind full messages",
		"between the nodes", "waiting for the previous fsync", "log write and fsync", "waiting for earlier entries to apply",
		"in the state machine", "from the leader to the client", "not traced",
	}[s]
}

// segment is a stage of one request. A transit or a wait for a follower goes from node to peer.
type segment struct {
	stage      stage
	node, peer uint64
	from, to   Micros
	reply      bool // a transit from the follower to the leader
}

func (s segment) length() Micros { return s.to - s.from }

// cursor builds consecutive segments up to end. It skips steps that are out of order or were not observed, so the
// segments always add up.
type cursor struct {
	at, end  Micros
	segments []segment
}

func (c *cursor) until(to Micros, s stage, node, peer uint64) {
	if to = min(to, c.end); to > c.at {
		c.segments = append(c.segments, segment{stage: s, node: node, peer: peer, from: c.at, to: to})
		c.at = to
	}
}

// work adds the wait for a goroutine and its work.
func (c *cursor) work(w Work, node uint64, queue, own stage) {
	if own == write { // the entry arrives during the previous write; an applier's backlog ends at its own call
		c.until(min(c.at+w.Queued, w.From), queue, node, node)
		c.until(w.From, handoff, node, node)
	} else {
		c.until(w.From-w.Queued, handoff, node, node)
		c.until(w.From, queue, node, node)
	}
	c.until(w.To, own, node, node)
}

// roundTrip adds the segments from the send to the acknowledgement.
func (c *cursor) roundTrip(leader uint64, p *Path) {
	if p.Received == 0 {
		c.until(p.Acked, untraced, p.Node, p.Node)
		return
	}
	c.until(p.Received, transit, leader, p.Node)
	c.work(p.Write, p.Node, writeQueue, write)
	n := len(c.segments)
	if c.until(p.Acked, transit, p.Node, leader); len(c.segments) > n {
		c.segments[n].reply = true
	}
}

// replicate adds the segments from the batch until the entry could be applied. If the leader's own write was complete
// by then, the later of that write and the majority is on the critical path.
func (c *cursor) replicate(m *Commit) {
	switch p := m.quorumPath(); {
	case p != nil && (p.Acked > m.Write.To || !m.syncedFirst()):
		if p.Passed != 0 {
			c.until(p.Passed, windowWait, m.Leader, p.Node)
			c.until(p.Released, messageWait, m.Leader, p.Node)
		}
		c.until(p.Released, windowWait, m.Leader, p.Node)
		c.until(p.Sent, handoff, m.Leader, m.Leader)
		c.roundTrip(m.Leader, p)
	case p != nil || m.Quorum == m.Leader || m.Write.To >= m.Committed && m.syncedFirst():
		c.work(m.Write, m.Leader, writeQueue, write)
	default:
		c.until(m.Committed, untraced, m.Leader, m.Leader)
	}
}

// criticalPath divides the time of a request.
func criticalPath(r *Request) []segment {
	c := cursor{at: r.Intended, end: r.Done}
	c.until(r.Sent, sendLag, 0, 0)
	m := r.Commit
	if m == nil {
		c.until(r.Done, untraced, 0, 0)
		return c.segments
	}
	c.until(m.Proposed, toLeader, 0, m.Leader)
	if m.Held {
		c.until(m.Batched, held, m.Leader, m.Leader)
	}
	c.until(m.Batched, handoff, m.Leader, m.Leader)
	c.replicate(m)
	c.work(m.Apply, m.Leader, applyQueue, apply)
	c.until(r.Done, toClient, m.Leader, 0)
	return c.segments
}
