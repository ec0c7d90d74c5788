package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftmark/raftmark/internal/loopback"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/mem"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// InprocOptions configure [StartInproc]. Zero fields select the defaults of server.Config.
type InprocOptions struct {
	// Nodes is the size of the cluster. Default 3.
	Nodes int
	// Dir holds one data directory per node. Required.
	Dir string
	// Config holds the settings of each node, as in Options.Config. It may also select the in-memory transport, "mem".
	Config server.Config
}

// Inproc is a cluster whose nodes all run in this process, with real transport and storage but no client ports. It
// measures commit latency without the client protocol.
type Inproc struct {
	configs []server.Config // indexed by node ID - 1
	ports   *loopback.Ports
	leader  atomic.Pointer[server.Node]

	searching chan struct{} // semaphore held by the proposal that polls for the leader
	found     atomic.Uint64 // number of successful leader searches

	batches sync.Pool // pool of *proposals

	starting sync.Mutex // serializes Restart, which must not hold mu while a node opens its log

	mu    sync.Mutex
	nodes []*server.Node // nil for a killed node
}

// StartInproc starts the nodes and waits for a leader that can commit.
func StartInproc(ctx context.Context, o InprocOptions) (*Inproc, error) {
	o.Nodes = cmp.Or(o.Nodes, 3)
	ports := new(loopback.Ports)
	configs, err := o.configs(ports)
	if err != nil {
		return nil, errors.Join(err, ports.Close())
	}

	c := &Inproc{
		configs:   configs,
		ports:     ports,
		searching: make(chan struct{}, 1),
		nodes:     make([]*server.Node, len(configs)),
	}

	errs := make([]error, len(configs))
	var starts sync.WaitGroup
	for i := range configs {
		starts.Go(func() { errs[i] = c.start(uint64(i + 1)) })
	}

	starts.Wait()
	if err := cmp.Or(errs...); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	if _, err := c.Leader(ctx); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// configs returns one configuration per node.
func (o InprocOptions) configs(ports *loopback.Ports) ([]server.Config, error) {
	if errs := checkOwn(o.Config); len(errs) > 0 {
		return nil, server.ConfigError{Err: errors.Join(errs...)}
	}

	free, err := ports.Addresses(o.Nodes)
	if err != nil {
		return nil, err
	}

	peers := make(map[raft.NodeID]server.Peer, o.Nodes)
	for i, address := range free {
		peers[raft.NodeID(i+1)] = server.Peer{Peer: address}
	}

	common := o.Config
	common.EnableFaults = common.EnableFaults || len(common.LinkFaults)+len(common.DiskFaults) > 0
	if transportkind.Named(common.Transport).Encrypted {
		common.TLSDir = filepath.Join(o.Dir, "tls")
		if err := WriteCertificates(common.TLSDir, server.DefaultCluster, o.Nodes); err != nil {
			return nil, err
		}
	}

	network := mem.NewNetwork()
	configs := make([]server.Config, 0, o.Nodes)
	for id := raft.NodeID(1); id <= raft.NodeID(o.Nodes); id++ {
		config := common
		config.Node, config.DataDir, config.Peers = id, filepath.Join(o.Dir, fmt.Sprintf("node-%d", id)), peers
		if config.Transport == server.TransportMem {
			config.PeerTransport, err = memTransport(network, id, peers)
			if err != nil {
				return nil, err
			}
		}
		configs = append(configs, config)
	}

	return configs, nil
}

func memTransport(
	network *mem.Network, id raft.NodeID, peers map[raft.NodeID]server.Peer,
) (server.PeerTransport, error) {
	addresses := make(map[raft.NodeID]string, len(peers))
	for peer, at := range peers {
		addresses[peer] = at.Peer
	}
	return network.Transport(transport.Options{Self: id, Cluster: server.DefaultCluster, Peers: addresses})
}

// leaderPoll is the interval at which Leader polls the nodes. bench/peers uses the same interval for other libraries.
const leaderPoll = time.Millisecond

// Leader waits for a leader that has committed an entry in its term.
func (c *Inproc) Leader(ctx context.Context) (*server.Node, error) {
	for {
		for _, node := range c.running() {
			if node.Replica().Status().TermCommitted && !stopped(node) {
				c.leader.Store(node)
				return node, nil
			}
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for a leader: %w", ctx.Err())
		case <-time.After(leaderPoll):
		}
	}
}

// stopped reports whether a node's replica has stopped. Its final status may still say that it is the leader.
func stopped(node *server.Node) bool {
	select {
	case <-node.Replica().Done():
		return true
	default:
		return false
	}
}

// awaitLeader waits for a leader after a proposal was rejected. Only one caller polls, and the others share its result.
// An open loop accumulates thousands of proposals during an outage, and each poll costs one iteration of every node's
// Raft loop.
func (c *Inproc) awaitLeader(ctx context.Context) error {
	before := c.found.Load()
	select {
	case c.searching <- struct{}{}:
		defer func() { <-c.searching }()
	case <-ctx.Done():
		return fmt.Errorf("wait for a leader: %w", ctx.Err())
	}

	if c.found.Load() != before {
		return nil
	}
	if _, err := c.Leader(ctx); err != nil {
		return err
	}

	c.found.Add(1)
	return nil
}

// Propose commits data and waits until it is applied at the leader.
func (c *Inproc) Propose(ctx context.Context, data []byte) error {
	for {
		_, err := c.leader.Load().Replica().ProposeWait(ctx, data)
		if err == nil || !replica.Definite(err) || errors.Is(err, replica.ErrTooLarge) {
			return err
		}
		if waitErr := c.awaitLeader(ctx); waitErr != nil {
			return errors.Join(err, waitErr)
		}
	}
}

// ProposeBatch proposes several commands at once, and returns when all are applied. Commands that a non-leader rejected
// are retried individually.
func (c *Inproc) ProposeBatch(ctx context.Context, commands [][]byte) error {
	b, _ := c.batches.Get().(*proposals)
	if b == nil {
		b = &proposals{done: make(chan struct{}, 1)}
	}

	b.reset(commands)
	c.leader.Load().Replica().ProposeBatch(b.handed)
	select {
	case <-b.done:
	case <-ctx.Done():
		return ctx.Err() // do not reuse b: the replica still owns the proposals
	}
	defer c.batches.Put(b)

	for i := range b.all {
		p := &b.all[i]
		if p.Err != nil && replica.Definite(p.Err) {
			p.Err = c.Propose(ctx, p.Data)
		}
		if p.Err != nil {
			return p.Err
		}
	}
	return nil
}

// proposals holds the proposals of one batch. It can be reused once all have completed.
type proposals struct {
	all    []replica.Proposal
	handed []*replica.Proposal
	left   atomic.Int64
	done   chan struct{} // capacity 1
}

func (b *proposals) reset(commands [][]byte) {
	if len(b.all) != len(commands) {
		b.all, b.handed = make([]replica.Proposal, len(commands)), make([]*replica.Proposal, len(commands))
		done := func(*replica.Proposal) {
			if b.left.Add(-1) == 0 {
				b.done <- struct{}{}
			}
		}
		for i := range b.all {
			b.all[i].Done, b.handed[i] = done, &b.all[i]
		}
	}

	b.left.Store(int64(len(commands)))
	for i, data := range commands {
		b.all[i].Data = data
	}
}

// running returns the nodes that were not killed.
func (c *Inproc) running() []*server.Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *server.Node) bool { return n == nil })
}

// Work returns the total background work of the running nodes since they started.
func (c *Inproc) Work() (all server.Work) {
	for _, node := range c.running() {
		all = all.Add(node.Work())
	}
	return all
}

// Kill aborts the node with the given ID, which closes its peer connections. [Node.Kill] simulates a crash more
// realistically.
func (c *Inproc) Kill(node uint64) error {
	c.mu.Lock()
	if node < 1 || node > uint64(len(c.nodes)) || c.nodes[node-1] == nil {
		c.mu.Unlock()
		return fmt.Errorf("kill node %d: it is not running", node)
	}
	killed := c.nodes[node-1]
	c.nodes[node-1] = nil
	c.mu.Unlock()
	return killed.Abort()
}

// Restart starts a stopped node on its existing data. Nodes that use the in-memory transport cannot be restarted.
func (c *Inproc) Restart(_ context.Context, node uint64) error {
	c.starting.Lock()
	defer c.starting.Unlock()
	c.mu.Lock()
	down := node >= 1 && node <= uint64(len(c.nodes)) && c.nodes[node-1] == nil
	c.mu.Unlock()
	if !down {
		return fmt.Errorf("start node %d: it is running or does not exist", node)
	}
	return c.start(node)
}

func (c *Inproc) start(node uint64) error {
	started, err := server.Start(c.configs[node-1])
	if err != nil {
		return fmt.Errorf("start node %d: %w", node, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodes[node-1] = started
	return nil
}

// Applied returns a node's applied index, or 0 if it is not running.
func (c *Inproc) Applied(node uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if node < 1 || node > uint64(len(c.nodes)) || c.nodes[node-1] == nil {
		return 0
	}
	return uint64(c.nodes[node-1].Replica().Status().LastApplied)
}

// Close stops all nodes.
func (c *Inproc) Close() error {
	c.starting.Lock()
	defer c.starting.Unlock()
	var errs []error
	for _, node := range c.running() {
		errs = append(errs, node.Stop(context.Background()))
	}
	return errors.Join(append(errs, c.ports.Close())...)
}
