package stored

import (
	"fmt"
	"net"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func start(t *testing.T, c server.Config) *server.Node {
	t.Helper()
	c.WALPrimeBytes = storage.WALPrimeOff
	node, err := server.Start(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Abort() })
	return node
}

// Each sample (a cluster's data directories, written by an earlier release) has one node that was stopped gracefully,
// one that was killed, and one that failed while installing a snapshot.
func TestEveryStoredNodeCanBeRestored(t *testing.T) {
	need.FullSuite(t)
	eachSample(t, func(t *testing.T, dir string, want Want) {
		for _, id := range want.Members {
			c := server.Config{
				Node:           1,
				DataDir:        t.TempDir(),
				Peers:          map[raft.NodeID]server.Peer{1: {Peer: "127.0.0.1:0"}},
				Machine:        server.MachineMem,
				ClientListener: listen(t),
				AdminListener:  listen(t),
			}

			r, err := server.Restore(t.Context(), c, server.RestoreOptions{From: filepath.Join(dir, fmt.Sprint("node-", id))})
			if err != nil || r.FromClusterID.String() != want.ClusterID {
				t.Fatalf("node %d: Restore returned %+v and error %v, want the sample's cluster ID", id, r, err)
			}

			node := start(t, c)
			address := leaderAddress(t, map[uint64]*server.Node{1: node})
			// On node 4, this value exists only in the received snapshot, which was never installed.
			if got, err := sendCommands(address, "GET key-19"); err != nil || got != want.Keys["key-19"] {
				t.Errorf("node %d: GET key-19 returned %q and error %v, want %q", id, got, err, want.Keys["key-19"])
			}
			if got := statusOf(node.AdminAddr()).Hash; id != 4 && got != want.StateHash {
				t.Errorf("node %d: got state hash %s, want %s", id, got, want.StateHash)
			}
			_ = node.Abort()
		}
	})
}

// Clusters created by the first release have no cluster ID. Here, such a cluster is restored to new nodes while its old
// node 2 (the survivor) is still running, at the address of the new node 2. The restored cluster must reject the
// survivor.
func TestRestoredClusterRejectsOldNodeWithoutClusterID(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir, _ := unpackSample(t, First)
	listeners := map[raft.NodeID]net.Listener{}
	peers := map[raft.NodeID]server.Peer{}
	for id := raft.NodeID(1); id <= 4; id++ { // these addresses replace the stored ones, which must not be dialed
		listeners[id] = listen(t)
		peers[id] = server.Peer{Peer: listeners[id].Addr().String()}
	}

	survivor := start(t, server.Config{
		Cluster:        "stored",
		Node:           2,
		DataDir:        filepath.Join(dir, "node-2"),
		AdoptCopiedDir: true,
		Peers:          peers,
		PeerListener:   listeners[2],
	})

	nodes := map[uint64]*server.Node{}
	for _, id := range []raft.NodeID{1, 3} {
		c := server.Config{
			Cluster:        "stored",
			Node:           id,
			DataDir:        t.TempDir(),
			PeerListener:   listeners[id],
			ClientListener: listen(t),
			Peers:          map[raft.NodeID]server.Peer{1: peers[1], 2: peers[2], 3: peers[3]},
		}
		o := server.RestoreOptions{From: filepath.Join(dir, "node-4"), Token: "token"}
		if _, err := server.Restore(t.Context(), c, o); err != nil {
			t.Fatal(err)
		}
		nodes[uint64(id)] = start(t, c)
	}

	poll.Until(t, "the restored cluster rejects the survivor", func() bool {
		return survivor.Status().Transport.RefusedBy[transport.RefusedCluster.String()] > 0
	})
	poll.Until(t, "the restored cluster accepts a write", func() bool {
		_, err := sendCommands(leaderAddress(t, nodes), "SET restored yes")
		return err == nil
	})
	for id, node := range nodes {
		if n := node.Status().Transport.RefusedBy[transport.RefusedDisk.String()]; n > 0 {
			t.Errorf("node %d was rejected as a member whose disk was wiped; "+
				"that would exclude a healthy node from the cluster", id)
		}
	}
	if s := survivor.Status(); s.Raft.Leader != raft.None || s.ClusterID != 0 {
		t.Errorf("the survivor has leader %d and cluster ID %v, want neither", s.Raft.Leader, s.ClusterID)
	}
}
