package server

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// connectedPeers returns the peers that this node is connected to in both directions.
func (n *Node) connectedPeers() []raft.NodeID {
	from, to := n.transport.Connections()
	return slices.DeleteFunc(from, func(id raft.NodeID) bool { return !slices.Contains(to, id) })
}

// oneWayLinks tracks the members that are connected in one direction only. Such a member is running, so a persistent
// one-way link indicates a wrong address or a firewall. It is not safe for concurrent use.
type oneWayLinks map[raft.NodeID]oneWayLink

type oneWayLink struct {
	since, switched time.Time // switched is when this node last switched to another address of the member
}

// watchLinks updates the set of one-way links. If a member can dial this node but cannot be dialed, watchLinks
// alternates between the member's address in the Raft log and the address that it announced in its handshake.
func (n *Node) watchLinks(links oneWayLinks, now time.Time) {
	from, to := n.transport.Connections()
	patience := max(time.Second, 2*n.config.ElectionMax) // allows for several round trips
	members := n.members.Load().configuration
	var lasting []raft.NodeID
	for i := range members.Members {
		id := members.Members[i].ID
		link, known := links[id]
		if slices.Contains(from, id) == slices.Contains(to, id) {
			delete(links, id)
			continue
		}
		if !known {
			link = oneWayLink{since: now, switched: now}
		}
		if now.Sub(link.since) > patience && members.IsVoter(id) {
			lasting = append(lasting, id)
		}
		if now.Sub(link.switched) > patience && slices.Contains(from, id) {
			link.switched = now
			n.settingsCheck.switchAddress(id)
		}

		links[id] = link
	}

	n.oneWayVoters.Store(&lasting)
}
