package server

import (
	"errors"
	"maps"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
)

// members is the configuration that counts in this node's log, and where its members can be reached. It is
// immutable.
type members struct {
	configuration raft.Configuration
	index         raft.Index
	peers         map[raft.NodeID]Peer
}

// setMembers replaces the configuration.
func (n *Node) setMembers(configuration raft.Configuration, index raft.Index) {
	n.membersMu.Lock()
	defer n.membersMu.Unlock()
	n.members.Store(&members{configuration: configuration, index: index, peers: n.peersOf(configuration)})
	n.claims.alone.Store(n.foundedAlone && len(configuration.Members) == 1 && configuration.LastID == n.config.Node)
}

// refreshAddresses applies the addresses that peers have announced.
func (n *Node) refreshAddresses() {
	n.membersMu.Lock()
	defer n.membersMu.Unlock()
	now := *n.members.Load()
	now.peers = n.peersOf(now.configuration)
	n.members.Store(&now)
}

// sayWhoDecides says so when the settings name other members than the data folder does: that counts. Nodes are often
// started for good with the members that the cluster began with; that is no difference.
func (n *Node) warnIfMembersDiffer() {
	if n.known == nil {
		return
	}
	settings, now := n.config.founders(), n.replica.Status().Configuration
	said, joins := settings.String(), n.folder != nil && n.folder.Cluster().Joined
	switch {
	case settings.IsZero() && (joins || now.IsZero()):
		return
	case settings.IsZero():
		said = "join"
	case now.IsZero():
		now = raft.Configuration{}
	case said == now.String() || said == n.known.String():
		return
	}
	remembered := now.String()
	if now.IsZero() {
		remembered = "waiting to be added"
	}
	n.config.Logger.Warn("configured membership ignored: it differs from the one in the data directory",
		"node", uint64(n.config.Node), "data", remembered, "settings", said)
}

// observe takes the replica's events, on its loop.
func (n *Node) observe(e replica.Event) {
	n.recorder.observe(e)
	n.leader.Store(uint64(e.Leader))
	n.connected.observe(e)
	if e.Kind == replica.EventTransfer {
		n.handedTo.Store(uint64(e.Peer))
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

// peerOf returns where a member can be reached, or the zero Peer.
func (n *Node) peerOf(id raft.NodeID) Peer { return n.members.Load().peers[id] }

// insteadOf returns where clients should turn when this node was removed, so that those that know nobody else
// find the cluster: whom it handed leadership to, the first time, and then the voters by turns. It is
// raft.None when this node was not removed, as far as it knows.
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
		if n.handedTo.CompareAndSwap(uint64(m.ID), uint64(raft.None)) { // it may be gone by the next time
			return m.ID
		}
		voters = append(voters, m.ID)
	}
	if len(voters) == 0 {
		return raft.None
	}
	return voters[turn%uint64(len(voters))]
}

// timesRefused returns how often peers refused this node for reason. It is asked at each heartbeat, and so not taken
// from the transport's metrics: to sum these up takes a system call for each connection.
func (n *Node) timesRefused(reason transport.Refusal) uint64 {
	t, ok := n.transport.(interface {
		TimesRefused(transport.Refusal) uint64
	})
	if !ok {
		return 0
	}
	return t.TimesRefused(reason)
}

// peerSetter is a transport whose peers can be changed.
type peerSetter interface {
	SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error
}

// followMembers tells the transport and the gate who the members are, beside the replica's loop, until the
// replica stops. What could not be told is told again.
func (n *Node) followMembers() {
	retry := time.NewTicker(n.config.Heartbeat)
	defer retry.Stop()
	var told map[raft.NodeID]string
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
			if hasLeader = n.trackLeaderLoss(hasLeader); !hasLeader {
				n.refusedAsRemoved.Store(n.timesRefused(transport.RefusedRemoved) > 0)
			}
			if settled {
				continue
			}
		}
		s := n.replica.Status()
		waits := !settled
		settled = s.ConfigurationIndex <= s.CommitIndex
		if s.Configuration.IsZero() {
			continue // it joins: what it was told to begin with is all it knows
		}
		n.settingsCheck.follow(s.Committed)
		if err := n.gate.follow(s.Configuration, s.Committed); err != nil {
			n.config.Logger.Error("recording the members' disk IDs failed", "node", uint64(n.config.Node), "err", err)
			settled = false
		}
		setter, ok := n.transport.(peerSetter)
		peers, removedUpTo := n.transportPeers(&s)
		if !ok || waits && !settled && maps.Equal(peers, told) {
			continue
		}
		if err := setter.SetPeers(peers, removedUpTo); errors.Is(err, raft.ErrClosed) {
			return // the replica has stopped, or the node is silenced
		} else if err != nil {
			n.config.Logger.Error("updating the transport's peers failed", "node", uint64(n.config.Node), "err", err)
			settled, told = false, nil
			continue
		}
		told = peers
	}
}

// transportPeers returns what the transport is told. A configuration that is not committed yet may be rolled
// back: until then the members of the committed one are peers, too, and nobody counts as removed because of
// it.
func (n *Node) transportPeers(s *raft.Status) (peers map[raft.NodeID]string, removedUpTo raft.NodeID) {
	all := n.peersOf(s.Committed)
	maps.Copy(all, n.peersOf(s.Configuration))
	return n.config.toDial(all), s.Committed.LastID
}
