package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// A member has a peer, a client and an admin address. Each is taken from the first of these sources that provides it:
//
//  1. Config.Peers of this node, which may route a connection through a proxy;
//  2. the addresses that the member announced in its latest handshake, from its own Config.Peers;
//  3. the replicated configuration in the log (the "logged" addresses).
//
// The leader writes announced addresses to the log, so a node that joins later finds every member without any setting.
// Announcements apply directly while there is no leader, and while a new node replays old configurations.
//
// A member behind NAT announces addresses that no peer can use. An announcement therefore applies only if its peer
// address is already in use, or if the address in use has stopped working (see watchLinks).
//
// An operator may add a member with the client or admin address of a proxy. An announcement therefore replaces a logged
// client or admin address only if that address was the member's own (see replaces).

// announcement holds the addresses that a node sent in its handshake.
type announcement struct {
	Peer
	preferred bool   // apply it even if its peer address differs from the one in use
	former    []Peer // the node's earlier announcements, at most formerMax
}

const formerMax = 4

// replaces reports whether the announcement overrides the logged client or admin address, as selected by get. It does
// so if the member announced that address earlier. It also does so if all of the following hold: the member has moved,
// it never announced its logged peer address, and the selected address is on the same host as that peer address.
func (a announcement) replaces(logged Peer, get func(Peer) string) bool {
	address := get(logged)
	alias := false
	for _, p := range a.former {
		if get(p) == address {
			return true
		}
		alias = alias || p.Peer == logged.Peer
	}
	host, _, _ := net.SplitHostPort(address)
	peerHost, _, _ := net.SplitHostPort(logged.Peer)
	return address == "" || (!alias && a.Peer.Peer != logged.Peer && host == peerHost)
}

// announcements holds the announcements of this node and its peers.
type announcements map[raft.NodeID]announcement

// resolve returns the addresses that a member announced, if they override those in the replicated configuration. The
// last argument is the member's entry in this node's settings.
func (a announcements) resolve(id raft.NodeID, logged, given Peer) Peer {
	announced := a[id]
	p := announced.Peer
	if !announced.preferred && p.Peer != cmp.Or(given.Peer, logged.Peer) {
		return Peer{}
	}
	if p.Client != given.Client && !announced.replaces(logged, func(p Peer) string { return p.Client }) {
		p.Client = ""
	}
	if p.Admin != given.Admin && !announced.replaces(logged, func(p Peer) string { return p.Admin }) {
		p.Admin = ""
	}
	return p
}

// or returns p with its empty addresses filled in from fallback.
func (p Peer) or(fallback Peer) Peer {
	p.Peer, p.Client = cmp.Or(p.Peer, fallback.Peer), cmp.Or(p.Client, fallback.Client)
	p.Admin = cmp.Or(p.Admin, fallback.Admin)
	return p
}

// dialable returns those of p's addresses that another node could connect to.
func (p Peer) dialable() Peer {
	for _, a := range p.addresses() {
		if checkAddress(*a.address) != nil || transport.CheckReachable(*a.address) != nil {
			*a.address = ""
		}
	}
	return p
}

// ownAddresses returns the addresses that this node sends in its handshakes.
func (c Config) ownAddresses() string {
	if text := c.Peers[c.Node].dialable().Encode(); len(text) <= transport.AddressesBytesMax {
		return text
	}
	return ""
}

// peersOf returns the addresses of the members of a configuration.
func (c *Config) peersOf(configuration raft.Configuration, announced announcements) map[raft.NodeID]Peer {
	peers := make(map[raft.NodeID]Peer, len(configuration.Members))
	for i := range configuration.Members {
		m := &configuration.Members[i]
		logged, err := DecodePeer(m.Address)
		given := c.settingFor(m.ID, announced)
		p := given.or(announced.resolve(m.ID, logged, given)).or(logged).or(c.Peers[m.ID])
		if err != nil && p.Peer == "" {
			c.Logger.Warn("decoding the addresses of a member failed", "peer", uint64(m.ID), "err", err)
		}
		p.Priority = m.Priority
		peers[m.ID] = p
	}
	return peers
}

func (n *Node) peersOf(configuration raft.Configuration) map[raft.NodeID]Peer {
	return n.config.peersOf(configuration, n.settingsCheck.announced())
}

// toDial returns the peer addresses for the transport. It leaves out those that the transport would refuse: one bad
// address, which may belong to a member that was removed long ago, must not keep this node from reaching the others.
func (c *Config) toDial(peers map[raft.NodeID]Peer) map[raft.NodeID]string {
	addresses := make(map[raft.NodeID]string, len(peers))
	for id, p := range peers {
		if _, _, err := net.SplitHostPort(p.Peer); id == c.Node || (err != nil && c.Transport != TransportMem) {
			continue
		}
		if err := c.checkPlaintext(p.Peer); err != nil {
			c.Logger.Warn("cannot dial a member: its address is not allowed",
				"node", uint64(c.Node), "peer", uint64(id), "err", err)
			continue
		}
		addresses[id] = p.Peer
	}
	return addresses
}

// settingFor returns a member's addresses from this node's settings. If this node joined a running cluster, its entry
// for itself is ignored in favor of the addresses that the operator specified when adding the node.
func (c *Config) settingFor(id raft.NodeID, announced announcements) Peer {
	if own, known := announced[id]; id == c.Node && known && !own.preferred {
		return Peer{}
	}
	return c.Peers[id]
}

// addressChanges returns the changes that bring the addresses in a configuration up to date.
func (c *Config) addressChanges(configuration raft.Configuration, announced announcements) []raft.Change {
	var changes []raft.Change
	for i := range configuration.Members {
		m := &configuration.Members[i]
		logged, _ := DecodePeer(m.Address) // an address that cannot be decoded is replaced
		now := announced.resolve(m.ID, logged, c.settingFor(m.ID, announced)).or(logged).Encode()
		if now != logged.Encode() && len(now) <= raft.AddressBytesMax {
			changes = append(changes, raft.Change{Kind: raft.Readdress, ID: m.ID, Address: now})
		}
	}
	return changes
}

// setAddresses returns the change that sets a member's client and admin addresses. An address that is empty in c stays
// unchanged.
func (n *Node) setAddresses(c MemberChange) (raft.Change, error) {
	m, _ := n.replica.Status().Configuration.Member(c.ID) // the replica refuses a change for an unknown node
	logged, _ := DecodePeer(m.Address)
	given := n.config.settingFor(c.ID, n.settingsCheck.announced())
	if c.Peer.Peer != "" || (c.Client == "" && c.Admin == "") {
		return raft.Change{}, fmt.Errorf("addresses: %.200q, want client, admin or both", c.Encode())
	}
	if given.or(c.Peer).Encode() != c.or(given).Encode() {
		return raft.Change{}, fmt.Errorf("id: %d, whose addresses are set by --peer on node %d: change them there",
			c.ID, n.config.Node)
	}
	return raft.Change{Kind: raft.Readdress, ID: c.ID, Address: c.or(logged).Encode()}, nil
}

// recordAddresses makes the leader write the addresses that members announce into the replicated configuration.
func (n *Node) recordAddresses() {
	if !n.isLeader() {
		return
	}

	changes := n.config.addressChanges(n.members.Load().configuration, n.settingsCheck.announced())
	if len(changes) == 0 {
		return
	}

	connected := n.connectedPeers() // a disconnected member may have moved again since its last handshake
	changes = slices.DeleteFunc(changes, func(c raft.Change) bool {
		return c.ID != n.config.Node && !slices.Contains(connected, c.ID)
	})
	if len(changes) == 0 {
		return
	}
	if err := n.changeInBackground(changes); err != nil {
		n.config.Logger.Debug("recording new addresses failed", "node", uint64(n.config.Node), "err", err)
		return
	}

	for _, c := range changes {
		n.config.Logger.Info("new addresses of a member recorded", "node", uint64(n.config.Node), "peer", uint64(c.ID),
			"addresses", c.Address)
	}
}

// changeInBackground makes a configuration change that the node itself initiates. It fails if an operator's change is
// in progress, and the caller retries later. An operator's change that arrives during the call waits instead of failing
// with raft.ErrChangePending.
func (n *Node) changeInBackground(changes []raft.Change) error {
	if !n.changing.TryLock() {
		return errors.New("a membership change is in progress")
	}
	defer n.changing.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), 2*n.config.ElectionMax)
	defer cancel()
	return n.replica.ChangeConfig(ctx, changes)
}
