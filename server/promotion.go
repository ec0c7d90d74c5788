package server

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// The Raft core promotes a learner only after it has caught up with the leader. The learner must also be connected to
// the other voters, because the cluster needs those connections as soon as the leader fails. A learner therefore
// reports its connections in two otherwise unused fields of its heartbeat replies. The Commit field holds the log index
// of the learner's configuration. The Match field is a bitmap: bit i is set if the learner is connected to member i of
// that configuration.

// Compile-time check that the bitmap has a bit for every member.
const _ = uint(64 - raft.MembersMax)

// reach is a learner's connectivity report.
type reach struct {
	configuration raft.Index
	members       uint64
}

// reachReports wraps the transport. It adds this node's connectivity report to outgoing heartbeat replies, and collects
// the learners' reports from incoming ones.
type reachReports struct {
	replica.Transport
	own atomic.Pointer[reach] // nil unless this node is a learner

	mu     sync.Mutex
	byNode map[raft.NodeID]reach
}

// Send implements replica.Transport.
func (r *reachReports) Send(m raft.Message) bool {
	if m.Kind == raft.MsgHeartbeatReply {
		if own := r.own.Load(); own != nil {
			m.Commit, m.Match = own.configuration, raft.Index(own.members)
		}
	}
	return r.Transport.Send(m)
}

// Start implements replica.Transport.
func (r *reachReports) Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error {
	r.byNode = map[raft.NodeID]reach{}
	return r.Transport.Start(func(m raft.Message) {
		if m.Kind == raft.MsgHeartbeatReply && m.Commit != 0 {
			r.take(m.From, reach{configuration: m.Commit, members: uint64(m.Match)})
			m.Commit = 0
			m.Match = 0
		}
		deliver(m)
	}, peer)
}

func (r *reachReports) take(from raft.NodeID, report reach) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, known := r.byNode[from]; !known && len(r.byNode) >= raft.MembersMax {
		clear(r.byNode) // the current learners report again with the next heartbeat
	}
	r.byNode[from] = report
}

func (r *reachReports) last(from raft.NodeID) reach {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byNode[from]
}

// updateReach recomputes this node's connectivity report.
func (n *Node) updateReach() {
	now := n.members.Load()
	if self, _ := now.configuration.Member(n.config.Node); !self.Learner {
		n.reach.own.Store(nil)
		return
	}
	connected := n.connectedPeers()
	report := reach{configuration: now.index}
	for i := range now.configuration.Members {
		if slices.Contains(connected, now.configuration.Members[i].ID) {
			report.members |= 1 << i
		}
	}
	n.reach.own.Store(&report)
}

// checkPromotions returns an error that wraps raft.ErrNotCaughtUp unless each learner to be promoted is connected to
// all voters of the resulting configuration. Voters that the leader cannot reach are ignored, so that a failed node can
// be replaced.
func (n *Node) checkPromotions(changes []raft.Change) error {
	now := n.members.Load()
	next, invalid := now.configuration.With(changes)
	up := n.connectedPeers()
	if invalid != nil || !n.isLeader() {
		return nil //nolint:nilerr // the core refuses the change, with a better reason
	}

	for _, c := range changes {
		if c.Kind != raft.Promote {
			continue
		}

		report := n.reach.last(c.ID)
		if report.configuration != now.index {
			return fmt.Errorf("%w: node %d has not confirmed the current configuration", raft.ErrNotCaughtUp, c.ID)
		}

		for i := range now.configuration.Members {
			id := now.configuration.Members[i].ID
			needed := id == n.config.Node || slices.Contains(up, id)
			if m, _ := next.Member(id); m.Voter && id != c.ID && needed && report.members&(1<<i) == 0 {
				return fmt.Errorf("%w: node %d (%s) and node %d (%s) cannot connect to each other",
					raft.ErrNotCaughtUp, c.ID, now.peers[c.ID].Peer, id, now.peers[id].Peer)
			}
		}
	}

	return nil
}
