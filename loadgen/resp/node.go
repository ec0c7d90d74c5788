package resp

import (
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/loadgen/leader"
)

// node holds the connections to one server.
type node struct {
	t       *Target
	addr    string
	id      uint64 // from Options.Nodes
	tracked *leader.Node

	mu         sync.Mutex // also guards the node's connections
	conns      []*conn    // replaced instead of modified, except by append
	pool       *connpool.Pool[*conn]
	answeredAt time.Duration // time of the latest reply
}

var _ leader.Queue = (*node)(nil)

// newNode starts connecting to addr.
func newNode(t *Target, addr string) *node {
	size := connpool.Size{Min: t.opts.Conns, Max: t.opts.ConnsMax, DepthMax: t.opts.InflightPerConnMax}
	if limit, err := descriptors.Limit(); err == nil {
		size.Max = min(size.Max, limit/2) // the rest is for other nodes and for files
	}
	n := &node{t: t, addr: addr, id: t.opts.Nodes[addr], pool: connpool.New[*conn](size)}
	n.tracked = t.tracker.Add(n)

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

// lost handles the failure of a connection that was in use. A leader may have crashed, and return as a second primary.
func (n *node) lost() {
	if n.t.tracker.Leader() == n.tracked {
		n.tracked.SetDoubted(true)
	}
	n.tracked.Down()
}

// Send implements [leader.Driver]. It queues the call on a connection, unless all are down or full.
func (n *node) Send(call *call) bool {
	op := call.Op
	request := connpool.Request{
		Writes:    call.Writes(),
		Probe:     call.Probe,
		Scheduled: !op.Closed && !call.Probe,
		Due:       op.Intended,
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	slot := n.pool.Acquire(request)
	// The goroutine of a usable connection is still running, so Close cannot have finished waiting for t.work.
	for n.pool.Usable() > 0 && n.pool.Grow(call.Queued) {
		c := n.addConn()
		c.additional = true
		n.t.work.Go(c.openOnce)
	}
	if slot == nil {
		return false
	}

	op.Conns = n.pool.Busy()
	op.Depth = slot.Depth()
	slot.Conn.enqueue(call)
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
