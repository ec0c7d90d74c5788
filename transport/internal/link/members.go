package link

import (
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// members holds a node's peers, which may change at run time. A configured peer was passed to SetPeers. A learned peer
// is an unconfigured node that was added when it connected.
//
// Invariant: a peer is added to the table before its senders start, and stays there until it is stopped.
type members struct {
	// table is copy-on-write, so that Send can read it without a lock.
	table atomic.Pointer[map[raft.NodeID]*Peer]

	mu sync.Mutex // acquired before any Peer.mu
	// addresses and removedUpTo are the arguments of the latest SetPeers.
	addresses   map[raft.NodeID]string
	removedUpTo raft.NodeID
}

func (m *members) load() map[raft.NodeID]*Peer {
	if table := m.table.Load(); table != nil {
		return *table
	}
	return nil
}

// Peer returns the configured or learned peer with the given ID, or nil.
func (n *Node) Peer(id raft.NodeID) *Peer { return n.members.load()[id] }

// SetPeers replaces the configured peers, and may be called at any time. New peers are dialed, and peers with a new
// address are redialed. Peers that are not in addresses are disconnected, except learned peers with an ID above
// removedUpTo. IDs up to removedUpTo that are not in addresses count as removed, and are refused.
func (n *Node) SetPeers(addresses map[raft.NodeID]string, removedUpTo raft.NodeID) error {
	options := n.options
	options.Peers = addresses
	if err := options.Validate(); err != nil {
		return fmt.Errorf("set peers: %w", err)
	}

	n.members.mu.Lock()
	defer n.members.mu.Unlock()

	if n.ctx.Err() != nil {
		return fmt.Errorf("set peers: %w", raft.ErrClosed)
	}

	n.members.addresses = maps.Clone(addresses)
	n.members.removedUpTo = removedUpTo
	n.limiter.expect(addresses)
	if n.started.Load() {
		n.updatePeerTable()
	}
	return nil
}

// updatePeerTable updates the peer table to match the latest SetPeers call. members.mu must be held.
func (n *Node) updatePeerTable() {
	m := &n.members
	table := make(map[raft.NodeID]*Peer, len(m.addresses))
	var added, gone []*Peer
	for id, p := range m.load() {
		address, ok := m.addresses[id]
		switch {
		case ok:
			p.configure(address)
			table[id] = p
		case p.learned.Load() && id > m.removedUpTo:
			table[id] = p
		default:
			gone = append(gone, p)
		}
	}

	for id, address := range m.addresses {
		if id != n.options.Self && table[id] == nil {
			table[id] = newPeer(n, id, address)
			added = append(added, table[id])
		}
	}

	m.table.Store(&table)
	for _, p := range gone {
		p.stop()
	}

	for _, p := range added {
		p.run()
	}
}

// checkMember returns an error if the sender of h is not a peer and cannot be added as a learned peer.
func (n *Node) checkMember(h wire.Hello) error {
	n.members.mu.Lock()
	defer n.members.mu.Unlock()
	_, _, err := n.peerOf(h)
	return err
}

// CheckStale returns an error if a newer incarnation (a later start) of the sender of h is connected.
func (n *Node) CheckStale(h wire.Hello) error {
	p := n.Peer(h.From)
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.checkStale(h.Incarnation)
}

// peerOf returns the peer that sent h. If the sender is unknown but may be added as a learned peer, p is nil. The
// second result is then the idle learned peer that must be evicted to make room, if any. members.mu must be held.
func (n *Node) peerOf(h wire.Hello) (p, instead *Peer, err error) {
	if p := n.Peer(h.From); p != nil {
		return p, nil, nil
	}

	switch {
	case n.ctx.Err() != nil:
		return nil, nil, raft.ErrClosed
	case h.From != raft.None && h.From <= n.members.removedUpTo:
		return nil, nil, transport.Refused(transport.RefusedRemoved, "node %d", h.From)
	case h.From == raft.None || n.options.PeersOnly:
		return nil, nil, transport.Refused(transport.RefusedUnknownPeer, "node %d", h.From)
	}

	if err := n.reach(h.Address); err != nil {
		return nil, nil, transport.Refused(transport.RefusedAddress, "node %d: %v", h.From, err)
	}

	learned := 0
	var since time.Time
	for _, p := range n.members.load() {
		if !p.learned.Load() {
			continue
		}
		learned++
		if idle, ok := p.idle(); ok && (instead == nil || idle.Before(since)) {
			instead = p
			since = idle
		}
	}

	switch {
	case learned < n.options.LearnedPeersMax:
		return nil, nil, nil
	case instead == nil:
		return nil, nil, transport.Refused(transport.RefusedConnLimit,
			"%d nodes that are not configured as peers are already "+
				"connected", learned)
	default:
		return nil, instead, nil
	}
}

// Admit registers an inbound connection from the sender of h, which becomes a learned peer if it is unknown. The close
// callback must close the connection. The caller must have checked h, and must call the returned leave function once
// when the connection closes.
func (n *Node) Admit(h wire.Hello, close func()) (p *Peer, leave func(), err error) {
	n.members.mu.Lock()
	defer n.members.mu.Unlock()
	p, instead, err := n.peerOf(h)
	if err != nil {
		return nil, nil, err
	}
	if instead != nil {
		n.drop(instead)
	}
	if p == nil {
		p = n.learn(h)
	}
	leave, err = p.admit(h, close)
	return p, leave, err
}

// learn adds the sender of h as a learned peer. members.mu must be held.
func (n *Node) learn(h wire.Hello) *Peer {
	p := newPeer(n, h.From, h.Address)
	p.learned.Store(true)
	table := maps.Clone(n.members.load())
	table[h.From] = p
	n.members.table.Store(&table)
	p.run()
	n.options.Logger.Info("peer learned", "node", n.options.Self, "peer", h.From, "address", h.Address)
	return p
}

// drop removes a learned peer from the table and stops it. members.mu must be held.
func (n *Node) drop(p *Peer) {
	table := maps.Clone(n.members.load())
	delete(table, p.id)
	n.members.table.Store(&table)
	p.stop()
	n.options.Logger.Info("peer forgotten", "node", n.options.Self, "peer", p.id)
}

// forget drops a learned peer that has had no connection for LearnedIdleTimeout.
func (n *Node) forget(p *Peer) {
	n.members.mu.Lock()
	defer n.members.mu.Unlock()
	if n.Peer(p.id) != p || !p.learned.Load() {
		return
	}
	if since, ok := p.idle(); ok && time.Since(since) >= n.options.LearnedIdleTimeout {
		n.drop(p)
	}
}

// Connections returns the peers with an inbound control lane connection, and those with an outbound one. Both lists are
// unsorted.
func (n *Node) Connections() (from, to []raft.NodeID) {
	for id, p := range n.members.load() {
		p.mu.Lock()
		if p.incoming[transport.LaneControl] != nil {
			from = append(from, id)
		}
		if p.senders[transport.LaneControl].out != nil {
			to = append(to, id)
		}
		p.mu.Unlock()
	}
	return from, to
}
