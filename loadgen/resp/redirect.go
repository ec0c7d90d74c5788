package resp

import "time"

// redirect takes c back from n, which did not apply it because another node leads: the one at addr, or one that it does
// not name.
//
// The first redirect of an operation says that the leader changed: it waits for the next one, as all others do. An
// operation that is redirected again met servers that share the keys, or that do not agree who leads. It follows the
// address by itself, and waits longer each time.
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
