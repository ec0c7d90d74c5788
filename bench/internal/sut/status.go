package sut

import (
	"errors"
	"time"

	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
)

// NodeStatus is the status that a node reports.
type NodeStatus struct {
	Node          uint64
	Leads         bool // the node is the leader and has committed in its term
	Term          uint64
	Commit        uint64
	Applied       uint64
	Hash          string // hash of the state at Applied; "" if not reported
	DroppedEvents uint64 // events dropped since the process started

	First, Last   uint64 // the log holds the indexes (First, Last]
	SnapshotBytes uint64 // received since the process started

	Writes       uint64        // synced log writes since the process started
	CPU          time.Duration // of the process
	Disk         server.DiskStatus
	MessagesSent uint64                  // to other nodes, of all message types
	Socket       transport.SocketMetrics // zero if the transport has no socket metrics
	FEC          *transport.FECMetrics   // nil without forward error correction
}

// LeaderOf returns the leader with the highest term among statuses, or false if there is none.
func LeaderOf(statuses []NodeStatus) (leader NodeStatus, ok bool) {
	for _, s := range statuses {
		if s.Leads && (!ok || s.Term > leader.Term) {
			leader = s
			ok = true
		}
	}
	return leader, ok
}

// FollowerOf returns a node other than the leader. It fails if there is no leader or no other node.
func FollowerOf(statuses []NodeStatus) (node uint64, err error) {
	leader, ok := LeaderOf(statuses)
	if !ok {
		return 0, errors.New("no node is the leader")
	}
	for _, s := range statuses {
		if s.Node != leader.Node {
			return s.Node, nil
		}
	}
	return 0, errors.New("no follower responds")
}

// CaughtUp reports whether all n nodes responded and have applied up to commit.
func CaughtUp(statuses []NodeStatus, n int, commit uint64) bool {
	if len(statuses) < n {
		return false
	}
	for _, s := range statuses {
		if s.Applied < commit {
			return false
		}
	}
	return true
}

func statusOf(a *server.Status) NodeStatus {
	s := NodeStatus{
		Node:          uint64(a.Node),
		Leads:         a.IsLeader(),
		Term:          uint64(a.Raft.Term),
		Commit:        uint64(a.Raft.CommitIndex),
		Applied:       uint64(a.Raft.LastApplied),
		Hash:          a.StateHash,
		DroppedEvents: a.EventsDropped,
		First:         uint64(a.Raft.FirstIndex),
		Last:          uint64(a.Raft.LastIndex),
		SnapshotBytes: a.Metrics.SnapshotBytesReceived,
		Writes:        a.Metrics.Writes,
		Disk:          a.Disk,
		CPU:           time.Duration(a.CPUNs),
	}

	if t := a.Transport; t != nil {
		s.Socket = t.Socket
		s.FEC = t.FEC
		for _, lane := range t.Lanes {
			s.MessagesSent += lane.MessagesSent
		}
	}
	return s
}
