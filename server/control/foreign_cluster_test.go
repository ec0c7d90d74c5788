package control

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
	transportmem "github.com/raftmark/raftmark/transport/mem"
)

// testCluster is a cluster of real nodes on an in-memory network, with admin ports on loopback.
type testCluster struct {
	network *transportmem.Network
	peers   map[raft.NodeID]server.Peer
}

func (c *testCluster) start(t *testing.T, id raft.NodeID) *server.Node {
	t.Helper()
	addresses := map[raft.NodeID]string{}
	for peer := range c.peers {
		addresses[peer] = "in memory"
	}

	link, err := c.network.Transport(transport.Options{Self: id, Cluster: "same", Peers: addresses})
	if err != nil {
		t.Fatal(err)
	}

	n, err := server.Start(server.Config{
		Cluster:       "same",
		Node:          id,
		DataDir:       t.TempDir(),
		Peers:         c.peers,
		AdminListen:   c.peers[id].Admin,
		Transport:     server.TransportMem,
		PeerTransport: link,
		LogStorage:    server.StorageMem,
		ElectionMin:   300 * time.Millisecond,
		Heartbeat:     30 * time.Millisecond, // tolerates a busy host
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Abort() })
	return n
}

// newTestCluster returns a cluster, not yet started, with the given admin addresses.
func newTestCluster(addresses ...string) *testCluster {
	c := &testCluster{network: transportmem.NewNetwork(), peers: map[raft.NodeID]server.Peer{}}
	for i, a := range addresses {
		c.peers[raft.NodeID(i+1)] = server.Peer{Admin: a}
	}
	return c
}

func freeAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String()
}

// The leader of another cluster listens on the admin address of a member of the target cluster. The client must not
// mistake that node for the target cluster's leader, whether or not the target cluster has a cluster ID yet.
func TestClientIgnoresLeaderOfAnotherCluster(t *testing.T) {
	for _, hasID := range []bool{false, true} {
		firstAddress := freeAddress(t)
		sharedAddress := freeAddress(t)
		target := newTestCluster(firstAddress, sharedAddress)
		firstNode := target.start(t, 1)
		if hasID {
			secondNode := target.start(t, 2)
			poll.Until(t, "the cluster has an ID", func() bool { return firstNode.ClusterID() != 0 })
			if err := secondNode.Abort(); err != nil {
				t.Fatal(err)
			}
			poll.Until(t, "the cluster has no leader", func() bool { return firstNode.Status().Raft.Leader == raft.None })
		}

		otherClusterNode := newTestCluster(sharedAddress).start(t, 1)
		poll.Until(t, "the other cluster's node is leader",
			func() bool { return otherClusterNode.Status().IsLeader() && otherClusterNode.ClusterID() != 0 })
		got, err := New(firstAddress).Members(t.Context())
		if !errors.Is(err, ErrNoLeader) || got.Configuration != "1 2" {
			t.Errorf("target cluster has an ID = %v: got members %q and error %v, want members 1 2 and error %v",
				hasID, got.Configuration, err, ErrNoLeader)
		}
		if err := errors.Join(firstNode.Abort(), otherClusterNode.Abort()); err != nil {
			t.Error(err)
		}
	}
}
