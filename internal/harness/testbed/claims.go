package testbed

import "github.com/raftmark/raftmark/internal/harness/product"

// claims tracks which nodes report that they are the leader. A paused or partitioned leader may keep doing so, so the
// newest claim wins. A replaced leader counts again after it has reported another role, or if all other nodes have.
type claims struct {
	last     uint64 // the most recent leader; 0 before the first
	term     uint64 // the number of leader changes
	replaced map[uint64]bool
}

// leader returns the current leader, or 0, from the states of all nodes in order.
func (c *claims) leader(states []*product.State) (leads uint64) {
	others := 0 // nodes that report another role
	for _, s := range states {
		if s != nil && !s.Leads {
			others++
		}
	}
	for i, s := range states {
		switch node := uint64(i + 1); {
		case s == nil: // it does not answer
		case !s.Leads:
			delete(c.replaced, node)
		case c.replaced[node] && others < len(states)-1: // its claim may be stale
		case leads == 0 || leads == c.last:
			leads = node
		}
	}
	delete(c.replaced, leads)
	if leads == 0 || leads == c.last {
		return leads
	}
	if c.replaced == nil {
		c.replaced = map[uint64]bool{}
	}
	c.replaced[c.last] = true
	c.last = leads
	c.term++
	return leads
}
