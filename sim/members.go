package sim

import (
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// Limits on the simulated operator's membership changes.
const (
	membersMax = 9
	serversMax = 40 // total servers created in one run
)

// name asks the leader to assign the cluster ID. Once the cluster has an ID, further attempts must fail.
func (w *world) name(rng *rand.Rand) {
	l := w.leader()
	if l == nil || l.frozen > w.now {
		return
	}

	configuration, _ := l.Core.Configuration()
	changes := []raft.Change{{Kind: raft.NameCluster, ClusterID: 1 + rng.Uint64()>>1}}
	if w.on(Members) && rng.IntN(2) == 0 { // combine the assignment with other changes
		changes = append(changes, w.drawExchange(rng, configuration)...)
	}
	if !w.sensible(configuration, changes) {
		return
	}

	w.clock(l)
	err := l.Core.ChangeConfig(changes)
	w.Tracef("operator: %d is to name the cluster, with %v: %v", l.ID, changes, err)
	if err == nil {
		w.cov.Named++
		if configuration.ClusterID != 0 {
			w.Check.Breach(simworld.RuleClusterID, "leader %d gives cluster %016x another id", l.ID, configuration.ClusterID)
		}
	}
	w.turn(l)
}

// change asks the leader for a random membership change, which may be invalid.
func (w *world) change(rng *rand.Rand) {
	l := w.leader()
	if l == nil || l.frozen > w.now {
		return
	}

	configuration, _ := l.Core.Configuration()
	var changes []raft.Change
	switch rng.IntN(3) {
	case 0:
		changes = w.drawExchange(rng, configuration)
	case 1:
		for range pick(rng, 1, 2, 3) {
			if c, some := w.drawChange(rng, configuration); some {
				changes = append(changes, c)
			}
		}
	default:
		if c, some := w.drawChange(rng, configuration); some {
			changes = append(changes, c)
		}
	}

	if !w.sensible(configuration, changes) {
		return
	}

	w.clock(l)
	err := l.Core.ChangeConfig(changes)
	w.Tracef("operator: %v at %d: %v", changes, l.ID, err)
	if err != nil {
		w.cov.ChangesRefused++
		return
	}

	w.spare = nil
	w.turn(l)
}

// sensible reports whether the servers with intact disks form a quorum after the change. The simulated operator makes
// this check because the leader does not notice a lost disk immediately. It reports true for changes that the core must
// reject anyway.
func (w *world) sensible(c raft.Configuration, changes []raft.Change) bool {
	next, err := c.With(changes)
	lives := func(id raft.NodeID) bool { return int(id) <= len(w.nodes) && w.node(id).whole() }
	return err != nil || (simworld.HasQuorum(next, lives) && simworld.HasQuorum(next.Left(), lives))
}

// drawChange draws one change, and prefers removing a lost server.
func (w *world) drawChange(rng *rand.Rand, c raft.Configuration) (raft.Change, bool) {
	m := c.Members[rng.IntN(len(c.Members))]
	for _, other := range c.Members {
		if w.node(other.ID).gone {
			m = other
			break
		}
	}

	kind := pick(rng, raft.AddLearner, raft.AddLearner, raft.Promote, raft.Promote, raft.Promote, raft.Remove, raft.Demote,
		raft.Reprioritize)
	switch {
	case rng.IntN(30) == 0: // an arbitrary, probably invalid, ID
		return raft.Change{Kind: kind, ID: raft.NodeID(rng.IntN(len(w.nodes) + 3))}, kind != raft.AddLearner
	case w.node(m.ID).gone:
		return raft.Change{Kind: raft.Remove, ID: m.ID}, true
	case kind == raft.AddLearner:
		if len(c.Members) >= membersMax || len(w.nodes) >= serversMax {
			return raft.Change{}, false
		}
		n := w.newcomer()
		return raft.Change{Kind: kind, ID: n.ID, Priority: uint8(rng.IntN(2))}, true
	case kind == raft.Promote:
		for _, other := range c.Members {
			if other.Learner {
				m = other
			}
		}
	case kind == raft.Reprioritize:
		return raft.Change{Kind: kind, ID: m.ID, Priority: uint8(rng.IntN(3))}, true
	}

	return raft.Change{Kind: kind, ID: m.ID}, true
}

// drawExchange draws a change of several voters. It promotes learners and removes or demotes voters, but keeps at least
// one existing voter.
func (w *world) drawExchange(rng *rand.Rand, c raft.Configuration) []raft.Change {
	var changes []raft.Change
	order := rng.Perm(len(c.Members))
	come := rng.IntN(3)
	leave := 1 + rng.IntN(2)
	voters := len(simworld.IDs(c, func(m *raft.Member) bool { return m.Voter }))
	for _, i := range order {
		m := &c.Members[i]
		switch {
		case m.Learner && come > 0:
			come--
			changes = append(changes, raft.Change{Kind: raft.Promote, ID: m.ID})
		case m.Voter && leave > 0 && voters > 1:
			leave--
			voters--
			changes = append(changes, raft.Change{Kind: pick(rng, raft.Remove, raft.Demote), ID: m.ID})
		}
	}

	return changes
}

// newcomer returns a server that waits to be added.
func (w *world) newcomer() *node {
	if n := w.spare; n != nil && !n.gone {
		return n
	}
	n := w.addNode()
	w.cov.Servers++
	w.spare = n
	w.start(n)
	return n
}

// transfer asks the leader to step down, or to transfer leadership to a random server or one of its own choice.
func (w *world) transfer(rng *rand.Rand) {
	l := w.leader()
	if l == nil || l.frozen > w.now {
		return
	}

	to := raft.None
	switch rng.IntN(8) {
	case 0:
		l.Core.StepDown()
		w.turn(l)
		return
	case 1, 2:
	default:
		to = w.anyNode(rng).ID
	}

	err := l.Core.Transfer(to)
	w.Tracef("operator: %d hands over to %d: %v", l.ID, to, err)
	if err == nil {
		w.cov.Transfers++
	}
	w.turn(l)
}

// membersNow returns the newest committed configuration.
func (w *world) membersNow() raft.Configuration { return w.Check.Configuration().Configuration }

// canLose reports whether the cluster keeps its quorum and all committed entries without n. That requires that no
// server has a newer configuration than the committed one, and that only a minority of the voters is lost.
func (w *world) canLose(n *node) bool {
	if n.gone || int(n.ID) > len(w.nodes) {
		return false
	}

	now := w.Check.Configuration()
	if now.Configuration.Joint() {
		return false
	}

	for _, other := range w.nodes {
		if other.Up() {
			if c, index := other.Core.Configuration(); index > now.Index || (index == now.Index && c.Joint()) {
				return false
			}
		}
		if other.Disk.Log.Configuration().Index > now.Index {
			return false
		}

		for _, x := range other.Disk.Writes {
			for _, s := range x.Spans {
				for i := range s.Entries {
					if s.Entries[i].Kind == raft.EntryConfig && s.Prev.Index+raft.Index(i) >= now.Index {
						return false
					}
				}
			}
		}
	}

	lost := 0
	voters := 0
	for _, m := range now.Configuration.Members {
		if m.Voter {
			voters++
			if !w.node(m.ID).whole() || m.ID == n.ID {
				lost++
			}
		}
	}

	return lost <= (voters-1)/2
}

// retire handles the servers that a committed configuration has removed. Each either stops permanently after a random
// delay, or keeps running.
func (w *world) retire(before, now raft.Configuration) {
	for _, m := range before.Members {
		if _, stays := now.Member(m.ID); stays {
			continue
		}
		n := w.node(m.ID)
		rng := w.faultRands[Members]
		if wait := rng.IntN(3); wait > 0 { // otherwise the removed server keeps running, and may disrupt the cluster
			w.after(time.Duration(wait)*expDuration(rng, 3*time.Second), func() {
				w.crash(n, 0, false)
				n.gone = true
			})
		}
	}
}
