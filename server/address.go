package server

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

// Encode returns the addresses in the format of raft.Member.Address, which is stored in the log:
//
//	peer=127.0.0.1:7101,client=127.0.0.1:7001,admin=127.0.0.1:7201
//
// The order is fixed, and empty addresses are omitted. Priority is not included, because raft.Member has its own field.
func (p Peer) Encode() string {
	var parts []string
	for _, a := range p.addresses() {
		if *a.address != "" {
			parts = append(parts, a.kind+"="+*a.address)
		}
	}
	return strings.Join(parts, ",")
}

// DecodePeer is the inverse of [Peer.Encode]. An unknown or repeated key is an error.
func DecodePeer(text string) (Peer, error) {
	var p Peer
	if text == "" {
		return p, nil
	}

	known := p.addresses()
	for part := range strings.SplitSeq(text, ",") {
		kind, address, _ := strings.Cut(part, "=")
		found := false
		for _, a := range known {
			if a.kind == kind && *a.address == "" && address != "" {
				*a.address, found = address, true
			}
		}
		if !found {
			return Peer{}, fmt.Errorf("address %.200q: %.80q, want peer=, client= and admin=host:port, each once", text, part)
		}
	}

	return p, nil
}

// addressOf is one of the addresses of a Peer.
type addressOf struct {
	kind    string
	address *string
}

func (p *Peer) addresses() [3]addressOf {
	return [3]addressOf{{"peer", &p.Peer}, {"client", &p.Client}, {"admin", &p.Admin}}
}

// initialMembers returns the members that this node starts with: those stored in its data directory or, if there are
// none, those in the settings.
func (c Config) initialMembers() raft.Configuration {
	if c.known != nil {
		return *c.known
	}
	return c.initialConfiguration()
}

// initialConfiguration returns the initial configuration from the settings, in which all peers are voters. It is empty
// for a joining node.
func (c Config) initialConfiguration() raft.Configuration {
	var b raft.Configuration
	if c.Join {
		return b
	}
	for _, id := range sortedIDs(c.Peers) {
		p := c.Peers[id]
		b.Members = append(b.Members, raft.Member{ID: id, Voter: true, Priority: p.Priority, Address: p.Encode()})
		b.LastID = id
	}
	return b
}

// advertise returns the address that other nodes can dial, or "" to use the listen address.
func (c Config) advertise() string {
	address := c.Peers[c.Node].Peer
	if _, port, err := net.SplitHostPort(address); err != nil || port == "0" {
		return ""
	}
	return address
}

func checkAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" {
		return errors.New("want host:port")
	}
	if n, err := strconv.Atoi(port); err != nil || n < 0 || n > 65535 {
		return errors.New("want a port from 0 to 65535")
	}
	return nil
}

// checkLoopback rejects addresses that other hosts could reach. It guards the unauthenticated ports.
func checkLoopback(address string) error {
	if err := checkAddress(address); err != nil {
		return err
	}
	if transport.CheckLoopback(address) != nil {
		return errors.New("want a loopback address, as in 127.0.0.1:7001, unless insecure is set " +
			"or the port has TLS and authentication")
	}
	return nil
}
