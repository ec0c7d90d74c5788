package transport

import (
	"time"

	"github.com/raftmark/raftmark/raft"
)

// Greeting is what a node says of itself when a connection is made: its Options of the same names.
type Greeting struct {
	Node        raft.NodeID
	Disk        uint64
	Incarnation uint64
	Nonce       uint64
	Previous    []uint64
	// Proposed says that the node has dialed this one, which has nothing to remember yet: the node may refuse it, being of
	// another cluster. Before the first message of it is delivered Options.Admit is asked again, without Proposed.
	Proposed bool
	// Protocol is the newest version of the protocol that the node speaks. Before version 5 it has no Standing.
	Protocol uint64
	Standing
}

// Standing is what a node says of its cluster.
type Standing struct {
	// ClusterID tells the cluster from all others, whatever they are called; 0: it is not known yet.
	ClusterID uint64
	// Founders is a digest of the voters that the cluster begins with, from a node that was there; else 0.
	Founders uint64
	// LeaseMax is the longest lease that this node's promises not to vote bear; 0: none.
	LeaseMax time.Duration
	// Machine names the kind of the node's state machine and the version of its commands, in at most MachineBytesMax
	// bytes. Addresses is the node's current raft.Member.Address, in at most AddressesBytesMax bytes. Both are empty if
	// the node does not say, and before AnnouncingProtocol.
	Machine, Addresses string
}
