package server

import (
	"time"

	"github.com/raftmark/raftmark/internal/readable"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

// Status is what /status answers.
type Status struct {
	Cluster string `json:"cluster"`
	// ClusterID tells it from others of that name; empty until it is known.
	ClusterID ClusterID   `json:"cluster_id,omitzero"`
	Node      raft.NodeID `json:"node"`
	PID       int         `json:"pid"`
	// Version is what the node's program was built from; empty from nodes of the first version.
	Version     string `json:"version,omitempty"`
	Incarnation uint64 `json:"incarnation"`
	// Adoptions is how often the data folder was adopted as a copy (Config.AdoptCopiedFolder).
	Adoptions uint64 `json:"adoptions,omitempty"`
	UptimeNs  int64  `json:"uptime_ns"`
	DataDir   string `json:"data_dir"`
	// Ready says that the node could replace the next node that stops: it has a leader and has caught up with it, or it
	// leads and can answer clients.
	Ready bool `json:"ready"`
	// NotReady says why it is not.
	NotReady string `json:"not_ready,omitempty"`
	// Removed says that this node was removed from the cluster, as far as it or a peer that refused it knows.
	Removed bool `json:"removed,omitempty"`
	// Reads is how reads are served: index, log, or lease, which trusts the clocks for Config.Lease.
	Reads string `json:"reads"`
	// LeaseDisputes are the nodes that do not bear this one's lease: it does without while there are some.
	LeaseDisputes []LeaseDispute `json:"lease_disputes,omitempty"`
	Listen        Peer           `json:"listen"` // the addresses really in use
	Raft          Raft           `json:"raft"`
	// StateHash is the hash of the state machine at StateIndex; only with ?hash=1.
	StateHash  string     `json:"state_hash,omitempty"`
	StateIndex raft.Index `json:"state_index,omitempty"`

	Clients       ClientStatus       `json:"clients"`
	EventsDropped uint64             `json:"events_dropped"`
	Disk          DiskStatus         `json:"disk"`
	Descriptors   DescriptorStatus   `json:"descriptors"`
	Metrics       replica.Metrics    `json:"metrics"`
	Transport     *transport.Metrics `json:"transport,omitempty"`
	// Identity is the node's certificate; without one it talks to its peers in plaintext.
	Identity *identity.Status `json:"identity,omitempty"`
	// Insecure says what of the node anybody can reach from other machines; see Config.Insecure.
	Insecure []string `json:"insecure,omitempty"`
	// Refused are the nodes that this one does not talk to, because their disk, or its state, is not the one
	// that they were known with.
	Refused []RefusedPeer `json:"refused,omitempty"`
	Config  Config        `json:"config"`
}

// String returns the status as /status answers it, in a line.
func (s Status) String() string { return readable.Text(s) }

// Raft is the protocol's part of a Status.
type Raft struct {
	// Role is follower, precandidate, candidate or leader; or learner, of a follower without a vote.
	Role          string      `json:"role"`
	Term          raft.Term   `json:"term"`
	Vote          raft.NodeID `json:"vote"`
	Leader        raft.NodeID `json:"leader"`
	TermCommitted bool        `json:"term_committed"`
	CommitIndex   raft.Index  `json:"commit_index"`
	LastApplied   raft.Index  `json:"last_applied"`
	FirstIndex    raft.Index  `json:"first_index"` // the log begins after it
	LastIndex     raft.Index  `json:"last_index"`
	DurableIndex  raft.Index  `json:"durable_index"`
	// Recover is where the log once ended, while this node does not vote because its disk lost that end.
	Recover    *raft.EntryID     `json:"recover,omitempty"`
	TransferTo raft.NodeID       `json:"transfer_to,omitempty"`
	Members    Membership        `json:"members"`
	Peers      []raft.PeerStatus `json:"peers,omitempty"`
}

// String returns it in JSON.
func (r Raft) String() string { return readable.Text(r) }

// ClientStatus is the client port's part of a Status.
type ClientStatus struct {
	Connected int    `json:"connected"`
	Accepted  int64  `json:"accepted"`
	Refused   int64  `json:"refused"`
	Commands  uint64 `json:"commands"`
	Redirects uint64 `json:"redirects"`
	Unknown   uint64 `json:"unknown"` // outcomes not known, timeouts not included
	// InflightBytes is what the unanswered requests of all connections hold, see client.inflight_bytes_all_max.
	InflightBytes int64 `json:"inflight_bytes"`
}

// IsLeader reports whether the node leads and can answer clients.
func (s Status) IsLeader() bool { return s.Raft.Role == raft.Leader.String() && s.Raft.TermCommitted }

// Status returns a snapshot of the node, without the state's hash.
func (n *Node) Status() Status {
	s := n.replica.Status()
	status := Status{
		Cluster: n.config.Cluster, ClusterID: n.ClusterID(), LeaseDisputes: n.census.leaseDisputes(),
		Node: n.config.Node, PID: n.pid, Version: n.version, Incarnation: n.incarnation,
		Adoptions: n.adoptions,
		UptimeNs:  time.Since(n.started).Nanoseconds(), DataDir: n.config.DataDir, Reads: n.config.Reads,
		Listen: Peer{Peer: n.config.PeerListen, Client: n.ClientAddr(), Admin: n.AdminAddr()},
		Raft: Raft{
			Role: n.roleName(&s), Term: s.Term, Vote: s.Vote, Leader: s.Leader, TermCommitted: s.TermCommitted,
			CommitIndex: s.CommitIndex, LastApplied: s.LastApplied, FirstIndex: s.FirstIndex, LastIndex: s.LastIndex,
			DurableIndex: s.DurableIndex, TransferTo: s.TransferTo, Members: n.membership(&s), Peers: s.Peers,
		},
		Disk:          n.diskStatus(),
		Descriptors:   n.files.status(),
		EventsDropped: n.recorder.dropped.Load(), Metrics: n.replica.Metrics(), Refused: n.gate.list(),
		Insecure: n.config.exposures(), Config: n.config,
	}
	if n.identity != nil {
		now := n.identity.Status()
		status.Identity = &now
	}
	var refusedBy map[string]uint64
	if status.Transport = n.transportMetrics(); status.Transport != nil {
		refusedBy = status.Transport.RefusedBy
	}
	if s.Recover != (raft.EntryID{}) {
		status.Raft.Recover = &s.Recover
	}
	status.Removed = removed(&s, refusedBy)
	status.NotReady = n.notReady(&s, &status, time.Now())
	status.Ready = status.NotReady == ""
	if n.clients != nil {
		c := &status.Clients
		c.Connected, c.Accepted, c.Refused = n.clients.Connections()
		c.InflightBytes = n.clients.InflightBytes()
		c.Commands, c.Redirects, c.Unknown = n.commands.served.Load(), n.commands.redirects.Load(), n.commands.unknown.Load()
	}
	return status
}
