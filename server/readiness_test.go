package server

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/transport/identity"
)

func awaitNotReady(t *testing.T, n *Node, reason string) {
	t.Helper()
	eventually(t, "not ready: "+reason, func() bool {
		s := n.Status()
		return !s.Ready && strings.Contains(s.NotReady, reason)
	})
}

// The follower receives heartbeats, but no entries.
func TestLaggingFollowerIsNotReady(t *testing.T) {
	var blocked atomic.Uint64
	nodes := startCluster(t, 3, func(c *Config) { c.PeerTransport = &appendDropper{c.PeerTransport, &blocked} })
	leader, follower := leaderOf(nodes)
	blocked.Store(uint64(follower.config.Node))
	c := dial(t, leader.ClientAddr())
	c.sendLines("SET k v")
	c.expect("+OK")
	awaitNotReady(t, follower, "catching up")
	blocked.Store(0)
	eventually(t, "the follower is ready again", func() bool { return follower.Status().Ready })
}

// Node 1 bootstrapped the cluster alone, so its settings bootstrap a new cluster once its data directory is wiped. If
// late is set, node 2 reconnects only after the wiped node has generated a new cluster ID.
func TestWipedBootstrapNodeAcknowledgesNoWrites(t *testing.T) {
	t.Parallel()
	for _, late := range []bool{false, true} {
		nodes, peers := startTCPCluster(t, 1)
		second := freshPeers(t, 2, 2)[2]
		nodes[2] = joinTCP(t, 2, t.TempDir(), second)
		changeMembers(t, nodes, MemberChange{Op: "add", ID: 2, Peer: second})
		changeMembers(t, nodes, MemberChange{Op: "promote", ID: 2})
		eventually(t, "node 2 knows the cluster's ID", func() bool { return nodes[2].ClusterID() != 0 })
		abort(t, nodes[1])
		if late {
			abort(t, nodes[2])
		}
		wiped := startTCPNode(t, Config{Node: 1, DataDir: t.TempDir(), Peers: peers})
		if late {
			eventually(t, "the wiped node has a new cluster ID", func() bool { return wiped.ClusterID() != 0 })
			nodes[2] = joinTCP(t, 2, nodes[2].config.DataDir, second)
		}
		awaitNotReady(t, wiped, map[bool]string{false: "quarantined: ", true: "If this node lost its data"}[late])
		eventually(t, "the wiped node is quarantined", wiped.quarantined.Load)
		abort(t, nodes[2])
		wiped.claims.last.Store(nil) // as if the last handshake from the old cluster were long ago
		if s := wiped.replica.Status(); s.Role != raft.Follower || wiped.cleared() {
			t.Errorf("late=%v: got role %v, quarantine can end: %v; want follower and false", late, s.Role, wiped.cleared())
		}
		c := dial(t, wiped.ClientAddr())
		c.sendLines("SET k v")
		c.expect("-CLUSTERDOWN no leader; this attempt was not executed")
		abort(t, wiped)
	}
}

// An operator tries to grow a single-node cluster by editing the peer list, which quarantines node 1. The test then
// follows the advice in the node's status: it adds the new nodes through membership changes.
func TestNodeGrownByEditingPeersKeepsItsData(t *testing.T) {
	t.Parallel()
	peers := freshPeers(t, 1, 3)
	first := startTCPNode(t, Config{Node: 1, DataDir: t.TempDir(), Peers: map[raft.NodeID]Peer{1: peers[1]}})
	mustSetKey(t, "k", "v", first)
	eventually(t, "node 1 has a cluster ID", func() bool { return first.ClusterID() != 0 })
	abort(t, first)
	nodes := map[raft.NodeID]*Node{}
	for id, dir := range []string{first.config.DataDir, t.TempDir(), t.TempDir()} {
		nodes[raft.NodeID(id+1)] = startTCPNode(t, Config{Node: raft.NodeID(id + 1), DataDir: dir, Peers: peers})
	}
	eventually(t, "node 1 is quarantined", nodes[1].quarantined.Load)
	awaitNotReady(t, nodes[1], fmt.Sprintf("its %d entries may be the only copy", nodes[1].replica.Status().LastIndex))
	abort(t, nodes[2], nodes[3])
	nodes = map[raft.NodeID]*Node{1: nodes[1]}
	nodes[1].claims.last.Store(nil) // as if the quarantine period (claimHold) had expired
	for id := raft.NodeID(2); id <= 3; id++ {
		nodes[id] = joinTCP(t, id, t.TempDir(), peers[id])
		changeMembers(t, nodes, MemberChange{Op: "add", ID: id, Peer: peers[id]})
		changeMembers(t, nodes, MemberChange{Op: "promote", ID: id})
	}
	eventually(t, "node 3 has the key", func() bool { return keysOf(t, nodes[3])["k"] == "v" })
}

func TestNotReadyReasonReportsInvalidCertificate(t *testing.T) {
	n := startCluster(t, 3, func(*Config) {})[1]
	s, issued := n.replica.Status(), time.Now()
	status := Status{Identity: &identity.Status{NotBefore: issued, NotAfter: issued.Add(time.Hour)}}
	for after, want := range map[time.Duration]string{-time.Minute: "not valid before", 2 * time.Hour: "expired at"} {
		if got := n.notReady(&s, &status, issued.Add(after)); !strings.Contains(got, want) {
			t.Errorf("%v after the certificate was issued: got the reason %q, want %q", after, got, want)
		}
	}
}

func TestPeerWithOtherStateMachineIsRefused(t *testing.T) {
	t.Parallel()
	peers := freshPeers(t, 1, 3)
	nodes := map[raft.NodeID]*Node{}
	for id, machine := range map[raft.NodeID]string{1: MachineMem, 2: MachinePebble} {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: t.TempDir(), Peers: peers, Machine: machine})
	}
	awaitLeader(t, nodes)
	null := startTCPNode(t, Config{Node: 3, DataDir: t.TempDir(), Peers: peers, Machine: MachineNull})
	awaitNotReady(t, null, "different state machines")
	if last := null.replica.Status().LastIndex; last != 0 {
		t.Errorf("the node with the null state machine accepted %d entries, want 0", last)
	}
}

// The check must happen at startup, because a single-node cluster has no peer that could refuse the node.
func TestNullStateMachineRefusesDirectoryWithKeys(t *testing.T) {
	t.Parallel()
	for _, machine := range []string{MachinePebble, MachineMem, MachineNull} {
		c := Config{Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1), Machine: machine}
		n := awaitLeader(t, map[raft.NodeID]*Node{1: startTCPNode(t, c)})
		client := dial(t, n.ClientAddr())
		client.sendLines("SET k v")
		client.expect("+OK")
		if err := errors.Join(n.replica.Compact(t.Context()), n.Abort()); err != nil {
			t.Fatal(err)
		}
		c = n.config
		c.Machine, c.ClientListener, c.AdminListener, c.known = MachineNull, nil, nil, nil
		n, err := Start(c)
		if refused := errors.As(err, new(ConfigError)); refused != (machine != MachineNull) {
			t.Errorf("null state machine after %s: got %v, want a ConfigError only if the state machine changed", machine, err)
		}
		if err == nil {
			abort(t, n)
		}
	}
}

func TestStateMachineKindCompatibility(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{kv.Kind, "kv/1", true}, {kv.Kind, "", true}, {"own", "own/counter/1", true},
		{kv.Kind, "kv/2", false}, {kv.Kind, "null", false}, {kv.Kind, "own", false}, {"own/a/1", "own/a/2", false},
	} {
		if compatibleMachines(c.a, c.b) != c.want || compatibleMachines(c.b, c.a) != c.want {
			t.Errorf("compatibleMachines(%q, %q): want %v in both argument orders", c.a, c.b, c.want)
		}
	}
}

// appendDropper drops the MsgAppend messages to one node.
type appendDropper struct {
	replica.Transport
	to *atomic.Uint64
}

func (l *appendDropper) Send(m raft.Message) bool {
	return (m.Kind != raft.MsgAppend || uint64(m.To) != l.to.Load()) && l.Transport.Send(m)
}
