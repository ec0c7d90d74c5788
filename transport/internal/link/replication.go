package link

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// ReplicationState reports whether the append lane of a peer is connected in both directions, and how many outgoing
// connections of the append and snapshot lanes have broken so far. A transport closes a connection that delivers no
// bytes, so a lane that stays connected makes progress, however slowly.
func (n *Node) ReplicationState(id raft.NodeID) (connected bool, breaks uint64) {
	p := n.members.load()[id]
	if p == nil {
		return false, 0
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	appends := p.senders[transport.LaneAppend]
	connected = appends.out != nil && p.incoming[transport.LaneAppend] != nil
	return connected, appends.breaks + p.senders[transport.LaneSnapshot].breaks
}
