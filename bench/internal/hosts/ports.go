package hosts

import (
	"fmt"
	"net/netip"
	"strings"
)

// Plaintext says which ports are unencrypted in at least one arm.
type Plaintext struct{ Peer, Client bool }

// Ports describes the ports that nodes will open, as [Hosts.Check] has found them. It returns one line per kind of
// port, and a warning if a plaintext peer port is on a public address.
func (h *Hosts) Ports(plaintext Plaintext) (lines, warnings []string) {
	var peers, clients, public []string
	for _, e := range h.endpoints {
		peers = append(peers, e[peerPort])
		clients = append(clients, e[clientPort])
		if isPublic(e[peerPort]) {
			public = append(public, e[peerPort])
		}
	}

	peerSecurity := "mTLS"
	if plaintext.Peer {
		peerSecurity = "plaintext, unauthenticated"
	}
	clientSecurity := "password, TLS"
	if plaintext.Client {
		clientSecurity = "password, plaintext"
	}

	lines = []string{
		fmt.Sprintf("peer ports (%s): %s", peerSecurity, strings.Join(peers, ", ")),
		fmt.Sprintf("client ports (%s): %s", clientSecurity, strings.Join(clients, ", ")),
		fmt.Sprintf("admin ports (token): the first free ones above %d, on each host's loopback interface", adminPort),
	}
	if plaintext.Peer && len(public) > 0 {
		warnings = append(warnings, fmt.Sprintf("plaintext peer port on a public address (%s): anyone who reaches it can "+
			"impersonate a node; use -L transport=tls, or private addresses as in vm1=10.0.0.5", strings.Join(public, ", ")))
	}
	return lines, warnings
}

// isPublic reports whether host:port has an IP address outside the private ranges. A pod's DNS name is not public.
func isPublic(address string) bool {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return false
	}

	ip := at.Addr().Unmap()
	shared := netip.MustParsePrefix("100.64.0.0/10") // RFC 6598, used by VPNs and pod networks
	return ip.IsGlobalUnicast() && !ip.IsPrivate() && !shared.Contains(ip)
}
