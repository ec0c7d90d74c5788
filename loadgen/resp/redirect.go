package resp

import "time"

// redirect handles a call that node n rejected because another node is the leader. addr is the leader's address, or ""
// if it is unknown.
//
// An operation's first redirect means that the leader changed, so the operation waits for leader discovery. A further
// redirect means that the servers shard the keys or disagree about the leader. The operation is then sent directly to
// addr, with exponential backoff.
func (t *Target) redirect(n *node, c *call, addr string, now time.Duration) {
	c.op.Redirects++
	var to *node
	if addr != "" {
		to = t.nodeAt(addr)
	}

	t.dropLeader(n)
	switch {
	case c.op.Redirects == 1:
		t.again(c, now)
	case c.op.Redirects == 2:
		c.to = to
		if now >= c.op.Deadline || !t.trySend(c, now) {
			t.again(c, now)
		}
	default:
		c.to = to
		t.delay(c, redirectBackoffMax, now)
	}
}
