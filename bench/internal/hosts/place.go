package hosts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/cluster"
	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
)

// The preferred ports of a node. If one is in use, the next free port is used.
const (
	clientPort = 7000
	peerPort   = 7100
	adminPort  = 7200 // plus the node's ID
)

// adminHost is the address of the admin ports. It is the only IPv4 loopback address of macOS.
const adminHost = "127.0.0.1"

// Place runs the nodes of one run on remote hosts. Package cluster uses it to start and reach them.
type Place struct {
	hosts *Hosts
	run   string

	mu            sync.Mutex
	nodes         map[raft.NodeID]nodePorts
	lastAdminPort int
}

// nodePorts are the ports of a node, and the claims that hold them.
type nodePorts struct {
	peer, client, admin int
	claims              []io.Closer
}

func (n nodePorts) release() {
	for _, claim := range n.claims {
		_ = claim.Close() // fails only if the host is lost
	}
}

var _ cluster.PodNetwork = (*Place)(nil)

// Place returns the Place for a run, which the caller closes. run is used as a directory name.
func (h *Hosts) Place(run string) *Place {
	return &Place{hosts: h, run: run, nodes: map[raft.NodeID]nodePorts{}}
}

// Folder returns a node's directory on its host.
func (p *Place) Folder(id raft.NodeID) string {
	return path.Join(p.hosts.of(uint64(id)).Hello().Dir, p.run, fmt.Sprintf("node-%d", id))
}

// Addresses reserves ports on a node's host until Close, and returns their addresses. The number of the admin port
// identifies the node on all hosts.
func (p *Place) Addresses(id raft.NodeID) (server.Peer, error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	n, err := p.claim(id, nodePorts{peer: peerPort, client: clientPort, admin: max(adminPort+int(id), p.lastAdminPort+1)})
	if err != nil {
		return server.Peer{}, err
	}

	p.lastAdminPort = n.admin
	address := p.hosts.of(uint64(id)).Address()
	return server.Peer{Peer: at(address, n.peer), Client: at(address, n.client), Admin: at(adminHost, n.admin)}, nil
}

// claim replaces a node's ports with the wanted ones, or the next free ones. The caller holds p.mu.
func (p *Place) claim(id raft.NodeID, wanted nodePorts) (nodePorts, error) {
	p.nodes[id].release()
	delete(p.nodes, id)

	c := p.hosts.of(uint64(id))
	ports, claim, err := c.Claim(c.ListenAddress(), wanted.peer, wanted.client)
	if err != nil {
		return nodePorts{}, err
	}
	admin, adminClaim, err := c.Claim(adminHost, wanted.admin)
	if err != nil {
		return nodePorts{}, errors.Join(err, claim.Close())
	}

	p.nodes[id] = nodePorts{peer: ports[0], client: ports[1], admin: admin[0], claims: []io.Closer{claim, adminClaim}}
	return p.nodes[id], nil
}

// reclaim reserves a node's ports again, on the pod that has replaced its host.
func (p *Place) reclaim(id raft.NodeID) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	was := p.nodes[id]
	now, err := p.claim(id, was)
	if err == nil && (now.peer != was.peer || now.client != was.client || now.admin != was.admin) {
		return fmt.Errorf("host %s: another process has taken a port of node %d", p.hosts.of(uint64(id)).Name(), id)
	}
	return err
}

// Close makes the nodes' ports available to the next run. The nodes must have exited. p may be nil.
func (p *Place) Close() {
	if p == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	for _, n := range p.nodes {
		n.release()
	}
	clear(p.nodes)
}

// ListenAddress returns the address on which a node listens for one of its [Place.Addresses].
func (p *Place) ListenAddress(id raft.NodeID, advertised string) string {
	_, port, _ := net.SplitHostPort(advertised) // Addresses has joined them
	return net.JoinHostPort(p.hosts.of(uint64(id)).ListenAddress(), port)
}

func at(address string, port int) string { return net.JoinHostPort(address, strconv.Itoa(port)) }

// Run starts a process on a node's host.
func (p *Place) Run(id raft.NodeID, s child.Spec) (child.Running, error) {
	return p.hosts.of(uint64(id)).Start(s)
}

// Start always returns an error, because it applies only to placements that share this host's file system.
func (p *Place) Start(id raft.NodeID, _ *exec.Cmd) error {
	return fmt.Errorf("node %d runs on another host", id)
}

// DialAdmin connects to a node's admin address from that node's host.
func (p *Place) DialAdmin(ctx context.Context, network, address string) (net.Conn, error) {
	p.mu.Lock()
	nodes := maps.Clone(p.nodes)
	p.mu.Unlock()

	for id, n := range nodes {
		if at(adminHost, n.admin) == address {
			return p.hosts.of(uint64(id)).Dial(ctx, network, address)
		}
	}
	return nil, fmt.Errorf("dial %s: no node has this admin address", address)
}

// Write writes a file on a node's host.
func (p *Place) Write(id raft.NodeID, name string, data []byte) error {
	return p.hosts.of(uint64(id)).Write(name, data)
}

// Read reads a file on a node's host. If the host is disconnected, it returns fs.ErrNotExist, because the agent then
// removes its files.
func (p *Place) Read(id raft.NodeID, name string) ([]byte, error) {
	data, err := p.hosts.of(uint64(id)).Read(name)
	if errors.Is(err, product.ErrHostLost) {
		return nil, fs.ErrNotExist
	}
	return data, err
}

// Clock returns a function that converts a timestamp from the clock of a node's current host to the local clock, with
// an error bound.
func (p *Place) Clock(id raft.NodeID) func(at time.Duration) (here, bound time.Duration) {
	return p.hosts.of(uint64(id)).Here
}

// Delete deletes the pod that runs a node; see [agent.Client.Delete].
func (p *Place) Delete(ctx context.Context, id raft.NodeID) (commanded, gone time.Duration, err error) {
	return p.hosts.of(uint64(id)).Delete(ctx)
}

// Return connects to the pod that replaced a node's deleted pod.
func (p *Place) Return(ctx context.Context, id raft.NodeID) error {
	was := p.hosts.of(uint64(id))
	now, err := was.Return(ctx)
	if err != nil {
		return err
	}

	h := p.hosts
	h.mu.Lock()
	i := slices.Index(h.agents, was)
	h.agents = slices.Clone(h.agents)
	h.agents[i] = now
	h.mu.Unlock()

	h.watchNode(i)
	if err := h.unprotected.check(now); err != nil { // the new pod has a new address
		return err
	}
	return p.reclaim(id)
}
