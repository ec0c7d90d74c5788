package server

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
)

// One node of an old cluster keeps running while a new cluster with the same name starts on the same ports. The old
// node refuses the new nodes because their disk IDs have changed. The new nodes cannot tell that the refusal comes from
// another cluster, so they quarantine themselves (stop participating in Raft). Once the old node is replaced too, they
// leave quarantine without a restart.
func TestNewClusterRecoversFromLeftoverNode(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	oldNodes, peers := startTCPCluster(t, 3)
	awaitIncarnation(t, oldNodes, 1, 1)
	awaitIncarnation(t, oldNodes, 2, 1)
	start := func(id raft.NodeID) *Node {
		return startTCPNode(t, Config{Node: id, DataDir: t.TempDir(), Peers: peers})
	}
	nodes := map[raft.NodeID]*Node{}
	for _, id := range []raft.NodeID{1, 2} {
		if err := oldNodes[id].Abort(); err != nil {
			t.Fatal(err)
		}
		nodes[id] = start(id)
	}

	poll.Until(t, "both nodes are quarantined and waiting for node 3", func() bool {
		for _, n := range nodes {
			if text := n.Status().NotReady; !n.quarantined.Load() || !strings.HasSuffix(text, "waiting for [3]") {
				return false
			}
		}
		return true
	})
	if err := oldNodes[3].Abort(); err != nil {
		t.Fatal(err)
	}

	nodes[3] = start(3)
	poll.Until(t, "nodes 1 and 2 have left quarantine",
		func() bool { return !nodes[1].quarantined.Load() && !nodes[2].quarantined.Load() })
	awaitLeader(t, nodes)
	poll.Until(t, "all nodes are ready", func() bool {
		for _, n := range nodes {
			if s := n.Status(); !s.Ready || n.quarantined.Load() || len(s.Refused) > 0 {
				return false
			}
		}
		return true
	})

	w := startWriter(t, peers, 1)
	w.awaitMore(t, 10)
	w.stopAndVerify(t, awaitLeader(t, nodes))
}
