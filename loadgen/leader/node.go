package leader

import (
	"sync/atomic"
	"time"
)

// Driver sends requests to one node. It never retries, and never follows a redirect.
type Driver interface {
	// Send takes ownership of r, or returns false if it has no usable connection. It must not wait for the network, and
	// must not call the tracker or return r on the caller's goroutine.
	Send(r *Request) bool
}

// Queue is a [Driver] that keeps its requests in queues, without timers of its own.
type Queue interface {
	// Expire returns the requests whose deadline has passed. It is called at least every 10 ms.
	Expire(now time.Duration)
	// Recall returns all requests that are safe to repeat, because another node has replaced this one.
	Recall(now time.Duration)
}

// Node is what a tracker knows about one server.
type Node struct {
	Driver Driver

	t             *Tracker
	index         int
	reads, writes watch
	err           atomic.Pointer[error]

	doubted atomic.Bool // see SetDoubted
	wanted  atomic.Bool // Usable has returned false since the latest probe

	probedAt time.Duration // used only by the tracker's goroutine
	patient  atomic.Bool   // a patient probe is in flight
	timeouts atomic.Int32  // consecutive patient probes that timed out
}

func (n *Node) send(r *Request, now time.Duration) bool {
	r.node = n
	r.Queued = now
	n.watchOf(r).sent(now)
	return n.Driver.Send(r)
}

func (n *Node) watchOf(r *Request) *watch {
	if r.Writes() {
		return &n.writes
	}
	return &n.reads
}

// overdue returns for how long the node should have served a request. It is not positive for a responsive node.
func (n *Node) overdue(now time.Duration) time.Duration {
	return max(n.reads.overdue(now), n.writes.overdue(now))
}

// Usable reports whether the node is not suspected. Otherwise, the tracker probes it, so that the suspicion can end.
func (n *Node) Usable() bool {
	usable := n.overdue(n.t.opts.Clock.Now()) <= n.t.opts.SuspectAfter
	if !usable {
		n.wanted.Store(true)
	}
	return usable
}

// Up reports that the driver has a new connection to the node.
func (n *Node) Up() {
	n.t.Drain()
	if n.t.leader.Load() != n {
		n.t.wake()
	}
}

// Down reports that the driver has lost the node. If it is the leader, operations wait until a search finds one.
func (n *Node) Down() { n.t.drop(n) }

// SetDoubted sets whether the node may wrongly consider itself the leader, as a Redis primary does for some seconds
// after a restart. The tracker keeps probing such a node, so that the driver can end the doubt. Until then, the node
// replaces a leader only if that is lost, or overdue by a second.
func (n *Node) SetDoubted(doubted bool) { n.doubted.Store(doubted) }

// Err returns the error of the latest probe or connection attempt that failed, or nil.
func (n *Node) Err() error {
	if err := n.err.Load(); err != nil {
		return *err
	}
	return nil
}

// SetErr sets the result of Err.
func (n *Node) SetErr(err error) { n.err.Store(&err) }
