package hosts

import (
	"fmt"
	"strings"
)

// Plaintext says which ports are unencrypted in at least one arm.
type Plaintext struct{ Peer, Client bool }

// Unprotected returns the risk of these ports on a public address. The admin port always listens on loopback.
func (p Plaintext) Unprotected() Unprotected {
	var risks, settings []string
	if p.Client {
		risks = append(risks, "the run's password would cross the Internet in plaintext")
		settings = append(settings, "-L client_tls=on")
	}
	if p.Peer {
		risks = append(risks, "any host could impersonate a node")
		settings = append(settings, "-L transport=tls (for the overview: tls,quic)") // one value leaves its tcp arms
	}
	return Unprotected{Risk: strings.Join(risks, ", and "), Settings: strings.Join(settings, " ")}
}

// ClientAddresses returns the preferred client address of each host's node.
func (h *Hosts) ClientAddresses() (addresses []string) {
	for _, c := range h.all() {
		addresses = append(addresses, at(c.IP().String(), clientPort))
	}
	return addresses
}

// Ports describes the ports that nodes will open, as [Hosts.Check] has found them. It returns one line per kind of
// port.
func (h *Hosts) Ports(plaintext Plaintext) []string {
	var peers, clients []string
	for _, e := range h.endpoints {
		peers = append(peers, e[peerPort])
		clients = append(clients, e[clientPort])
	}

	peerSecurity := "mTLS"
	if plaintext.Peer {
		peerSecurity = "plaintext, unauthenticated"
	}
	clientSecurity := "password, TLS"
	if plaintext.Client {
		clientSecurity = "password, plaintext"
	}

	return []string{
		fmt.Sprintf("peer ports (%s): %s", peerSecurity, strings.Join(peers, ", ")),
		fmt.Sprintf("client ports (%s): %s", clientSecurity, strings.Join(clients, ", ")),
		fmt.Sprintf("admin ports (token): the first free ones above %d, on each host's loopback interface", adminPort),
	}
}
