package server

import (
	"errors"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// PeerTransport is a network transport: replica.Transport plus the methods that a node needs to manage it.
type PeerTransport interface {
	replica.Transport
	// Addr returns the address that it listens on.
	Addr() string
	// SetPeers replaces the peers; see package transport.
	SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error
	// TimesRefused returns how often peers refused this node for reason. It is cheap.
	TimesRefused(reason transport.Refusal) uint64
	// Metrics returns the counters since the transport was opened. It makes a system call per connection, so do not
	// call it on a hot path.
	Metrics() transport.Metrics
}

// OpenTransport opens the transport of c without a node, for benchmarking it in isolation. The transport announces no
// disk ID and does not check those of its peers.
func OpenTransport(c Config) (PeerTransport, error) {
	c = c.WithDefaults()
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

	opened, ok := t.(PeerTransport)
	if !ok {
		return nil, ConfigError{transportNotBetweenProcesses(c.Transport)}
	}
	return standaloneTransport{opened, &p}, nil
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

// transportNotBetweenProcesses is the error for an in-process transport, which OpenTransport cannot open.
type transportNotBetweenProcesses string

// Error implements error.
func (t transportNotBetweenProcesses) Error() string {
	return "transport: " + string(t) + " works within one process only"
}
