package link

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// doubted notes that a peer refused this node.
func (n *Node) doubted(by raft.NodeID, reason transport.Refusal) {
	if reason != transport.RefusedDisk && reason != transport.RefusedLife {
		return
	}
	now := time.Now()
	n.doubt.Store(&now)
	if p := n.Peer(by); p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.doubted, p.trusts = now, false
	}
}

// trust notes that the peer has accepted this node, on a connection whose greeting began at that time. p.mu is held.
func (p *Peer) trust(greeted time.Time) {
	p.trusts = p.trusts || greeted.After(p.doubted)
}

// Doubters returns the peers of SetPeers that have not accepted this node since they last refused it for its disk, or
// the state of that, and since Reconnect; and raft.None when anybody has refused it so within some seconds.
func (n *Node) Doubters() []raft.NodeID {
	var doubters []raft.NodeID
	if last := n.doubt.Load(); last != nil && time.Since(*last) < n.refusalHold() {
		doubters = append(doubters, raft.None)
	}
	for id, p := range n.members.load() {
		p.mu.Lock()
		if !p.trusts && !p.learned.Load() {
			doubters = append(doubters, id)
		}
		p.mu.Unlock()
	}
	slices.Sort(doubters)
	return doubters
}
