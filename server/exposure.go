package server

import (
	"fmt"

	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// exposures describes the plaintext or unauthenticated ports and connections on non-loopback addresses. There are none
// unless Config.Insecure is set.
func (c Config) exposures() []string {
	var all []string
	outside := func(address string) bool { return address != "" && transport.CheckLoopback(address) != nil }
	if transportkind.Named(c.Transport).Plaintext() {
		if outside(c.PeerListen) {
			all = append(all, fmt.Sprintf("peer port %s: plaintext, any process can impersonate a node", c.PeerListen))
		}
		for _, id := range sortedIDs(c.Peers) {
			if address := c.Peers[id].Peer; id != c.Node && outside(address) {
				all = append(all, fmt.Sprintf("connections to node %d at %s: plaintext", id, address))
			}
		}
	}

	if p := c.clientSecurity(); outside(p.listen) && !p.protected() {
		all = append(all, fmt.Sprintf("client port %s: %s", p.listen, p.weakness()))
	}
	if p := c.adminSecurity(); outside(p.listen) && !p.protected() {
		all = append(all, fmt.Sprintf("admin port %s: %s, can change the membership", p.listen, p.weakness()))
	}
	return all
}

// warnOfExposures logs a warning for each exposure at startup.
func (n *Node) warnOfExposures() {
	for _, exposure := range n.config.exposures() {
		n.config.Logger.Warn("insecure port exposed to the network", "node", uint64(n.config.Node), "exposed", exposure)
	}
}

// checkPlaintext returns an error if this configuration forbids a plaintext connection to address.
func (c Config) checkPlaintext(address string) error {
	if !transportkind.Named(c.Transport).Plaintext() || c.Insecure {
		return nil
	}
	return transport.CheckLoopback(address)
}
