package hosts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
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

// Place runs the nodes of one run on remote hosts. Package cluster uses it to start and reach them.
type Place struct {
	hosts *Hosts
	run   string

	mu            sync.Mutex
	claims        []io.Closer            // port reservations for nodes that have not started yet
	admins        map[string]raft.NodeID // by admin address
	lastAdminPort int
}

var _ cluster.PodNetwork = (*Place)(nil)

// Place returns the Place for a run. run is used as a directory name.
func (h *Hosts) Place(run string) *Place {
	return &Place{hosts: h, run: run, admins: map[string]raft.NodeID{}}
}

// Folder returns a node's directory on its host.
func (p *Place) Folder(id raft.NodeID) string {
	return path.Join(p.hosts.of(uint64(id)).Hello().Dir, p.run, fmt.Sprintf("node-%d", id))
}

// Addresses reserves ports on a node's host and returns their addresses. The ports are released when any node starts.
// The admin port is on 127.0.0.1, the only IPv4 loopback address of macOS. Its number identifies the node on all hosts.
func (p *Place) Addresses(id raft.NodeID) (server.Peer, error) {
	c := p.hosts.of(uint64(id))
	ports, claim, err := c.Claim(c.ListenAddress(), peerPort, clientPort)
	if err != nil {
		return server.Peer{}, err
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	const loopback = "127.0.0.1"
	own, adminClaim, err := c.Claim(loopback, max(adminPort+int(id), p.lastAdminPort+1))
	if err != nil {
		return server.Peer{}, errors.Join(err, claim.Close())
	}

	p.lastAdminPort = own[0]
	p.admins[at(loopback, own[0])] = id
	p.claims = append(p.claims, claim, adminClaim)
	return server.Peer{
		Peer:   at(c.Address(), ports[0]),
		Client: at(c.Address(), ports[1]),
		Admin:  at(loopback, own[0]),
	}, nil
}

// ListenAddress returns the address on which a node listens for one of its [Place.Addresses].
func (p *Place) ListenAddress(id raft.NodeID, advertised string) string {
	_, port, _ := net.SplitHostPort(advertised) // Addresses has joined them
	return net.JoinHostPort(p.hosts.of(uint64(id)).ListenAddress(), port)
}

func at(address string, port int) string { return net.JoinHostPort(address, strconv.Itoa(port)) }

// release frees the reserved ports so that the nodes can bind them.
func (p *Place) release() (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.claims {
		err = errors.Join(err, c.Close())
	}
	p.claims = nil
	return err
}

// Run starts a process on a node's host.
func (p *Place) Run(id raft.NodeID, s child.Spec) (child.Running, error) {
	if err := p.release(); err != nil {
		return nil, err
	}
	return p.hosts.of(uint64(id)).Start(s)
}

// Start always returns an error, because it applies only to placements that share this host's file system.
func (p *Place) Start(id raft.NodeID, _ *exec.Cmd) error {
	return fmt.Errorf("node %d runs on another host", id)
}

// DialAdmin connects to a node's admin address from that node's host.
func (p *Place) DialAdmin(ctx context.Context, network, address string) (net.Conn, error) {
	p.mu.Lock()
	id, known := p.admins[address]
	p.mu.Unlock()

	if !known {
		return nil, fmt.Errorf("dial %s: no node has this admin address", address)
	}
	return p.hosts.of(uint64(id)).Dial(ctx, network, address)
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
	return h.unprotected.check(now) // the new pod has a new address
}
