package link

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// doubted notes that a peer refused this node.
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

// trust notes that the peer has accepted this node, on a connection whose greeting began at that time. p.mu is held.
func (p *Peer) noteAccepted(greeted time.Time) {
	p.acceptsUs = p.acceptsUs || greeted.After(p.rejected)
}

// Doubters returns the peers of SetPeers that have not accepted this node since they last refused it for its disk, or
// the state of that, and since Reconnect; and raft.None when anybody has refused it so within some seconds.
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
