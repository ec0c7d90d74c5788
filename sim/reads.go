package sim

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/simworld"
)

// readQueue holds a server's pending ReadIndex and lease reads.
type readQueue struct {
	asked   map[uint64]asked // waiting for a read index, by token; never iterated, for determinism
	waiting []waitingRead    // waiting for the state machine
}

type asked struct {
	op      *op
	attempt int
}

type waitingRead struct {
	asked
	index raft.Index
}

// serveRead requests a read index from the core.
func (w *world) serveRead(n *node, o *op, attempt int) {
	token := uint64(o.id)<<16 | uint64(attempt&0xffff)
	n.reads.asked[token] = asked{o, attempt}
	w.Check.Asked(&n.Node, token)
	w.clock(n)
	switch {
	case n.Core.Role() != raft.Leader:
		w.cov.ReadsFollower++
	case w.plan.core.LeaseNanos > 0:
		w.cov.ReadsLease++
	default:
		w.cov.ReadsLeader++
	}
	n.Core.ReadIndex(token)
	w.turn(n)
}

// takeReads handles the read results of a Ready.
func (w *world) takeReads(n *node, r *raft.Ready) {
	for _, read := range r.Reads {
		w.Check.Answered(&n.Node, &read)
		a, is := n.reads.asked[read.Token]
		if !is {
			return
		}
		delete(n.reads.asked, read.Token)
		if read.Err != nil {
			w.cov.ReadsRefused++
			w.reply(n, a.op, a.attempt, answer{definite: true, leader: n.Core.Leader()})
			continue
		}
		n.reads.waiting = append(n.reads.waiting, waitingRead{a, read.Index})
	}

	w.read(n)
}

// read serves the reads whose index has been applied.
func (w *world) read(n *node) {
	kept := n.reads.waiting[:0]
	for _, r := range n.reads.waiting {
		if r.index > n.Applied {
			kept = append(kept, r)
			continue
		}
		m, _ := n.Machine.(machine)
		result, err := m.Read(r.op.command())
		if err != nil {
			w.Check.Breach(simworld.RuleMachine, "server %d: read: %v", n.ID, err)
		}
		w.reply(n, r.op, r.attempt, answer{ok: true, result: result})
	}
	n.reads.waiting = kept
}
