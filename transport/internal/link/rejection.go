package link

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// rejected records that a peer refused this node because its disk ID or incarnation suggests a wiped, copied or
// rolled-back data directory. It ignores other reasons.
func (n *Node) rejected(by raft.NodeID, reason transport.Refusal) {
	if reason != transport.RefusedDisk && reason != transport.RefusedIncarnation {
		return
	}
	now := time.Now()
	n.lastRejected.Store(&now)
	if p := n.Peer(by); p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.rejected = now
		p.acceptsUs = false
	}
}

// noteAccepted records that the peer accepted this node in a handshake that began at the given time. p.mu must be held.
func (p *Peer) noteAccepted(handshakeDone time.Time) {
	p.acceptsUs = p.acceptsUs || handshakeDone.After(p.rejected)
}

// RejectingPeers returns the configured peers that have not accepted this node since the last Reconnect, or since they
// last refused it because of its disk ID or incarnation. The result includes raft.None if any peer refused this node
// for one of these reasons in the last few seconds.
func (n *Node) RejectingPeers() []raft.NodeID {
	var rejecting []raft.NodeID
	if last := n.lastRejected.Load(); last != nil && time.Since(*last) < n.refusalHold() {
		rejecting = append(rejecting, raft.None)
	}
	for id, p := range n.members.load() {
		p.mu.Lock()
		if !p.acceptsUs && !p.learned.Load() {
			rejecting = append(rejecting, id)
		}
		p.mu.Unlock()
	}
	slices.Sort(rejecting)
	return rejecting
}
