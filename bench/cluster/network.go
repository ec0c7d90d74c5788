package cluster

import (
	"context"
	"net"
	"net/http"
	"os/exec"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// Network runs the nodes outside this host's loopback interface, for example in network namespaces or on remote hosts.
type Network interface {
	// Addresses returns a node's addresses. The peer and client ports are directly reachable from its peers and this
	// process; the admin port requires DialAdmin.
	Addresses(id raft.NodeID) (server.Peer, error)
	// Start starts a node's process in the node's network, on the calling thread.
	Start(id raft.NodeID, cmd *exec.Cmd) error
	// DialAdmin connects to a node's admin port. It must work during partitions between nodes.
	DialAdmin(ctx context.Context, network, address string) (net.Conn, error)
}

// transport returns the HTTP transport for the nodes' admin ports.
func (o Options) transport() *http.Transport {
	t := &http.Transport{MaxIdleConnsPerHost: 2}
	if o.Network != nil {
		t.DialContext = o.Network.DialAdmin
	}
	return t
}

// freshPeers allocates addresses for the given nodes.
func (o Options) freshPeers(ids ...raft.NodeID) (peers []server.Peer, err error) {
	if o.Network == nil {
		free, err := o.ports.Addresses(3 * len(ids))
		for a := range slices.Chunk(free, 3) {
			peers = append(peers, server.Peer{Peer: a[0], Client: a[1], Admin: a[2]})
		}
		return peers, err
	}

	for _, id := range ids {
		peer, err := o.Network.Addresses(id)
		if err != nil {
			return nil, err
		}
		peers = append(peers, peer)
	}
	return peers, nil
}

// keepPorts reserves a node's ports, which may be those of an earlier start. A Network reserves its own.
func (o Options) keepPorts(at server.Peer) error {
	if o.Network != nil {
		return nil
	}
	return o.ports.Keep(at.Peer, at.Client, at.Admin)
}

// starter returns the function that starts a node's process.
func (o Options) starter(id raft.NodeID) func(*exec.Cmd) error {
	if o.Network == nil {
		return (*exec.Cmd).Start
	}
	return func(cmd *exec.Cmd) error { return o.Network.Start(id, cmd) }
}
