package server

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// The cluster ID and initial voters in a handshake decide whether the peer is accepted.
func TestSettingsCheckComparesClusterIdentity(t *testing.T) {
	handshake := func(s transport.ClusterInfo) transport.Handshake {
		return transport.Handshake{Node: 2, ClusterInfo: s}
	}

	for _, c := range []struct {
		name  string
		local transport.ClusterInfo
		peer  transport.Handshake
		want  transport.Refusal
	}{
		{"neither has a cluster ID", transport.ClusterInfo{}, handshake(transport.ClusterInfo{}), transport.RefusedNone},
		{"peer has no cluster ID", transport.ClusterInfo{ClusterID: 7}, handshake(transport.ClusterInfo{}),
			transport.RefusedNone},
		{"node has no cluster ID", transport.ClusterInfo{}, handshake(transport.ClusterInfo{ClusterID: 7}),
			transport.RefusedNone},
		{"same ID", transport.ClusterInfo{ClusterID: 7}, handshake(transport.ClusterInfo{ClusterID: 7}),
			transport.RefusedNone},
		{"other ID", transport.ClusterInfo{ClusterID: 7}, handshake(transport.ClusterInfo{ClusterID: 8}),
			transport.RefusedCluster},
		{"different initial voters", transport.ClusterInfo{Founders: 3}, handshake(transport.ClusterInfo{Founders: 4}),
			transport.RefusedCluster},
		{"new peer with different initial voters", transport.ClusterInfo{ClusterID: 7, Founders: 3},
			handshake(transport.ClusterInfo{Founders: 4}), transport.RefusedCluster},
		{"same cluster ID, different initial voters", transport.ClusterInfo{ClusterID: 7, Founders: 3},
			handshake(transport.ClusterInfo{ClusterID: 7, Founders: 4}), transport.RefusedNone},
		{"new peer, node has no initial voters", transport.ClusterInfo{ClusterID: 7},
			handshake(transport.ClusterInfo{Founders: 4}),
			transport.RefusedNone},
	} {
		s := newSettingsCheck(Config{Node: 1}.WithDefaults(), storage.Cluster{})
		s.own = c.local
		if got := transport.OwnReasonOf(s.compare(c.peer)); got != c.want {
			t.Errorf("%s: got the refusal %v, want %v", c.name, got, c.want)
		}
	}
}

// A node with different initial voters accepts no entries from a running cluster, even before it has a cluster ID.
func TestNodeWithOtherInitialVotersIsRefused(t *testing.T) {
	t.Parallel()
	peers := freshPeers(t, 1, 5)
	threePeers := maps.Clone(peers)
	delete(threePeers, 4)
	delete(threePeers, 5)
	firstNode := startTCPNode(t, Config{Node: 1, DataDir: t.TempDir(), Peers: threePeers})
	startTCPNode(t, Config{Node: 2, DataDir: t.TempDir(), Peers: threePeers})
	poll.Until(t, "nodes 1 and 2 have a cluster ID", func() bool { return firstNode.ClusterID() != 0 })
	mismatchedNode := startTCPNode(t, Config{Node: 3, DataDir: t.TempDir(), Peers: peers})
	poll.Until(t, "node 3, which has five initial voters, is refused", func() bool {
		return mismatchedNode.transport.TimesRefused(transport.RefusedCluster) >= 2 || mismatchedNode.ClusterID() != 0
	})
	if s := mismatchedNode.replica.Status(); s.LastIndex != 0 || mismatchedNode.ClusterID() != 0 {
		t.Errorf("node 3 accepted %d entries of cluster %v", s.LastIndex, mismatchedNode.ClusterID())
	}
}

// A follower must withhold its vote for as long as the leader's lease lasts. If a node is configured to withhold its
// vote for a shorter time, lease reads are disabled, but the node stays connected. The other nodes report both
// durations in their status until that node restarts with matching settings.
func TestLeaseMismatchIsReported(t *testing.T) {
	peers := freshPeers(t, 1, 3)
	nodes := map[raft.NodeID]*Node{}
	start := func(id raft.NodeID, dir, reads string) {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: dir, Peers: peers, Reads: reads})
	}
	node3Dir := t.TempDir()
	start(1, t.TempDir(), ReadsLease)
	start(2, t.TempDir(), ReadsLease)
	start(3, node3Dir, ReadsIndex)
	mismatchReported := func(want bool) func() bool {
		return func() bool {
			return !slices.ContainsFunc([]*Node{nodes[1], nodes[2]}, func(n *Node) bool {
				s := n.Status()
				wantMismatch := LeaseDispute{Node: 3, Lease: s.Config.Lease}
				return len(s.LeaseDisputes) > 0 != want || (want && s.LeaseDisputes[0] != wantMismatch)
			})
		}
	}

	poll.Until(t, "nodes 1 and 2 report that node 3 has no lease", mismatchReported(true))
	awaitLeader(t, nodes)
	if err := nodes[3].Abort(); err != nil {
		t.Fatal(err)
	}

	start(3, node3Dir, ReadsLease)
	poll.Until(t, "no lease mismatch is reported", mismatchReported(false))
}

// A node from another cluster with the same cluster name and node IDs takes over a member's address. That node is
// refused, and both clusters keep their members.
func TestOtherClusterWithSameNameIsRefused(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	firstCluster, peers := startTCPCluster(t, 3)
	secondPeers := freshPeers(t, 1, 3)
	secondCluster := map[raft.NodeID]*Node{}
	allHaveClusterID := func(nodes map[raft.NodeID]*Node) func() bool {
		return func() bool {
			for _, n := range nodes {
				if n.ClusterID() == 0 {
					return false
				}
			}
			return true
		}
	}

	poll.Until(t, "the first cluster has an ID", allHaveClusterID(firstCluster))
	dirs := map[raft.NodeID]string{}
	for id := range secondPeers {
		dirs[id] = t.TempDir()
		secondCluster[id] = startTCPNode(t, Config{Node: id, DataDir: dirs[id], Peers: secondPeers})
	}

	poll.Until(t, "the second cluster has an ID", allHaveClusterID(secondCluster))
	if err := errors.Join(firstCluster[3].Abort(), secondCluster[3].Abort()); err != nil {
		t.Fatal(err)
	}

	delete(firstCluster, 3)
	secondPeers[3] = peers[3] // node 3 of the second cluster reuses the address of the first cluster's node 3
	secondCluster[3] = startTCPNode(t, Config{Node: 3, DataDir: dirs[3], Peers: secondPeers})
	poll.Until(t, "the first cluster refuses node 3 of the second cluster", func() bool {
		var refusalCount uint64
		for _, n := range firstCluster {
			m := n.Status().Transport
			refusalCount += m.Refusals["cluster"] + m.RefusedBy["cluster"]
		}
		return refusalCount > 0
	})

	for _, nodes := range []map[raft.NodeID]*Node{firstCluster, secondCluster} {
		if got := awaitLeader(t, nodes).Status().Raft.Members.Configuration; got != "1 2 3" {
			t.Errorf("got the members %s, want 1 2 3", got)
		}
	}
	if a, b := firstCluster[1].ClusterID(), secondCluster[1].ClusterID(); a == b {
		t.Errorf("both clusters have the ID %v", a)
	}
}

// With lease reads, a node promises to withhold its vote for the duration of the lease. It keeps that promise even if
// it restarts with leases disabled.
func TestLeasePromiseSurvivesSettingsChange(t *testing.T) {
	c := Config{Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1), Reads: ReadsLease}
	n := startTCPNode(t, c)
	promisedTime := n.config.quiet()
	if err := n.Abort(); err != nil {
		t.Fatal(err)
	}
	c.Reads = ReadsIndex
	n = startTCPNode(t, c)
	if got := time.Duration(n.quietTicks()) * n.config.TickInterval; got < promisedTime || promisedTime == 0 {
		t.Errorf("the node withholds its vote for %v, want at least %v", got, promisedTime)
	}
	poll.Until(t, fmt.Sprint("the promise expires after ", promisedTime), n.quietSettled)
}
