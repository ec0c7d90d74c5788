package server

import (
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// An address in the log is permanent, so it is validated before it is proposed.
func TestUnusableAddressesAreRefused(t *testing.T) {
	nodes, peers := startTCPCluster(t, 1)
	unusedPeer := freshPeers(t, 2, 2)[2]
	editedPeer := func(change func(*Peer)) Peer {
		p := unusedPeer
		change(&p)
		return p
	}

	for _, c := range []struct {
		peer Peer
		want string
	}{
		{editedPeer(func(p *Peer) { p.Peer = "0.0.0.0:7101" }), "changes[0].peer: "},
		{editedPeer(func(p *Peer) { p.Peer = "127.0.0.1:0" }), "changes[0].peer: "},
		{editedPeer(func(p *Peer) { p.Client = "[::]:7001" }), "changes[0].client: "},
		{editedPeer(func(p *Peer) { p.Peer = "192.0.2.1:7101" }), "without an identity"},
		{editedPeer(func(p *Peer) { p.Admin = "a,client=b:7201" }), "want addresses without commas"},
		{editedPeer(func(p *Peer) { p.Peer = peers[1].Peer }), "is an address of node 1"},
		{editedPeer(func(p *Peer) { p.Client = peers[1].Admin }), "is an address of node 1"},
		{editedPeer(func(p *Peer) { p.Client = p.Peer }), "is an address of node 2"},
	} {
		err := postJSON(t, nodes[1].AdminAddr(), "/members",
			MembersRequest{Changes: []MemberChange{{Op: "add", ID: 2, Peer: c.peer}}}, nil)
		var adminErr AdminError
		if !errors.As(err, &adminErr) || adminErr.Code != codeBadRequest || !strings.Contains(adminErr.Err, c.want) {
			t.Errorf("%+v: got %v, want %q", c.peer, err, c.want)
		}
	}

	if membership := nodes[1].Status().Raft.Members; membership.LastID != 1 {
		t.Errorf("got the members %+v, want only node 1", membership)
	}
}

// An uncommitted configuration may be rolled back. The transport must therefore know the members of both the committed
// and the latest configuration.
func TestTransportKnowsTheMembersOfBothConfigurations(t *testing.T) {
	member := func(id raft.NodeID, address string) raft.Member {
		return raft.Member{ID: id, Voter: true, Address: Peer{Peer: address}.Encode()}
	}
	n := &Node{config: Config{Node: 1, Transport: TransportTCP, Logger: slog.New(slog.DiscardHandler)}}
	n.settingsCheck = newSettingsCheck(n.config, storage.Cluster{})
	self := member(1, "127.0.0.1:1")
	second := member(2, "127.0.0.1:2")
	third := member(3, "127.0.0.1:3")
	fourth := member(4, "h:4")
	peers, removedUpTo := n.transportPeers(&raft.Status{
		Committed:     raft.Configuration{Members: []raft.Member{self, second}, LastID: 2},
		Configuration: raft.Configuration{Members: []raft.Member{self, third, fourth}, LastID: 4},
	})
	want := map[raft.NodeID]string{2: "127.0.0.1:2", 3: "127.0.0.1:3"} // node 4 is omitted: its address is not on loopback
	if !maps.Equal(peers, want) || removedUpTo != 2 {
		t.Errorf("got the peers %v and removedUpTo %d, want %v and 2", peers, removedUpTo, want)
	}
}

// The gate, which checks the identity of connecting peers, does not bind the node ID of a non-member to a disk ID. It
// records the disk ID in the PEERS file only once the node becomes a member.
func TestDiskIDIsRecordedWhenNodeBecomesMember(t *testing.T) {
	c := Config{
		Node:    1,
		DataDir: lockedDataDir(t),
		Peers:   map[raft.NodeID]Peer{1: {}, 2: {}},
		Logger:  slog.New(slog.DiscardHandler),
	}

	open := func() *gate {
		g, err := openGate(c)
		if err != nil {
			t.Fatal(err)
		}
		return g
	}

	g := open()
	admit := func(node raft.NodeID, disk uint64, want error) {
		t.Helper()
		incarnation := storage.IncarnationID{Disk: disk, Incarnation: 1, Nonce: disk}
		if err := g.admit(node, incarnation); !errors.Is(err, want) {
			t.Errorf("node %d with disk %d: got %v, want %v", node, disk, err, want)
		}
	}

	initialPeersFile := readFile(t, filepath.Join(c.DataDir, "PEERS"))
	admit(3, 30, nil)
	admit(3, 31, nil)
	if peersFile := readFile(t, filepath.Join(c.DataDir, "PEERS")); peersFile != initialPeersFile {
		t.Errorf("a non-member was recorded in PEERS:\n%s", peersFile)
	}

	admit(2, 20, nil)
	admit(2, 21, storage.ErrOtherDisk)
	for node := raft.NodeID(100); node < 100+2*nonMembersMax; node++ {
		admit(node, 1, nil)
	}
	if n := len(g.nonMembers); n > nonMembersMax {
		t.Errorf("%d non-members are tracked, want at most %d", n, nonMembersMax)
	}

	admit(3, 32, nil)
	member := func(id raft.NodeID) raft.Member { return raft.Member{ID: id, Voter: true} }
	err := g.follow(raft.Configuration{Members: []raft.Member{member(1), member(3)}},
		raft.Configuration{Members: []raft.Member{member(1), member(4)}})
	if err != nil {
		t.Fatal(err)
	}

	admit(4, 40, nil)
	for range 2 {
		admit(3, 31, storage.ErrOtherDisk)
		admit(3, 32, nil)
		admit(4, 41, storage.ErrOtherDisk)
		g = open()
	}
}
