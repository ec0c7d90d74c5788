package server

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
)

// The core promotes only a learner that has caught up with the leader. That says nothing about its connections to the
// other voters, which the cluster needs as soon as that leader fails. So a learner reports in its heartbeat replies
// which members it is connected to, in two fields that the core does not use there: Commit is the index of its
// configuration, and bit i of Match stands for member i of that configuration.

// Every member has a bit.
const _ = uint(64 - raft.MembersMax)

// reach is a learner's connectivity report.
type reach struct {
	configuration raft.Index
	members       uint64
}

// reachReports wraps the transport. It adds this node's report to heartbeat replies, and collects those of learners.
type reachReports struct {
	replica.Transport
	own atomic.Pointer[reach] // nil unless this node is a learner

	mu sync.Mutex
	of map[raft.NodeID]reach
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
	r.of = map[raft.NodeID]reach{}
	return r.Transport.Start(func(m raft.Message) {
		if m.Kind == raft.MsgHeartbeatReply && m.Commit != 0 {
			r.take(m.From, reach{configuration: m.Commit, members: uint64(m.Match)})
			m.Commit, m.Match = 0, 0
		}
		deliver(m)
	}, peer)
}

func (r *reachReports) take(from raft.NodeID, report reach) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, known := r.of[from]; !known && len(r.of) >= raft.MembersMax {
		clear(r.of) // the current learners report again with the next heartbeat
	}
	r.of[from] = report
}

func (r *reachReports) last(from raft.NodeID) reach {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.of[from]
}

// updateReach renews this node's report.
func (n *Node) updateReach() {
	now := n.members.Load()
	if self, _ := now.configuration.Member(n.config.Node); !self.Learner {
		n.reach.own.Store(nil)
		return
	}
	connected, _ := n.connectedPeers()
	report := reach{configuration: now.index}
	for i := range now.configuration.Members {
		if slices.Contains(connected, now.configuration.Members[i].ID) {
			report.members |= 1 << i
		}
	}
	n.reach.own.Store(&report)
}

// checkPromotions returns an error that wraps raft.ErrNotCaughtUp if a learner that is to be promoted is not connected
// to a voter of the resulting configuration. Voters that the leader cannot reach either do not count, so that a failed
// node can be replaced. Learners of earlier versions send no report and are not checked.
func (n *Node) checkPromotions(changes []raft.Change) error {
	now := n.members.Load()
	next, invalid := now.configuration.With(changes)
	up, known := n.connectedPeers()
	if invalid != nil || !known || !n.leads() {
		return nil //nolint:nilerr // the core refuses the change, with a better reason
	}
	for _, c := range changes {
		if c.Kind != raft.Promote || n.settingsCheck.protocolOf(c.ID) < transport.AnnouncingProtocol {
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
