package server

import (
	"time"

	"github.com/raftmark/raftmark/internal/logqueue"
	"github.com/raftmark/raftmark/internal/readable"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

// Status is the response to GET /status.
type Status struct {
	Cluster string `json:"cluster"`
	// ClusterID distinguishes clusters with the same name. It is zero until it is known.
	ClusterID ClusterID   `json:"cluster_id,omitzero"`
	Node      raft.NodeID `json:"node"`
	PID       int         `json:"pid"`
	// Version is the node's build version.
	Version     string `json:"version,omitempty"`
	Incarnation uint64 `json:"incarnation"`
	// Adoptions counts how often the node accepted a copied data directory; see [Config.AdoptCopiedDir].
	Adoptions uint64 `json:"adoptions,omitempty"`
	UptimeNs  int64  `json:"uptime_ns"`
	// CPUNs is the CPU time of the node's process. Nodes of earlier releases omit it.
	CPUNs   int64  `json:"cpu_ns,omitempty"`
	DataDir string `json:"data_dir"`
	// Ready reports whether the node can count toward a quorum if another node stops: it has caught up with a leader,
	// or is a leader that can serve clients.
	Ready bool `json:"ready"`
	// NotReady is the reason if Ready is false.
	NotReady string `json:"not_ready,omitempty"`
	// Removed reports whether this node was removed from the cluster, according to its log or to a peer.
	Removed bool `json:"removed,omitempty"`
	// Reads is the configured read mode: index, log or lease.
	Reads string `json:"reads"`
	// LeaseDisputes lists the peers that do not honor this node's leader lease. Lease reads are suspended unless it is
	// empty.
	LeaseDisputes []LeaseDispute `json:"lease_disputes,omitempty"`
	Listen        Peer           `json:"listen"` // the actual listen addresses
	Raft          Raft           `json:"raft"`
	// StateHash is the hash of the state machine at StateIndex. It is set only if the request has ?hash=1.
	StateHash  string     `json:"state_hash,omitempty"`
	StateIndex raft.Index `json:"state_index,omitempty"`

	Clients       ClientStatus `json:"clients"`
	EventsDropped uint64       `json:"events_dropped"`
	// LogLinesDropped counts the log lines that were lost because the log output was blocked.
	LogLinesDropped uint64             `json:"log_lines_dropped"`
	Disk            DiskStatus         `json:"disk"`
	Descriptors     DescriptorStatus   `json:"descriptors"`
	Metrics         replica.Metrics    `json:"metrics"`
	Transport       *transport.Metrics `json:"transport,omitempty"`
	// Identity describes the node's certificate. It is nil if the transport is plaintext.
	Identity *identity.Status `json:"identity,omitempty"`
	// PortCertificates describes the certificates of the ports that have their own.
	PortCertificates []PortCertificate `json:"port_certificates,omitempty"`
	// Insecure lists the plaintext or unauthenticated ports that other hosts can reach; see [Config.Insecure].
	Insecure []string `json:"insecure,omitempty"`
	// Refused lists the peers whose data directory was wiped, copied or rolled back.
	Refused []RefusedPeer `json:"refused,omitempty"`
	Config  Config        `json:"config"`
	// Runtime is nil in the status of a node of an earlier release.
	Runtime *RuntimeStatus `json:"runtime,omitempty"`
}

// String returns the status as JSON on one line.
func (s Status) String() string { return readable.Text(s) }

// Raft is the Raft state in a [Status].
type Raft struct {
	// Role is follower, precandidate, candidate, leader, learner, joining or removed.
	Role          string      `json:"role"`
	Term          raft.Term   `json:"term"`
	Vote          raft.NodeID `json:"vote"`
	Leader        raft.NodeID `json:"leader"`
	TermCommitted bool        `json:"term_committed"`
	CommitIndex   raft.Index  `json:"commit_index"`
	LastApplied   raft.Index  `json:"last_applied"`
	FirstIndex    raft.Index  `json:"first_index"` // the log is compacted up to this index
	LastIndex     raft.Index  `json:"last_index"`
	DurableIndex  raft.Index  `json:"durable_index"`
	// Recover is set if the end of the log was lost, and identifies the log's last entry before the loss. The node does
	// not vote until it has caught up.
	Recover    *raft.EntryID     `json:"recover,omitempty"`
	TransferTo raft.NodeID       `json:"transfer_to,omitempty"`
	Members    Membership        `json:"members"`
	Peers      []raft.PeerStatus `json:"peers,omitempty"`
}

// String returns the state as JSON on one line.
func (r Raft) String() string { return readable.Text(r) }

// ClientStatus holds the counters of the client port.
type ClientStatus struct {
	Connected int    `json:"connected"`
	Accepted  int64  `json:"accepted"`
	Refused   int64  `json:"refused"`
	Commands  uint64 `json:"commands"`
	Redirects uint64 `json:"redirects"`
	Unknown   uint64 `json:"unknown"` // commands with an unknown outcome
	// InflightBytes is the size of all unanswered requests; see [ClientLimits.InflightBytesAllMax].
	InflightBytes int64 `json:"inflight_bytes"`
}

// IsLeader reports whether the node is the leader and has committed an entry of its term.
func (s Status) IsLeader() bool { return s.Raft.Role == raft.Leader.String() && s.Raft.TermCommitted }

// Status returns the node's current status, without the state hash.
func (n *Node) Status() Status {
	s := n.replica.Status()
	status := Status{
		Cluster:       n.config.Cluster,
		ClusterID:     n.ClusterID(),
		LeaseDisputes: n.settingsCheck.leaseDisputes(),
		Node:          n.config.Node,
		PID:           n.pid,
		Version:       n.version,
		Incarnation:   n.incarnation,
		Adoptions:     n.adoptions,
		CPUNs:         processCPU().Nanoseconds(),
		UptimeNs:      time.Since(n.started).Nanoseconds(),
		DataDir:       n.config.DataDir,
		Reads:         n.config.Reads,
		Listen:        Peer{Peer: n.config.PeerListen, Client: n.ClientAddr(), Admin: n.AdminAddr()},
		Raft: Raft{
			Role:          n.roleName(&s),
			Term:          s.Term,
			Vote:          s.Vote,
			Leader:        s.Leader,
			TermCommitted: s.TermCommitted,
			CommitIndex:   s.CommitIndex,
			LastApplied:   s.LastApplied,
			FirstIndex:    s.FirstIndex,
			LastIndex:     s.LastIndex,
			DurableIndex:  s.DurableIndex,
			TransferTo:    s.TransferTo,
			Members:       n.membership(&s),
			Peers:         s.Peers,
		},
		Disk:            n.diskStatus(),
		Descriptors:     n.files.status(),
		Runtime:         n.runtimeStatus(),
		EventsDropped:   n.recorder.dropped.Load(),
		Metrics:         n.replica.Metrics(),
		Refused:         n.gate.list(),
		Insecure:        n.config.exposures(),
		Config:          n.config,
		LogLinesDropped: logqueue.Dropped(n.config.Logger),
	}

	status.PortCertificates = n.portCertificates()
	if n.identity != nil {
		now := n.identity.Status()
		status.Identity = &now
	}

	status.Transport = new(n.transport.Metrics())
	if s.Recover != (raft.EntryID{}) {
		status.Raft.Recover = &s.Recover
	}

	status.Removed = removed(&s, status.Transport.RefusedBy)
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
