package system

import (
	"errors"

	"github.com/raftmark/raftmark/bench/system/product"
)

// ErrNoLeader means that no serving node is the leader.
var ErrNoLeader = errors.New("no node reports that it is the leader")

// LeaderOf returns the leader with the highest term, or [ErrNoLeader].
func LeaderOf(seen []Seen) (uint64, error) {
	var leader Seen
	for _, s := range seen {
		if s.Leads && s.Term >= leader.Term {
			leader = s
		}
	}
	if !leader.Leads {
		return 0, ErrNoLeader
	}
	return leader.Node, nil
}

// Tracker finds the leader of a system without terms, from the roles that its nodes report. It is not safe for
// concurrent use.
//
// A paused or partitioned leader may keep reporting that it is the leader, so by default the newest claim wins. A
// deposed leader's claims are ignored until it reports another role, or until all other nodes report that they are not
// the leader.
type Tracker struct {
	// KeepIncumbent prefers the last leader to a newer claim. It suits a system whose nodes are never paused or
	// partitioned, but may claim leadership briefly after a restart, as a Redis replica does.
	KeepIncumbent bool

	last     uint64 // the most recent leader; 0 before the first
	term     uint64 // the number of leader changes
	replaced map[uint64]bool
}

// Observe returns the serving nodes, given the states of all nodes in ID order. The state of an unresponsive node is
// nil. A node that wrongly claims leadership is omitted.
func (t *Tracker) Observe(states []*product.State) (seen []Seen) {
	leader := t.leader(states)
	for i, s := range states {
		if node := uint64(i + 1); node == leader || (s != nil && s.Follows && !s.Leads) {
			seen = append(seen, Seen{Node: node, Leads: node == leader, Term: t.term})
		}
	}
	return seen
}

// leader returns the current leader, or 0, and increments the term if the leader has changed.
func (t *Tracker) leader(states []*product.State) (leads uint64) {
	others := 0 // number of nodes that report not being the leader
	for _, s := range states {
		if s != nil && !s.Leads {
			others++
		}
	}

	for i, s := range states {
		switch node := uint64(i + 1); {
		case s == nil: // the node did not respond
		case !s.Leads:
			delete(t.replaced, node)
		case t.KeepIncumbent:
			if leads == 0 || node == t.last {
				leads = node
			}
		case t.replaced[node] && others < len(states)-1: // a deposed leader's claim may be stale
		case leads == 0 || leads == t.last:
			leads = node
		}
	}

	delete(t.replaced, leads)
	if leads == 0 || leads == t.last {
		return leads
	}
	if t.replaced == nil {
		t.replaced = map[uint64]bool{}
	}

	t.replaced[t.last] = true
	t.last = leads
	t.term++
	return leads
}
