package transport

import (
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Handshake is the information that a node sends in a handshake. The sender fills it in from its Options.
type Handshake struct {
	Node        raft.NodeID
	Disk        uint64
	Incarnation uint64
	Nonce       uint64
	Previous    []uint64
	// Proposed is set on the first of the two Options.Admit calls for an inbound connection. Admit must not record
	// anything yet, because the dialer may still refuse this node, for example because of a cluster ID mismatch. Admit is
	// called again without Proposed before the first message is delivered.
	Proposed bool
	ClusterInfo
}

// ClusterInfo is the cluster information in a handshake.
type ClusterInfo struct {
	// ClusterID distinguishes the cluster from others with the same name. It is 0 if not yet known.
	ClusterID uint64
	// Founders is a digest of the cluster's initial voters. It is 0 if the node is not an initial voter.
	Founders uint64
	// LeaseMax is the longest time for which this node denies votes to protect a leader's lease. It is 0 if the node
	// honors no lease.
	LeaseMax time.Duration
	// Machine names the type of the node's state machine and the version of its commands, in at most MachineBytesMax
	// bytes. Addresses is the node's current raft.Member.Address, in at most AddressesBytesMax bytes. It is empty if the
	// node's settings name no address that a peer could dial.
	Machine, Addresses string
}
