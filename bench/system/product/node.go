package product

import (
	"cmp"
	"fmt"
	"net"
	"path/filepath"
	"strconv"

	"github.com/raftmark/raftmark/loadgen/firstcontact"
)

// Node holds the directory and the addresses of one cluster member.
type Node struct {
	ID    int    // starts at 1
	Dir   string // an existing directory that outlives the node's processes
	Host  string // IP address; "" means 127.0.0.1
	Ports []int
	On    *Host // the remote host that has Dir and runs the node; nil for this host
	// Control, if not nil, moves each socket of the load to the host of its clients; see [Cluster.Dial].
	Control firstcontact.Control
}

// Label identifies the node in an error. It names the host of a remote node.
func (n Node) Label() string {
	if n.On == nil {
		return fmt.Sprintf("node %d", n.ID)
	}
	return fmt.Sprintf("node %d on host %s", n.ID, n.On.Name)
}

// IP returns the address at which the node's peers and clients reach it.
func (n Node) IP() string { return cmp.Or(n.Host, "127.0.0.1") }

// ListenIP returns the address on which the node listens. It differs from IP behind a NAT.
func (n Node) ListenIP() string {
	if n.On != nil && n.On.Listen != "" {
		return n.On.Listen
	}
	return n.IP()
}

// Path returns a path in the node's directory.
func (n Node) Path(elements ...string) string {
	return filepath.Join(append([]string{n.Dir}, elements...)...)
}

// Address returns the host:port of Ports[port].
func (n Node) Address(port int) string { return net.JoinHostPort(n.IP(), strconv.Itoa(n.Ports[port])) }
