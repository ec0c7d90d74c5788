package server

import (
	"errors"
	"maps"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
)

// members is the latest configuration in this node's log, with the members' addresses. It is immutable.
type members struct {
	configuration raft.Configuration
	index         raft.Index
	peers         map[raft.NodeID]Peer
}

func (n *Node) setMembers(configuration raft.Configuration, index raft.Index) {
	n.membersMu.Lock()
	defer n.membersMu.Unlock()
	n.members.Store(&members{configuration: configuration, index: index, peers: n.peersOf(configuration)})
	n.claims.alone.Store(n.bootstrappedAlone && len(configuration.Members) == 1 && configuration.LastID == n.config.Node)
}

// refreshAddresses applies the addresses that peers have announced.
func (n *Node) refreshAddresses() {
	n.membersMu.Lock()
	defer n.membersMu.Unlock()
	now := *n.members.Load()
	now.peers = n.peersOf(now.configuration)
	n.members.Store(&now)
}

// warnIfMembersDiffer logs a warning if the members in the settings differ from those in the data directory, which take
// precedence. It does not warn if the settings list the cluster's initial members, because nodes are often restarted
// with their original settings.
func (n *Node) warnIfMembersDiffer() {
	if n.known == nil {
		return
	}

	settings := n.config.initialConfiguration()
	now := n.replica.Status().Configuration
	configured := settings.String()
	joins := n.dirLock != nil && n.dirLock.Cluster().Joined
	switch {
	case settings.IsZero() && (joins || now.IsZero()):
		return
	case settings.IsZero():
		configured = "join"
	case now.IsZero():
		now = raft.Configuration{}
	case configured == now.String() || configured == n.known.String():
		return
	}

	remembered := now.String()
	if now.IsZero() {
		remembered = "waiting to be added"
	}

	n.config.Logger.Warn("configured membership ignored: it differs from the one in the data directory",
		"node", uint64(n.config.Node), "data", remembered, "settings", configured)
}

// observe handles the replica's events. It runs on the replica's loop.
func (n *Node) observe(e replica.Event) {
	n.recorder.observe(e)
	n.leader.Store(uint64(e.Leader))
	n.connected.observe(e)
	if e.Kind == replica.EventTransfer {
		n.transferTarget.Store(uint64(e.Peer))
	}
	if e.Kind != replica.EventConfig {
		return
	}
	n.setMembers(e.Configuration, e.ConfigurationIndex)
	select {
	case n.membersChanged <- struct{}{}:
	default:
	}
}

// peerOf returns the addresses of a member, or the zero Peer.
func (n *Node) peerOf(id raft.NodeID) Peer { return n.members.Load().peers[id] }

// redirectTarget returns the member to which a removed node redirects clients, so that clients that know only this node
// can find the cluster. The first call returns the target of this node's last leadership transfer. Later calls return
// the voters round-robin. The result is raft.None unless this node knows that it was removed.
func (n *Node) redirectTarget(turn uint64) raft.NodeID {
	now := n.members.Load()
	c := &now.configuration
	if _, member := c.Member(n.config.Node); (member || n.config.Node > c.LastID) && !n.refusedAsRemoved.Load() {
		return raft.None
	}

	var voters []raft.NodeID
	for i := range c.Members {
		m := &c.Members[i]
		if !m.Voter || m.ID == n.config.Node || now.peers[m.ID].Client == "" {
			continue
		}
		if n.transferTarget.CompareAndSwap(uint64(m.ID), uint64(raft.None)) { // only once: the target may fail later
			return m.ID
		}
		voters = append(voters, m.ID)
	}

	if len(voters) == 0 {
		return raft.None
	}
	return voters[turn%uint64(len(voters))]
}

// followMembers passes membership changes to the transport and the peer identity check (see gate) until the replica
// stops. It runs outside the replica's loop, and retries failed updates.
func (n *Node) followMembers() {
	retry := time.NewTicker(n.config.Heartbeat)
	defer retry.Stop()

	var told map[raft.NodeID]string
	var warned []string
	links := oneWayLinks{}
	for settled, hasLeader := false, false; ; {
		select {
		case <-n.replica.Done():
			return
		case <-n.membersChanged:
		case <-n.settingsCheck.moved:
			n.refreshAddresses()
		case now := <-retry.C:
			n.watchLinks(links, now)
			n.updateReach()
			hasLeader = n.trackLeaderLoss(hasLeader)
			if !hasLeader {
				n.refusedAsRemoved.Store(n.transport.TimesRefused(transport.RefusedRemoved) > 0)
			}
			if settled {
				continue
			}
		}

		s := n.replica.Status()
		waits := !settled
		settled = s.ConfigurationIndex <= s.CommitIndex
		if s.Configuration.IsZero() {
			continue // a joining node knows only the peers in its settings
		}

		warned = n.warnIfPrioritiesDiffer(s.Configuration, warned)
		n.settingsCheck.follow(s.Committed)
		if settled {
			n.settingsCheck.forgetFormer(s.Committed)
		}
		if err := n.gate.follow(s.Configuration, s.Committed); err != nil {
			n.config.Logger.Error("recording the members' disk IDs failed", "node", uint64(n.config.Node), "err", err)
			settled = false
		}

		peers, removedUpTo := n.transportPeers(&s)
		if waits && !settled && maps.Equal(peers, told) {
			continue
		}

		if err := n.transport.SetPeers(peers, removedUpTo); errors.Is(err, raft.ErrClosed) {
			return // the replica has stopped, or the node is quarantined
		} else if err != nil {
			n.config.Logger.Error("updating the transport's peers failed", "node", uint64(n.config.Node), "err", err)
			settled = false
			told = nil
			continue
		}
		told = peers
	}
}

// transportPeers returns the arguments for SetPeers. An uncommitted configuration may be rolled back, so the members
// that it removes remain peers until it is committed.
func (n *Node) transportPeers(s *raft.Status) (peers map[raft.NodeID]string, removedUpTo raft.NodeID) {
	all := n.peersOf(s.Committed)
	maps.Copy(all, n.peersOf(s.Configuration))
	return n.config.toDial(all), s.Committed.LastID
}
