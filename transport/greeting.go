package transport

import (
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Greeting is the information that a node sends in a handshake. The sender fills it in from its Options.
type Greeting struct {
	Node        raft.NodeID
	Disk        uint64
	Incarnation uint64
	Nonce       uint64
	Previous    []uint64
	// Proposed is set on the first of the two Options.Admit calls for an inbound connection. Admit must not record
	// anything yet, because the dialer may still refuse this node, for example because of a cluster ID mismatch. Admit is
	// called again without Proposed before the first message is delivered.
	Proposed bool
	// Protocol is the newest protocol version that the node supports. Versions before 5 have no Standing.
	Protocol uint64
	Standing
}

// Standing is the cluster information in a handshake.
type Standing struct {
	// ClusterID distinguishes the cluster from others with the same name. It is 0 if not yet known.
	ClusterID uint64
	// Founders is a digest of the cluster's initial voters. It is 0 if the node is not an initial voter.
	Founders uint64
	// LeaseMax is the longest leader lease during which this node denies votes. It is 0 if the node honors no lease.
	LeaseMax time.Duration
	// Machine names the kind of the node's state machine and the version of its commands, in at most MachineBytesMax
	// bytes. Addresses is the node's current raft.Member.Address, in at most AddressesBytesMax bytes. Both are empty if
	// the node does not announce them, as in versions before AnnouncingProtocol.
	Machine, Addresses string
}
