package testbed

import (
	"context"
	"fmt"
	"net"
	"slices"

	"github.com/raftmark/raftmark/bench/system/nodehost"
	"github.com/raftmark/raftmark/bench/system/product"
)

// OutsideWork returns the evidence that processes other than the nodes' own may do the system's work, as under Docker
// or systemd. It returns "" if there is none. All nodes must be serving.
//
// Note: the owner of a port does not identify the server, because it can be a proxy such as docker-proxy. With NAT, the
// port has no owner at all.
func (c *Cluster) OutsideWork() string {
	var all []socket
	for _, n := range c.nodes {
		sockets, _ := nodehost.Sockets(context.Background(), n.at.On, n.pids()) // Watch reports a lost host
		for _, s := range sockets {
			seen := socket{listening: s.Listening, local: s.Local, remote: s.Remote}
			if s.Own {
				seen.node = n.at.ID
			}
			all = append(all, seen)
		}
	}
	return outsideWork(c.places(), all)
}

// socket is a listening or established TCP socket.
type socket struct {
	node          int // the ID of the node whose process has it open, or 0
	listening     bool
	local, remote net.TCPAddr
}

// outsideWork requires that the nodes listen themselves, and connect only to each other.
func outsideWork(nodes []product.Node, sockets []socket) string {
	ownPorts := map[int]bool{}
	listens := map[int]bool{}
	for _, s := range sockets {
		if s.listening && s.node != 0 {
			ownPorts[s.local.Port] = true
			listens[s.node] = true
		}
	}

	nodeIPs := map[string]bool{}
	for _, n := range nodes {
		nodeIPs[n.IP()] = true
		takesPort := func(s socket) bool {
			return s.listening && !ownPorts[s.local.Port] && slices.Contains(n.Ports, s.local.Port)
		}
		if !listens[n.ID] || slices.ContainsFunc(sockets, takesPort) {
			return fmt.Sprintf("the processes of node %d are not the ones that listen on its ports", n.ID)
		}
	}

	for _, s := range sockets {
		outgoing := s.node != 0 && !ownPorts[s.local.Port]
		toOwnHost := s.remote.IP.IsLoopback() || s.remote.IP.Equal(s.local.IP) || nodeIPs[s.remote.IP.String()]
		if outgoing && (!toOwnHost || !ownPorts[s.remote.Port]) {
			return fmt.Sprintf("node %d is connected to a server that raftmark did not start", s.node)
		}
	}
	return ""
}
