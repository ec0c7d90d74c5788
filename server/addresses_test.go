package server

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/transport"
)

// joinTCP starts a node that joins an existing cluster over TCP. It is configured with its own addresses only.
func joinTCP(t *testing.T, id raft.NodeID, dir string, addrs Peer) *Node {
	t.Helper()
	return startTCPNode(t, Config{Node: id, DataDir: dir, Join: true, Peers: map[raft.NodeID]Peer{id: addrs}})
}

func abortNodes(t *testing.T, nodes ...*Node) {
	t.Helper()
	for _, n := range nodes {
		if err := n.Abort(); err != nil {
			t.Fatal(err)
		}
	}
}

// awaitAddresses waits until the committed configuration of every node has the addresses in want.
func awaitAddresses(t *testing.T, nodes map[raft.NodeID]*Node, want map[raft.NodeID]Peer) {
	t.Helper()
	poll.Until(t, "the configuration has the current addresses", func() bool {
		for _, n := range nodes {
			if !maps.Equal((&Config{}).peersOf(n.replica.Status().Committed, nil), want) {
				return false
			}
		}
		return true
	})
}

// All members restart on new addresses, so the first log entries contain outdated addresses. A new node must be able to
// join, although it replays those entries.
func TestNodeJoinsAfterAllMembersMoved(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	nodes, _ := startTCPCluster(t, 2)
	peers := freshPeers(t, 1, 3)
	thirdPeer := peers[3]
	delete(peers, 3)
	changeMembers(t, nodes, MemberChange{Op: "priority", ID: 1}) // appends a configuration entry with the old addresses
	abortNodes(t, nodes[1], nodes[2])
	for id, n := range nodes {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: n.config.DataDir, Peers: peers})
	}

	awaitAddresses(t, nodes, peers)

	nodes[3], peers[3] = joinTCP(t, 3, t.TempDir(), thirdPeer), thirdPeer
	changeMembers(t, nodes, MemberChange{Op: "add", ID: 3, Peer: Peer{Peer: thirdPeer.Peer}})
	changeMembers(t, nodes, MemberChange{Op: "promote", ID: 3})
	awaitAddresses(t, nodes, peers)
	if got := nodes[3].peerOf(1); got != peers[1] {
		t.Errorf("address of node 1 as known to node 3: got %v, want %v", got, peers[1])
	}
}

// Node 2 restarts on new addresses, and the settings of node 1 stay unchanged. Node 2 is a learner, so it never
// initiates a Raft message.
func TestMemberAnnouncesItsNewAddress(t *testing.T) {
	t.Parallel()
	nodes, peers := startTCPCluster(t, 1)
	addrs := freshPeers(t, 2, 3)
	nodes[2] = joinTCP(t, 2, t.TempDir(), addrs[2])
	changeMembers(t, nodes, MemberChange{Op: "add", ID: 2, Peer: addrs[2]})
	poll.Until(t, "the learner has caught up", func() bool { return nodes[2].Status().Ready && nodes[2].ClusterID() != 0 })
	abortNodes(t, nodes[2])
	nodes[2], peers[2] = joinTCP(t, 2, nodes[2].config.DataDir, addrs[3]), addrs[3]
	awaitAddresses(t, nodes, peers)
}

// The log starts with a removed member whose address is not on loopback, so plaintext TCP must not dial it.
func TestNodeStartsWithUndialableAddressOfRemovedMember(t *testing.T) {
	c := Config{Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1)}
	oldConfiguration := c.initialConfiguration()
	oldConfiguration.Members = append(oldConfiguration.Members,
		raft.Member{ID: 2, Voter: true, Address: "peer=gone.invalid:1"})
	oldConfiguration.LastID = 2
	newConfiguration := raft.Configuration{Members: oldConfiguration.Members[:1], LastID: 2}
	log, err := pebble.Open(storage.Options{Dir: c.DataDir, Cluster: "test", Node: 1, Sync: storage.SyncNone})
	if err != nil {
		t.Fatal(err)
	}
	_, err = log.Load()
	err = errors.Join(err, log.Compact(raft.Snapshot{Configuration: oldConfiguration}))
	wait, appendErr := log.Append(&raft.HardState{Term: 1, Commit: 1},
		[]raft.Span{{Entries: []raft.Entry{{Term: 1, Kind: raft.EntryConfig, Data: newConfiguration.AppendTo(nil)}}}})
	if err := errors.Join(err, appendErr, wait(), log.Close()); err != nil {
		t.Fatal(err)
	}
	awaitLeader(t, map[raft.NodeID]*Node{1: startTCPNode(t, c)})
}

// The learner has caught up with the leader, but has a wrong address for node 2.
func TestPromotionNeedsConnectionsToTheVoters(t *testing.T) {
	need.FullSuite(t)
	nodes, _ := startTCPCluster(t, 3)
	extraPeers := freshPeers(t, 4, 5)
	changeMembers(t, nodes, MemberChange{Op: "priority", ID: 1, Priority: 1})
	poll.Until(t, "node 1 is the leader", func() bool {
		if leader := awaitLeader(t, nodes); leader != nodes[1] {
			_ = leader.replica.Transfer(t.Context(), 1) // retried on failure
		}
		return nodes[1].Status().IsLeader()
	})

	nodes[4] = startTCPNode(t, Config{
		Node:    4,
		DataDir: t.TempDir(),
		Join:    true,
		Peers:   map[raft.NodeID]Peer{4: extraPeers[4], 2: extraPeers[5]},
	})

	changeMembers(t, nodes, MemberChange{Op: "add", ID: 4, Peer: extraPeers[4]})
	promote := MemberChange{Op: "promote", ID: 4}
	poll.Until(t, "the promotion is refused with an error that names node 2", func() bool {
		request := MembersRequest{Changes: []MemberChange{promote}}
		err := postJSON(t, awaitLeader(t, nodes).AdminAddr(), "/members", request, &MembersAnswer{})
		if err == nil {
			t.Fatal("node 4 was promoted although it cannot reach node 2")
		}
		return strings.Contains(err.Error(), "and node 2 (")
	})

	awaitNotReady(t, nodes[4], "voters [2] in one direction only")
	abortNodes(t, nodes[2]) // a voter that is down must not block its replacement
	delete(nodes, 2)
	if got := changeMembers(t, nodes, promote).Configuration; got != "1 2 3 4" {
		t.Errorf("members after the promotion: got %s, want 1 2 3 4", got)
	}
}

// Node 2 announces private addresses that are valid only behind its NAT. The private addresses must not replace the
// working addresses in the log.
func TestAnnouncedAddressDoesNotReplaceWorkingAddress(t *testing.T) {
	addressesInLog := Peer{Peer: "host:1", Client: "host:2"}
	privateAddresses := Peer{Peer: "172.17.0.2:1", Client: "172.17.0.2:2"}
	configuration := raft.Configuration{Members: []raft.Member{{ID: 2, Voter: true, Address: addressesInLog.Encode()}}}
	for _, self := range []raft.NodeID{1, 2} {
		c := Config{Node: self, Peers: map[raft.NodeID]Peer{self: privateAddresses}}
		s := newSettingsCheck(c, storage.Cluster{Joined: true})
		announced := transport.ClusterInfo{Addresses: privateAddresses.Encode()}
		s.noteAddresses(transport.Handshake{Node: 2, ClusterInfo: announced}, true)
		if changes := c.addressChanges(configuration, s.announced()); len(changes) > 0 {
			t.Errorf("node %d as the leader: got the address changes %v, want none", self, changes)
		}
		if got := c.peersOf(configuration, s.announced())[2]; self == 1 && got != addressesInLog {
			t.Errorf("address of node 2 as known to node 1: got %v, want %v", got, addressesInLog)
		}
	}
}

// The operator adds node 2 with the client address of a proxy on node 2's host. The addresses that node 2 announces
// must not replace the proxy's address.
func TestAddressSetByOperatorIsKept(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	nodes, peers := startTCPCluster(t, 1)
	addrs := freshPeers(t, 2, 3)
	nodes[2] = joinTCP(t, 2, t.TempDir(), addrs[2])
	changeMembers(t, nodes, MemberChange{Op: "add", ID: 2, Peer: Peer{Peer: addrs[2].Peer, Client: "127.0.0.1:1"}})
	peers[2] = Peer{Client: "127.0.0.1:1"}.or(addrs[2])
	awaitAddresses(t, nodes, peers) // the admin address is the one that node 2 announced

	poll.Until(t, "the learner has caught up", func() bool { return nodes[2].Status().Ready && nodes[2].ClusterID() != 0 })
	abortNodes(t, nodes[2])
	nodes[2], peers[2] = joinTCP(t, 2, nodes[2].config.DataDir, addrs[3]), Peer{Client: "127.0.0.1:1"}.or(addrs[3])
	awaitAddresses(t, nodes, peers)

	poll.Until(t, "node 1 has forgotten the former addresses of node 2",
		func() bool { return nodes[1].settingsCheck.announced()[2].former == nil })
	changeMembers(t, nodes, MemberChange{Op: "address", ID: 2, Client: addrs[2].Client})
	peers[2] = Peer{Client: addrs[2].Client}.or(addrs[3])
	awaitAddresses(t, nodes, peers)
	poll.Until(t, "both nodes redirect to the new address", func() bool {
		return nodes[1].peerOf(2) == peers[2] && nodes[2].peerOf(2) == peers[2]
	})
	request := MembersRequest{Changes: []MemberChange{{Op: "address", ID: 1, Client: "127.0.0.1:2"}}}
	if err := postJSON(t, nodes[1].AdminAddr(), "/members", request, &MembersAnswer{}); err == nil {
		t.Error("changing an address that is set in the leader's settings succeeded, want an error")
	}
}

// The address change conflicts with the follower's settings. Only the leader validates changes, so the follower must
// reply with a redirect instead of a validation error.
func TestFollowerRedirectsAnAddressChange(t *testing.T) {
	_, follower := leaderOf(startCluster(t, 3, nil))
	request := MembersRequest{Changes: []MemberChange{{Op: "address", ID: 1, Client: "127.0.0.1:2"}}}
	var adminErr AdminError
	err := postJSON(t, follower.AdminAddr(), "/members", request, &MembersAnswer{})
	if !errors.As(err, &adminErr) || adminErr.Code != CodeNotLeader {
		t.Errorf("got %v, want the code %s", err, CodeNotLeader)
	}
}
