package server

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
)

func TestIgnoredPrioritiesAreNamed(t *testing.T) {
	members := raft.NewConfiguration(1, 2, 3)
	members.Members[1].Priority = 1
	for _, c := range []struct {
		peers map[raft.NodeID]Peer
		want  []string
	}{
		{map[raft.NodeID]Peer{1: {}, 2: {}}, nil},
		{map[raft.NodeID]Peer{1: {}, 2: {Priority: 1}, 4: {Priority: 9}}, nil},
		{map[raft.NodeID]Peer{1: {Priority: 2}, 2: {}},
			[]string{"raftmark ctl members priority 1 2", "raftmark ctl members priority 2 0"}},
	} {
		config := Config{Node: 1, Peers: c.peers}
		if got := config.ignoredPriorities(members); !slices.Equal(got, c.want) {
			t.Errorf("%v: got %q, want %q", c.peers, got, c.want)
		}
	}
}

func TestLeadershipReturnsUnlessDisabled(t *testing.T) {
	for off, want := range map[bool]int{false: 600, true: 0} {
		if got := (Config{Raft: RaftLimits{NoLeaderReturn: off}}).WithDefaults().core().ReturnTicks; got != want {
			t.Errorf("NoLeaderReturn = %v: got ReturnTicks = %d, want %d", off, got, want)
		}
	}
}

func TestLeadershipReturnsToTheRestartedNode(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	peers := freshPeers(t, 1, 3)
	preferred := peers[1]
	preferred.Priority = 1
	peers[1] = preferred

	nodes := map[raft.NodeID]*Node{}
	for id := range peers {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: t.TempDir(), Peers: peers})
	}
	poll.Until(t, "node 1 leads", func() bool { return nodes[1].Status().IsLeader() })

	stopped := nodes[1]
	abortNodes(t, stopped)
	delete(nodes, 1)
	awaitLeader(t, nodes)
	transfers := func() uint64 { return nodes[2].Replica().Metrics().Transfers + nodes[3].Replica().Metrics().Transfers }
	before := transfers()

	nodes[1] = startTCPNode(t, Config{Node: 1, DataDir: stopped.config.DataDir, Peers: peers})
	poll.Until(t, "node 1 leads again", func() bool { return nodes[1].Status().IsLeader() })
	if transfers() == before {
		t.Error("the metrics count no transfer for the return")
	}
}
