package link

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// rejected records a peer's refusal of this node, if the reason is its disk ID or incarnation.
func (n *Node) rejected(by raft.NodeID, reason transport.Refusal) {
	if reason != transport.RefusedDisk && reason != transport.RefusedLife {
		return
	}
	now := time.Now()
	n.lastRejected.Store(&now)
	if p := n.Peer(by); p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.rejected, p.acceptsUs = now, false
	}
}

// noteAccepted records that the peer accepted this node in a handshake that started at greeted. p.mu must be held.
func (p *Peer) noteAccepted(greeted time.Time) {
	p.acceptsUs = p.acceptsUs || greeted.After(p.rejected)
}

// Doubters returns the configured peers that have not accepted this node since Reconnect, or since they last refused
// its disk ID or incarnation. It includes raft.None if there was such a refusal in the last few seconds.
func (n *Node) Doubters() []raft.NodeID {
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
