package resp

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// node holds the connections and probe state for one server.
type node struct {
	t    *Target
	addr string
	id   uint64 // from Options.Nodes

	mu         sync.Mutex // also guards the node's connections
	conns      []*conn    // replaced instead of modified, except by append
	pool       *connpool.Pool[*conn]
	answeredAt time.Duration // time of the latest reply

	suspectUntil atomic.Int64 // set when a call times out
	probing      atomic.Bool
	probedAt     atomic.Int64
	lastErr      atomic.Pointer[error] // error of the last failed connection attempt or probe

	// mustWrite is set once the node has been a replica or a primary. From then on, only a write probe can make it the
	// leader. It is never cleared, because the reply to a probe can be processed after the node's role has changed.
	mustWrite atomic.Bool
	// refusesReads is set once the node has answered MOVED or CLUSTERDOWN, so it serves reads only as the leader.
	refusesReads atomic.Bool
}

// newNode starts connecting to addr.
func newNode(t *Target, addr string) *node {
	size := connpool.Size{Min: t.opts.Conns, Max: t.opts.ConnsMax, DepthMax: t.opts.InflightPerConnMax}
	if limit, err := descriptors.Limit(); err == nil {
		size.Max = min(size.Max, limit/2) // the rest is for other nodes and for files
	}
	n := &node{t: t, addr: addr, id: t.opts.Nodes[addr], pool: connpool.New[*conn](size)}
	n.probedAt.Store(int64(-t.opts.ProbeInterval))

	n.mu.Lock()
	defer n.mu.Unlock()
	for rank := range t.opts.Conns {
		c := n.addConn()
		t.work.Go(func() { c.keepOpen(rank) })
	}
	return n
}

// addConn adds a connection that is not open yet. The caller holds n.mu.
func (n *node) addConn() *conn {
	c := &conn{t: n.t, node: n, mu: &n.mu, wake: make(chan struct{}, 1)}
	n.conns = append(n.conns, c)
	return c
}

// removeConn forgets a connection by which the pool had grown.
func (n *node) removeConn(c *conn, wasUsable bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.conns = slices.DeleteFunc(slices.Clone(n.conns), func(other *conn) bool { return other == c })
	n.pool.Shrink(n.t.clock.Now(), wasUsable)
}

func (n *node) allConns() []*conn {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.conns
}

func (n *node) connected() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.pool.Usable() > 0
}

// push queues the call on a connection, which then owns it. It returns false if all connections are down or full.
func (n *node) push(call *call, now time.Duration) bool {
	request := connpool.Request{Writes: call.writes, Probe: true}
	if op := call.op; op != nil {
		request = connpool.Request{Writes: op.Kind.Writes(), Scheduled: !op.Closed, Due: op.Intended}
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	slot := n.pool.Acquire(request)
	// The goroutine of a usable connection is still running, so Close cannot have finished waiting for t.work.
	for n.pool.Usable() > 0 && n.pool.Grow(now) {
		c := n.addConn()
		c.additional = true
		n.t.work.Go(c.openOnce)
	}
	if slot == nil {
		return false
	}

	if call.op != nil {
		call.op.Conns = n.pool.Busy()
		call.op.Depth = slot.Depth()
	}
	slot.Conn.enqueue(call, now)
	return true
}

// retireIdle closes the idle connections after another one has failed. If the server's host was restarted, they are
// dead too, and each would make the outcome of one more write unknown. The caller holds n.mu.
func (n *node) retireIdle() {
	for _, c := range n.conns {
		if c.slot != nil && c.slot.Depth() == 0 {
			c.retire()
		}
	}
}
