package mem

import (
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/link"
)

// Network connects transports within one process. Clusters may share it, but running nodes must have distinct IDs.
type Network struct {
	mu    sync.RWMutex
	nodes map[raft.NodeID]*Transport
	cut   map[direction]bool
}

type direction struct{ from, to raft.NodeID }

// NewNetwork returns an empty network with all links up.
func NewNetwork() *Network {
	return &Network{nodes: map[raft.NodeID]*Transport{}, cut: map[direction]bool{}}
}

// SetLink cuts or restores one direction of a link. Messages on a cut link are dropped and counted.
func (n *Network) SetLink(from, to raft.NodeID, up bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if up {
		delete(n.cut, direction{from, to})
	} else {
		n.cut[direction{from, to}] = true
	}
}

func (n *Network) linked(from, to raft.NodeID) bool {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return !n.cut[direction{from, to}]
}

func (n *Network) find(id raft.NodeID) *Transport {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.nodes[id]
}

// Transport returns the transport for a new node. It is reachable between Start and Close.
func (n *Network) Transport(options transport.Options) (*Transport, error) {
	t := &Transport{network: n}
	node, err := link.NewNode(options, t.dial, named)
	if err != nil {
		return nil, err
	}
	t.node = node
	t.self = options.Self
	t.node.Listens(t.Addr())
	return t, nil
}

// named returns an error if address is empty.
func named(address string) error {
	if address == "" {
		return fmt.Errorf("%w: no name", transport.ErrUnreachable)
	}
	return nil
}

// Transport is one node's transport.
type Transport struct {
	network *Network
	node    *link.Node
	self    raft.NodeID
}

// Addr returns a name for the node.
func (t *Transport) Addr() string { return fmt.Sprintf("mem:%d", t.self) }

// SetPeers replaces Options.Peers at any time. See the caller requirements in package transport.
func (t *Transport) SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error {
	return t.node.SetPeers(peers, removedUpTo)
}

// Start implements replica.Transport. It fails if a node with the same ID is running.
func (t *Transport) Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error {
	t.network.mu.Lock()
	defer t.network.mu.Unlock()
	if t.network.nodes[t.self] != nil {
		return fmt.Errorf("start transport: node %d is already in the network", t.self)
	}
	if err := t.node.Start(deliver, peer); err != nil {
		return err
	}
	t.network.nodes[t.self] = t
	return nil
}

// Send queues m for m.To without blocking. It returns false if m was dropped.
func (t *Transport) Send(m raft.Message) bool { return t.node.Send(m) }

// TimesRefused returns how often peers refused this node for reason.
func (t *Transport) TimesRefused(reason transport.Refusal) uint64 { return t.node.TimesRefused(reason) }

// RejectingPeers returns the configured peers that have not accepted this node since the last Reconnect, or since they
// last refused it for having a wiped, copied or rolled-back data directory. See [link.Node.RejectingPeers].
func (t *Transport) RejectingPeers() []raft.NodeID { return t.node.RejectingPeers() }

// Connections returns the peers with an inbound connection, and those with an outbound one.
func (t *Transport) Connections() (from, to []raft.NodeID) { return t.node.Connections() }

// ReplicationState returns the state of the lanes that carry entries to a peer. See [link.Node.ReplicationState].
func (t *Transport) ReplicationState(id raft.NodeID) (connected bool, breaks uint64) {
	return t.node.ReplicationState(id)
}

// CongestionLimited returns nil, because the transport has no congestion control.
func (t *Transport) CongestionLimited() map[raft.NodeID]time.Duration { return nil }

// Reconnect closes all connections and drops the queued messages. Each peer must accept this node again.
func (t *Transport) Reconnect() { t.node.Reconnect() }

// Metrics returns the transport's counters. Byte counts are upper bounds on the encoded frame sizes.
func (t *Transport) Metrics() transport.Metrics { return t.node.Metrics() }

// Close stops the transport, drops the queued messages, and waits for deliveries in progress.
func (t *Transport) Close() error {
	t.network.mu.Lock()
	if t.network.nodes[t.self] == t {
		delete(t.network.nodes, t.self)
	}
	t.network.mu.Unlock()
	t.node.Shutdown()
	t.node.Wait()
	return nil
}
