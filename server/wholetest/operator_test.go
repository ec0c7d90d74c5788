package wholetest

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// operator disturbs a cluster with partitions, kills and restarts, leadership transfers, membership changes and
// compactions.
type operator struct {
	c                 *cluster
	rng               *rand.Rand
	changesMembership bool // whether to also change the membership
	lastID            raft.NodeID

	changes, kills int
}

// run injects faults until stop is closed.
func (o *operator) run(stop <-chan struct{}) {
	for {
		pause := time.NewTimer(time.Duration(5+o.rng.IntN(60)) * time.Millisecond)
		select {
		case <-stop:
			pause.Stop()
			return
		case <-pause.C:
		}

		switch o.rng.IntN(6) {
		case 0:
			o.isolate()
		case 1:
			o.transfer()
		case 2:
			o.kill()
		case 3:
			o.compact()
		default:
			if o.changesMembership {
				o.changeMembers()
			}
		}
	}
}

func (o *operator) randomNode() *node {
	nodes := o.c.running()
	if len(nodes) == 0 {
		return nil
	}
	return nodes[o.rng.IntN(len(nodes))]
}

// isolate disconnects a node for a random time. Half of the time it picks the leader, if there is one.
func (o *operator) isolate() {
	n := o.randomNode()
	if leader := o.c.leader(); leader != nil && o.rng.IntN(2) == 0 {
		n = leader
	}
	if n == nil {
		return
	}
	o.c.setConnected(n.id, false)
	time.Sleep(time.Duration(20+o.rng.IntN(400)) * time.Millisecond)
	o.c.setConnected(n.id, true)
}

func (o *operator) withTimeout(do func(context.Context)) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	do(ctx)
}

func (o *operator) transfer() {
	if n := o.c.leader(); n != nil {
		o.withTimeout(func(ctx context.Context) { _ = n.Transfer(ctx, raft.None) }) // the outcome does not matter
	}
}

// kill halts a node and restarts it, without a power loss.
func (o *operator) kill() {
	n := o.randomNode()
	if n == nil {
		return
	}
	if err := o.c.halt(n.id); err != nil {
		o.c.failures.addf("kill node %d: %v", n.id, err)
	}
	time.Sleep(time.Duration(o.rng.IntN(100)) * time.Millisecond)
	if err := o.c.start(n.id); err != nil {
		o.c.failures.addf("after a kill: %v", err)
	}
	o.kills++
}

func (o *operator) compact() {
	if n := o.randomNode(); n != nil {
		o.withTimeout(func(ctx context.Context) { _ = n.Compact(ctx) }) // fails if there is nothing to compact
	}
}

// changeMembers makes one membership change: it adds a learner, removes a learner, or replaces a voter with a learner.
func (o *operator) changeMembers() {
	leader := o.c.leader()
	if leader == nil {
		return
	}

	var voters, learners []raft.NodeID
	s := leader.Status()
	for _, m := range s.Configuration.Members {
		if m.Learner {
			learners = append(learners, m.ID)
		} else {
			voters = append(voters, m.ID)
		}
	}

	o.lastID = max(o.lastID, s.Configuration.LastID)
	switch {
	case len(learners) == 0 && o.lastID < idMax:
		o.join(leader)
	case len(learners) > 0 && o.rng.IntN(4) == 0:
		o.remove(leader, []raft.Change{{Kind: raft.Remove, ID: learners[0]}}, learners[0])
	case len(learners) > 0 && len(voters) > 2:
		removedVoter := voters[o.rng.IntN(len(voters))]
		o.remove(leader, []raft.Change{
			{Kind: raft.Promote, ID: learners[0]}, {Kind: raft.Remove, ID: removedVoter},
		}, removedVoter)
	}
}

// join adds a learner and starts it.
func (o *operator) join(leader *node) {
	o.lastID++
	var err error
	o.withTimeout(func(ctx context.Context) {
		err = leader.ChangeConfig(ctx, []raft.Change{{Kind: raft.AddLearner, ID: o.lastID, Address: o.c.peers[o.lastID]}})
	})
	if err != nil {
		return // the change may still commit; the learner is then a member that never starts
	}
	o.changes++
	if err := o.c.start(o.lastID); err != nil {
		o.c.failures.addf("join: %v", err)
	}
}

// remove proposes changes that remove node id. If the changes are known to be committed, it halts that node.
func (o *operator) remove(leader *node, changes []raft.Change, id raft.NodeID) {
	var err error
	o.withTimeout(func(ctx context.Context) { err = leader.ChangeConfig(ctx, changes) })
	if err != nil || o.c.disk.powerLost.Load() {
		return
	}
	o.changes++
	if err := o.c.halt(id); err != nil {
		o.c.failures.addf("halt removed node %d: %v", id, err)
	}
	o.c.mu.Lock()
	delete(o.c.activeIDs, id)
	o.c.mu.Unlock()
}
