package resp

import "time"

// redirect handles a call that n did not apply because another node is the leader. addr is that node's address, or "".
//
// An operation's first redirect means that the leader changed, so it waits for the new leader like all others. A
// further redirect means that the servers shard the keys or disagree about the leader. The operation then follows the
// address on its own, with exponential backoff.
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
