package server

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/identity"
)

func awaitNotReady(t *testing.T, n *Node, reason string) {
	t.Helper()
	poll.Until(t, "not ready: "+reason, func() bool {
		s := n.Status()
		return !s.Ready && strings.Contains(s.NotReady, reason)
	})
}

// The follower receives heartbeats, but no entries.
func TestLaggingFollowerIsNotReady(t *testing.T) {
	var blockedID atomic.Uint64
	nodes := startCluster(t, 3, func(c *Config) { c.PeerTransport = &appendDropper{c.PeerTransport, &blockedID} })
	leader, follower := leaderOf(nodes)
	blockedID.Store(uint64(follower.config.Node))
	c := dial(t, leader.ClientAddr())
	c.sendLines("SET k v")
	c.expect("+OK")
	awaitNotReady(t, follower, "catching up")
	blockedID.Store(0)
	poll.Until(t, "the follower is ready again", func() bool { return follower.Status().Ready })
}

// Node 1 bootstrapped the cluster alone. After its data directory is wiped, it therefore bootstraps a second cluster,
// which must not accept writes. If reconnectsLate is set, node 2 reconnects only after the wiped node has generated a
// new cluster ID.
func TestWipedBootstrapNodeAcknowledgesNoWrites(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, reconnectsLate := range []bool{false, true} {
		nodes, peers := startTCPCluster(t, 1)
		secondPeer := freshPeers(t, 2, 2)[2]
		nodes[2] = joinTCP(t, 2, t.TempDir(), secondPeer)
		changeMembers(t, nodes, MemberChange{Op: "add", ID: 2, Peer: secondPeer})
		changeMembers(t, nodes, MemberChange{Op: "promote", ID: 2})
		poll.Until(t, "node 2 knows the cluster's ID", func() bool { return nodes[2].ClusterID() != 0 })
		abortNodes(t, nodes[1])
		if reconnectsLate {
			abortNodes(t, nodes[2])
		}

		wipedNode := startTCPNode(t, Config{Node: 1, DataDir: t.TempDir(), Peers: peers})
		if reconnectsLate {
			poll.Until(t, "the wiped node has a new cluster ID", func() bool { return wipedNode.ClusterID() != 0 })
			nodes[2] = joinTCP(t, 2, nodes[2].config.DataDir, secondPeer)
		}

		awaitNotReady(t, wipedNode, map[bool]string{
			false: "quarantined: ",
			true:  "If this node lost its data",
		}[reconnectsLate])
		poll.Until(t, "the wiped node is quarantined", wipedNode.quarantined.Load)
		abortNodes(t, nodes[2])
		wipedNode.claims.last.Store(nil) // as if the last handshake from the old cluster were long ago
		if s := wipedNode.replica.Status(); s.Role != raft.Follower || wipedNode.cleared() {
			t.Errorf("reconnectsLate=%v: got role %v and cleared() = %v, want role follower and cleared() = false",
				reconnectsLate, s.Role, wipedNode.cleared())
		}

		c := dial(t, wipedNode.ClientAddr())
		c.sendLines("SET k v")
		c.expect("-CLUSTERDOWN no leader; this attempt was not executed")
		abortNodes(t, wipedNode)
	}
}

// An operator tries to grow a single-node cluster by editing the peer list, which quarantines node 1. The test then
// follows the advice in the node's status: it adds the new nodes through membership changes.
func TestNodeKeepsDataAfterPeerListIsExtended(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	peers := freshPeers(t, 1, 3)
	firstNode := startTCPNode(t, Config{Node: 1, DataDir: t.TempDir(), Peers: map[raft.NodeID]Peer{1: peers[1]}})
	mustSetKey(t, "k", "v", firstNode)
	poll.Until(t, "node 1 has a cluster ID", func() bool { return firstNode.ClusterID() != 0 })
	abortNodes(t, firstNode)
	nodes := map[raft.NodeID]*Node{}
	for id, dir := range []string{firstNode.config.DataDir, t.TempDir(), t.TempDir()} {
		nodes[raft.NodeID(id+1)] = startTCPNode(t, Config{Node: raft.NodeID(id + 1), DataDir: dir, Peers: peers})
	}

	poll.Until(t, "node 1 is quarantined", nodes[1].quarantined.Load)
	awaitNotReady(t, nodes[1], fmt.Sprintf("its %d entries may be the only copy", nodes[1].replica.Status().LastIndex))
	abortNodes(t, nodes[2], nodes[3])
	nodes = map[raft.NodeID]*Node{1: nodes[1]}
	nodes[1].claims.last.Store(nil) // as if the quarantine period had expired
	for id := raft.NodeID(2); id <= 3; id++ {
		nodes[id] = joinTCP(t, id, t.TempDir(), peers[id])
		changeMembers(t, nodes, MemberChange{Op: "add", ID: id, Peer: peers[id]})
		changeMembers(t, nodes, MemberChange{Op: "promote", ID: id})
	}
	poll.Until(t, "node 3 has the key", func() bool { return keysOf(t, nodes[3])["k"] == "v" })
}

func TestNotReadyReasonReportsInvalidCertificate(t *testing.T) {
	n := startCluster(t, 3, func(*Config) {})[1]
	s := n.replica.Status()
	issueTime := time.Now()
	status := Status{Identity: &identity.Status{NotBefore: issueTime, NotAfter: issueTime.Add(time.Hour)}}
	for age, want := range map[time.Duration]string{-time.Minute: "not valid before", 2 * time.Hour: "expired at"} {
		if got := n.notReady(&s, &status, issueTime.Add(age)); !strings.Contains(got, want) {
			t.Errorf("%v after the certificate was issued: got the reason %q, want %q", age, got, want)
		}
	}
}

func TestPeerWithOtherStateMachineIsRefused(t *testing.T) {
	t.Parallel()
	peers := freshPeers(t, 1, 3)
	nodes := map[raft.NodeID]*Node{}
	for id, stateMachine := range map[raft.NodeID]string{1: MachineMem, 2: MachinePebble} {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: t.TempDir(), Peers: peers, Machine: stateMachine})
	}
	awaitLeader(t, nodes)
	nullNode := startTCPNode(t, Config{Node: 3, DataDir: t.TempDir(), Peers: peers, Machine: MachineNull})
	awaitNotReady(t, nullNode, "different state machines")
	if lastIndex := nullNode.replica.Status().LastIndex; lastIndex != 0 {
		t.Errorf("the node with the null state machine accepted %d entries, want 0", lastIndex)
	}
}

// The null state machine stores nothing, so it must refuse a directory that contains keys. The check must happen at
// startup, because a single-node cluster has no peer that could refuse the node.
func TestNullStateMachineRefusesDirectoryWithKeys(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for _, stateMachine := range []string{MachinePebble, MachineMem, MachineNull} {
		c := Config{Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1), Machine: stateMachine}
		n := awaitLeader(t, map[raft.NodeID]*Node{1: startTCPNode(t, c)})
		client := dial(t, n.ClientAddr())
		client.sendLines("SET k v")
		client.expect("+OK")
		if err := errors.Join(n.replica.Compact(t.Context()), n.Abort()); err != nil {
			t.Fatal(err)
		}

		c = n.config
		c.Machine = MachineNull
		c.ClientListener = nil
		c.AdminListener = nil
		c.known = nil
		n, err := startOnFreedPorts(t, c)
		if isConfigErr := errors.As(err, new(ConfigError)); isConfigErr != (stateMachine != MachineNull) {
			t.Errorf("null state machine after %s: got %v, want a ConfigError only if the state machine changed", stateMachine,
				err)
		}
		if err == nil {
			abortNodes(t, n)
		}
	}
}

func TestStateMachineKindCompatibility(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{kv.Kind, "kv/1", true}, {kv.Kind, "", false}, {"own", "own/counter/1", true},
		{kv.Kind, "kv/2", false}, {kv.Kind, "null", false}, {kv.Kind, "own", false}, {"own/a/1", "own/a/2", false},
	} {
		if compatibleMachines(c.a, c.b) != c.want || compatibleMachines(c.b, c.a) != c.want {
			t.Errorf("compatibleMachines(%q, %q): want %v in both argument orders", c.a, c.b, c.want)
		}
	}
}

// appendDropper drops the MsgAppend messages to one node.
type appendDropper struct {
	PeerTransport
	targetID *atomic.Uint64
}

func (l *appendDropper) Send(m raft.Message) bool {
	return (m.Kind != raft.MsgAppend || uint64(m.To) != l.targetID.Load()) && l.PeerTransport.Send(m)
}
