package diagnosis

// stage is a part of a request's critical path.
type stage int

const (
	sendLag     stage = iota // the load generator sends the request later than scheduled
	toLeader                 // the request travels from the client to the leader
	held                     // the limit on uncommitted entries delays the proposal
	handoff                  // one goroutine of a node passes the entry to the next
	windowWait               // the follower's in-flight window is full
	messageWait              // the entry does not fit into the AppendEntries messages being sent
	transit                  // a message travels between two nodes
	writeQueue               // the entry waits for the previous log write
	write                    // the entry is written to the log and fsynced
	applyQueue               // the entry waits for earlier entries to be applied
	apply                    // the state machine applies the entry
	toClient                 // the reply travels from the leader to the client
	clientQueue              // the client waits for a leader, or until the server reads from the connection
	confirm                  // a read waits until a quorum has confirmed the leader
	untraced                 // no breakdown is available
)

// String describes the stage.
func (s stage) String() string {
	return [...]string{
		"send lag", "from the client to the leader", "held back by the limit on uncommitted entries",
		"processing and goroutine handoffs", "waiting for the in-flight window", "waiting behind full messages",
		"between the nodes", "waiting for the previous fsync", "log write and fsync", "waiting for earlier entries to apply",
		"in the state machine", "from the leader to the client", "waiting for the connection",
		"confirming the leadership with a quorum", "not traced",
	}[s]
}

// segment is one stage of one request. For network transit and flow-control waits, node is the sender and peer is the
// receiver.
type segment struct {
	stage      stage
	node, peer uint64
	from, to   Micros
	reply      bool // set for transit from the follower to the leader
}

func (s segment) length() Micros { return s.to - s.from }

// cursor builds consecutive segments up to end. It skips timestamps that are missing or out of order, so the segments
// never overlap or leave gaps.
type cursor struct {
	at, end  Micros
	segments []segment
}

func (c *cursor) until(to Micros, s stage, node, peer uint64) {
	to = min(to, c.end)
	if to > c.at {
		c.segments = append(c.segments, segment{stage: s, node: node, peer: peer, from: c.at, to: to})
		c.at = to
	}
}

// work appends segments for a goroutine's queueing delay and its processing time.
func (c *cursor) work(w Work, node uint64, queue, own stage) {
	if own == write { // a log write queues before the goroutine handoff; an apply queues after it
		c.until(min(c.at+w.Queued, w.From), queue, node, node)
		c.until(w.From, handoff, node, node)
	} else {
		c.until(w.From-w.Queued, handoff, node, node)
		c.until(w.From, queue, node, node)
	}
	c.until(w.To, own, node, node)
}

// roundTrip appends the segments from sending an entry to receiving its acknowledgement.
func (c *cursor) roundTrip(leader uint64, p *Path) {
	if p.Received == 0 {
		c.until(p.Acked, untraced, p.Node, p.Node)
		return
	}
	c.until(p.Received, transit, leader, p.Node)
	c.work(p.Write, p.Node, writeQueue, write)
	n := len(c.segments)
	c.until(p.Acked, transit, p.Node, leader)
	if len(c.segments) > n {
		c.segments[n].reply = true
	}
}

// replicate appends the segments from batching an entry until it can be applied. If the leader's fsync finished before
// the apply, the critical path follows the later of that fsync and the quorum's acknowledgement.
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
	case p != nil || m.Quorum == m.Leader || (m.Write.To >= m.Committed && m.syncedFirst()):
		c.work(m.Write, m.Leader, writeQueue, write)
	default:
		c.until(m.Committed, untraced, m.Leader, m.Leader)
	}
}

// criticalPath splits a request's latency into stages.
func criticalPath(r *Request) []segment {
	c := cursor{at: r.Intended, end: r.Done}
	m := r.Commit
	if r.Dispatched > 0 {
		c.until(r.Dispatched, sendLag, 0, 0)
		c.until(r.Sent, clientQueue, 0, r.server())
	}

	c.until(r.Sent, sendLag, 0, 0)
	if q := r.Read; q != nil {
		c.until(q.Arrived, toLeader, 0, q.Node)
		c.until(q.Confirmed, confirm, q.Node, anyNode)
		c.until(q.Served, applyQueue, q.Node, q.Node)
		c.until(r.Done, toClient, q.Node, 0)
		return c.segments
	}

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

// server returns the node that served a request, or 0 if the request was not traced.
func (r *Request) server() uint64 {
	switch {
	case r.Commit != nil:
		return r.Commit.Leader
	case r.Read != nil:
		return r.Read.Node
	default:
		return 0
	}
}
