package transportkind

import (
	"slices"
	"strings"
)

// Kind describes one transport.
type Kind struct {
	Name        string // in flags, scenarios and results: lower-case letters and digits
	Label       string // replaces each occurrence of Name as a word in the text of reports
	Description string // for raftmark list transports
	Remark      string // optional; follows the name, in parentheses, in the help of --transport

	// Network is empty if the transport works only within one process.
	Network Network
	// Encrypted is set if the transport authenticates peers and encrypts with transport.Options.Identity. Its nodes then
	// need certificates, and may use addresses other than loopback without --insecure.
	Encrypted bool
}

// Network is the protocol of a transport's sockets, as package net names it.
type Network string

const (
	// OverTCP transports accept transport.Options.Listener, and apply link faults to connections. Outside the network
	// lab, their packet loss is modeled as a stall.
	OverTCP Network = "tcp"
	// OverUDP transports apply link faults to datagrams, so their packet loss is real.
	OverUDP Network = "udp"
)

// Named returns the transport with the given name, or the zero Kind.
func Named(name string) Kind {
	if i := slices.IndexFunc(kinds, func(k Kind) bool { return k.Name == name }); i >= 0 {
		return kinds[i]
	}
	return Kind{}
}

// Networked reports whether the transport can connect separate processes.
func (k Kind) Networked() bool { return k.Network != "" }

// Plaintext reports whether the transport sends unencrypted data over a network.
func (k Kind) Plaintext() bool { return k.Networked() && !k.Encrypted }

// Names lists transports, in the order of the table.
type Names []string

// All returns all transports.
func All() Names { return namesWhere(func(Kind) bool { return true }) }

// Networked returns the transports that can connect separate processes.
func Networked() Names { return namesWhere(Kind.Networked) }

// Transports returns the transports that use the network.
func (n Network) Transports() Names { return namesWhere(func(k Kind) bool { return k.Network == n }) }

func namesWhere(matches func(Kind) bool) (names Names) {
	for _, k := range kinds {
		if matches(k) {
			names = append(names, k.Name)
		}
	}
	return names
}

// Or formats the names as "tcp, tls or quic".
func (n Names) Or() string { return n.join(" or ") }

// And formats the names as "tcp, tls and quic".
func (n Names) And() string { return n.join(" and ") }

func (n Names) join(conjunction string) string {
	last := len(n) - 1
	if last < 1 {
		return strings.Join(n, "")
	}
	return strings.Join(n[:last], ", ") + conjunction + n[last]
}
