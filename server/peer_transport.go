package server

import (
	"errors"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// PeerTransport is replica.Transport plus the methods that a node needs to manage it.
type PeerTransport interface {
	replica.Transport
	// Addr returns the address that it listens on.
	Addr() string
	// SetPeers replaces the peers; see package transport.
	SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error
	// TimesRefused returns how often peers refused this node for reason. It is cheap.
	TimesRefused(reason transport.Refusal) uint64
	// RejectingPeers returns the peers that have not accepted this node since the last Reconnect, or since they last
	// refused its data directory. It includes raft.None for a few seconds after any such refusal.
	RejectingPeers() []raft.NodeID
	// Reconnect closes all connections, so that each peer must accept this node again.
	Reconnect()
	// Connections returns the peers with an inbound connection, and those with an outbound one.
	Connections() (from, to []raft.NodeID)
	// ReplicationState reports whether the append lane of a peer is connected in both directions, and how many
	// connections that carry entries or snapshots to it have broken.
	ReplicationState(id raft.NodeID) (connected bool, breaks uint64)
	// CongestionLimited returns how long congestion control has limited the sending to each peer.
	CongestionLimited() map[raft.NodeID]time.Duration
	// Metrics returns the counters since the transport was opened. It makes a system call per connection, so do not
	// call it on a hot path.
	Metrics() transport.Metrics
}

// OpenTransport opens the transport of c without a node, for benchmarking it in isolation. The transport announces no
// disk ID and does not check those of its peers.
func OpenTransport(c Config) (PeerTransport, error) {
	c = c.WithDefaults()
	if c.Transport == TransportMem {
		return nil, ConfigError{fmt.Errorf("transport: %s works within one process only", c.Transport)}
	}

	p := parts{
		gate:          &gate{node: c.Node, logger: c.Logger},
		claims:        newClaims(),
		settingsCheck: newSettingsCheck(c, storage.Cluster{}),
	}

	if err := p.openIdentity(c); err != nil {
		return nil, err
	}

	t, err := p.newTransport(c)
	if err != nil {
		return nil, errors.Join(err, p.release())
	}
	return standaloneTransport{t, &p}, nil
}

// standaloneTransport is a transport without a node. It owns the components that were opened for it, such as
// certificates.
type standaloneTransport struct {
	PeerTransport
	parts *parts
}

// Close closes the transport, then releases those components.
func (t standaloneTransport) Close() error {
	return errors.Join(t.PeerTransport.Close(), t.parts.release())
}
