package server

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// connections returns the peers that have dialed this node and those that it has dialed. known is false if the
// transport does not report them.
func (n *Node) connections() (from, to []raft.NodeID, known bool) {
	t, known := n.transport.(interface {
		Connections() (from, to []raft.NodeID)
	})
	if known {
		from, to = t.Connections()
	}
	return from, to, known
}

// connectedPeers returns the peers that this node is connected to in both directions.
func (n *Node) connectedPeers() (both []raft.NodeID, known bool) {
	from, to, known := n.connections()
	return slices.DeleteFunc(from, func(id raft.NodeID) bool { return !slices.Contains(to, id) }), known
}

// oneWayLinks tracks the members that are connected in one direction only. Such a member is running, so if that lasts,
// one of the two nodes has a wrong address of the other, or a firewall is in the way. One goroutine uses it.
type oneWayLinks map[raft.NodeID]oneWayLink

type oneWayLink struct {
	since, switched time.Time // switched is when this node last tried another address of the member
}

// watchLinks updates the links, and tries the other address of each member that dials this node but cannot be dialed.
func (n *Node) watchLinks(links oneWayLinks, now time.Time) {
	from, to, _ := n.connections()
	patience := max(time.Second, 2*n.config.ElectionMax) // several round trips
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
