package server

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
)

// EventSilenced: the node is quarantined, because a peer reports its data directory as wiped, copied or rolled back.
const EventSilenced replica.EventKind = "silenced"

// quarantine wraps the replica's transport. It drops all messages in both directions once a peer refuses this node's
// disk ID or incarnation. The node may have lost votes or entries that it acknowledged to that peer. Other peers that
// are unaware of the loss would count the node's votes, and could overwrite committed entries.
//
// Handshakes continue. The quarantine ends when all members have accepted this node again and no peer has refused it
// for a few seconds. The node thus recovers from a spurious refusal, for example by a leftover process of another
// cluster. Ending the quarantine is safe, because a member persists a node's incarnation before it counts that node's
// vote or acknowledgement. A member that counted a lost vote or acknowledgement therefore refuses the node for as long
// as the member's disk is intact. An unreachable member does not count as accepting. Two quarantined members cannot end
// each other's quarantine: each accepts the other only if it has no record of that node, and all other members must
// also accept.
type quarantine struct {
	PeerTransport
	claims *claims
	// clearedRefusals is the value of the refusal counter at the end of the last quarantine.
	clearedRefusals atomic.Uint64
}

func (m *quarantine) refusals() uint64 {
	return m.TimesRefused(transport.RefusedIncarnation) + m.TimesRefused(transport.RefusedDisk) + m.claims.count.Load()
}

// reason returns the reason for the quarantine and advice for the operator. entries is the number of entries that this
// node stores, which the advice may quote.
func (m *quarantine) reason(entries raft.Index) (transport.Refusal, string) {
	for _, refusal := range []transport.Refusal{transport.RefusedIncarnation, transport.RefusedDisk} {
		if m.TimesRefused(refusal) > 0 {
			return refusal, refusal.Advice()
		}
	}
	return transport.RefusedCluster, m.claims.describe(entries)
}

func (m *quarantine) silent() bool { return m.refusals() > m.clearedRefusals.Load() }

// Start implements replica.Transport.
func (m *quarantine) Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error {
	return m.PeerTransport.Start(func(message raft.Message) {
		if !m.silent() {
			deliver(message)
		}
	}, peer)
}

// Send implements replica.Transport.
func (m *quarantine) Send(message raft.Message) bool {
	return !m.silent() && m.PeerTransport.Send(message)
}

// watchRefusals starts and ends quarantines until the replica stops.
func (n *Node) watchRefusals() {
	look := time.NewTicker(n.config.Heartbeat)
	defer look.Stop()

	for {
		select {
		case <-n.replica.Done():
			return
		case <-look.C:
		case <-n.claims.arrived:
		}

		refusals := n.quarantine.refusals() // must be read before RejectingPeers
		if refusals == n.quarantine.clearedRefusals.Load() {
			continue
		}

		if !n.quarantined.Load() {
			n.enterQuarantine()
		} else if n.cleared() {
			n.quarantine.clearedRefusals.Store(refusals)
			n.quarantined.Store(false)
			_ = n.replica.Abstain(false) // fails only if the replica has stopped
			n.config.Logger.Info("quarantine ended: node takes part again, because all peers accept it",
				"node", uint64(n.config.Node))
		}
	}
}

// cleared reports whether the quarantine can end. It is false on a joining node, which does not know its peers yet. The
// only member of a cluster has no peer that could accept it, so it resumes only if its data directory had a cluster ID
// before this start.
func (n *Node) cleared() bool {
	members := len(n.members.Load().configuration.Members)
	return (members > 1 || (members == 1 && n.cluster.ID != 0)) && len(n.transport.RejectingPeers()) == 0 &&
		!n.claims.recent()
}

// enterQuarantine makes the replica abstain, forces new handshakes with all peers, and logs the reason.
func (n *Node) enterQuarantine() {
	_ = n.replica.Abstain(true) // fails only if the replica has stopped
	reason, advice := n.quarantine.reason(n.restored.entries(n.replica.Status().LastIndex))
	n.transport.Reconnect()
	n.quarantined.Store(true)
	err := transport.Refused(reason, "%s", advice)
	n.config.Logger.Error("node quarantined: it takes part no more until all peers accept it",
		"node", uint64(n.config.Node), "err", err)
	n.recorder.record(EventRecord{Kind: EventSilenced, Err: err.Error()})
}

// awaited describes the peers that have not yet accepted this quarantined node.
func (n *Node) awaited() string {
	rejecting := slices.DeleteFunc(n.transport.RejectingPeers(), func(id raft.NodeID) bool { return id == raft.None })
	if len(rejecting) == 0 {
		return ""
	}
	return fmt.Sprintf("; the quarantine ends when all peers accept it; waiting for %v", rejecting)
}

// claimHold is how long a handshake from another cluster (see claims) keeps the node quarantined. A running peer
// repeats its handshake at least once per second.
const claimHold = 5 * time.Second

// claims counts claims. A claim is a handshake in which another cluster addresses this node as a member, although this
// node bootstrapped a single-node cluster and is still its only member. This happens if the first node of a cluster
// that has since grown loses its data directory and is restarted with its original flags. A claim quarantines the node,
// as a refusal of its disk ID does. Peers cannot send that refusal after the node has generated a new cluster ID,
// because the handshake checks the cluster ID first.
//
// Claims also occur if an operator tries to grow a single-node cluster by listing its node in the peers of new nodes,
// which then bootstrap an empty cluster. The node cannot distinguish the two cases. In both, two clusters would accept
// writes.
type claims struct {
	alone   atomic.Bool // this node bootstrapped a single-node cluster and is still its only member
	count   atomic.Uint64
	last    atomic.Pointer[claim]
	arrived chan struct{} // capacity 1
}

type claim struct {
	at      time.Time
	by      raft.NodeID
	cluster ClusterID
}

func newClaims() *claims { return &claims{arrived: make(chan struct{}, 1)} }

// check counts a handshake if it is a claim. own is this node's cluster ID, or 0.
func (c *claims) check(by transport.Handshake, own uint64) {
	if !c.alone.Load() || !by.Proposed || by.ClusterID == 0 || by.ClusterID == own {
		return
	}
	c.last.Store(&claim{at: time.Now(), by: by.Node, cluster: ClusterID(by.ClusterID)})
	c.count.Add(1)
	select {
	case c.arrived <- struct{}{}:
	default:
	}
}

func (c *claims) recent() bool {
	last := c.last.Load()
	return last != nil && time.Since(last.at) < claimHold
}

// describe names the latest claim and its two possible causes. The advice is safe for both.
func (c *claims) describe(entries raft.Index) string {
	last := c.last.Load()
	if last == nil {
		return ""
	}
	return fmt.Sprintf("node %d of cluster %v dials this single-node cluster as a member. "+
		"Keep this node's data directory: its %d entries may be the only copy. "+
		"If you edited --peer to grow this cluster, stop the other nodes, start them with --join and new data "+
		"directories, and run raftmark ctl members add for each. "+
		"If this node lost its data and belonged to that cluster, run raftmark ctl members replace there",
		last.by, last.cluster, entries)
}
