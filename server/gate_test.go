package server

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// lockedDataDir returns a locked data directory for node 1, as required by openGate. The gate is the component that
// checks the identity of connecting peers.
func lockedDataDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	claim, err := storage.NewClaim(storage.Options{Dir: dir, Cluster: "test", Node: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = claim.Close() })
	return dir
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// An error while writing the PEERS file stops the node, like any other disk error.
func TestPeersFileWriteErrorStopsTheNode(t *testing.T) {
	n := startSingle(t, nil)
	obstacle := filepath.Join(n.config.DataDir, "PEERS.tmp")
	if err := os.MkdirAll(filepath.Join(obstacle, "full"), 0o755); err != nil {
		t.Fatal(err)
	}

	handshake := transport.Handshake{Node: 1, Disk: 9, Incarnation: 1, Nonce: 5}
	if err := n.gate.admitHandshake(handshake); err == nil {
		t.Error("the peer was admitted although it could not be recorded")
	}
	if err := os.RemoveAll(obstacle); err != nil {
		t.Fatal(err)
	}
	if err := n.gate.admitHandshake(handshake); err == nil {
		t.Error("the failed write was retried")
	}

	awaitStorageFailure(t, n, PartPeers, syscall.ENOTEMPTY)
	if refusedPeers := n.gate.list(); len(refusedPeers) > 0 {
		t.Errorf("got the refused peers %+v, want none", refusedPeers)
	}
	if failureEvents := eventsOf(t, n.config.DataDir, EventStorageFailed); len(failureEvents) != 1 ||
		failureEvents[0].Part != PartPeers {
		t.Errorf("got the events %+v, want one that names PartPeers", failureEvents)
	}
}

// The PEERS file records the incarnation (one run of a node on its data directory) that was last seen for each peer.
// Without the file, a node could not detect that a member was rolled back.
func TestStartFailsWithoutPeersFile(t *testing.T) {
	n := startSingle(t, nil)
	config := n.Config()
	if err := n.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(config.DataDir, "PEERS")); err != nil {
		t.Fatal(err)
	}
	config.ClientListener = nil
	config.AdminListener = nil
	if _, err := Start(config); !IsStorage(err) || !errors.Is(err, storage.ErrCorrupt) ||
		!strings.Contains(err.Error(), "no PEERS") {
		t.Errorf("Start = %v, want ErrCorrupt for PEERS", err)
	}
}

// stalledPeerStore is a store of peer incarnations whose disk writes block until resume is closed.
type stalledPeerStore struct {
	record

	entered, resume chan struct{}
}

func (r stalledPeerStore) Admit(node raft.NodeID, incarnation storage.IncarnationID, member bool) error {
	if member {
		r.entered <- struct{}{}
		<-r.resume
	}
	return r.record.Admit(node, incarnation, member)
}

// The gate checks the identity of connecting peers. It must respond while a write to the PEERS file hangs, because
// /status and /metrics query the gate.
func TestGateRespondsWhilePeersFileWriteHangs(t *testing.T) {
	members := func(ids ...raft.NodeID) (c raft.Configuration) {
		for _, id := range ids {
			c.Members = append(c.Members, raft.Member{ID: id, Voter: true})
		}
		return c
	}

	incarnation := storage.IncarnationID{Disk: 3, Incarnation: 1, Nonce: 4}
	for name, operation := range map[string]func(*gate) error{
		"handshake of a member":       func(g *gate) error { return g.admit(2, incarnation) },
		"non-member becomes a member": func(g *gate) error { return g.follow(members(1, 2, 3)) },
	} {
		t.Run(name, func(t *testing.T) {
			g, err := openGate(Config{
				Node:    1,
				DataDir: lockedDataDir(t),
				Peers:   map[raft.NodeID]Peer{1: {}, 2: {}},
				Logger:  slog.New(slog.DiscardHandler),
			})
			if err != nil {
				t.Fatal(err)
			}
			if err := g.admit(3, incarnation); err != nil {
				t.Fatal(err)
			}

			stalledStore := stalledPeerStore{record: g.incarnations, entered: make(chan struct{}), resume: make(chan struct{})}
			g.incarnations = stalledStore
			done := make(chan error, 1)
			go func() { done <- operation(g) }()
			<-stalledStore.entered
			responded := make(chan struct{})
			go func() {
				_ = g.list()
				_ = g.admit(4, incarnation) // a non-member, which is not written to disk
				close(responded)
			}()

			select {
			case <-responded:
			case <-time.After(waitLimit):
				t.Error("the gate is blocked by the hung write")
			}

			close(stalledStore.resume)
			if err := <-done; err != nil {
				t.Error(err)
			}
		})
	}
}

// If a node becomes a member while the gate is admitting it as a non-member, the gate must still record that node in
// the PEERS file.
func TestGateRecordsNodeThatJoinsDuringAdmission(t *testing.T) {
	c := Config{
		Node:    1,
		DataDir: lockedDataDir(t),
		Peers:   map[raft.NodeID]Peer{1: {}},
		Logger:  slog.New(slog.DiscardHandler),
	}

	g, err := openGate(c)
	if err != nil {
		t.Fatal(err)
	}

	joiningStore := joiningPeerStore{
		record: g.incarnations,
		join: func() {
			if err := g.follow(raft.Configuration{Members: []raft.Member{{ID: 1}, {ID: 3}}}); err != nil {
				t.Error(err)
			}
		},
	}

	g.incarnations = joiningStore
	if err := g.admit(3, storage.IncarnationID{Disk: 3, Incarnation: 1, Nonce: 4}); err != nil {
		t.Fatal(err)
	}
	if text := readFile(t, filepath.Join(c.DataDir, "PEERS")); !strings.Contains(text, "\n3: 3 1 4\n") {
		t.Errorf("node 3 is not in PEERS:\n%s", text)
	}
	if len(g.nonMembers) > 0 {
		t.Errorf("got the non-members %+v, want none", g.nonMembers)
	}
}

// joiningPeerStore is a store of peer incarnations that calls join right after it has admitted a non-member.
type joiningPeerStore struct {
	record

	join func()
}

func (r joiningPeerStore) Admit(node raft.NodeID, incarnation storage.IncarnationID, member bool) error {
	err := r.record.Admit(node, incarnation, member)
	if !member {
		r.join()
	}
	return err
}

// The gate sees an inbound handshake twice: first with Proposed set, and again once the dialer has accepted this node.
// Here a leftover process of an old cluster, running on the same ports, presents a member's ID but never completes the
// handshake. The gate must not record that process in place of the real member, which connects later.
func TestGateDoesNotRecordProposedHandshake(t *testing.T) {
	c := Config{
		Node:    1,
		DataDir: lockedDataDir(t),
		Peers:   map[raft.NodeID]Peer{1: {}, 3: {}},
		Logger:  slog.New(slog.DiscardHandler),
	}

	g, err := openGate(c)
	if err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		name      string
		handshake transport.Handshake
		refusal   transport.Refusal
	}{
		{"leftover process", transport.Handshake{Node: 3, Disk: 7, Incarnation: 2, Nonce: 8, Proposed: true}, 0},
		{"member, proposed", transport.Handshake{Node: 3, Disk: 9, Incarnation: 1, Nonce: 4, Proposed: true}, 0},
		{"member, completed", transport.Handshake{Node: 3, Disk: 9, Incarnation: 1, Nonce: 4}, 0},
		{"leftover process again", transport.Handshake{Node: 3, Disk: 7, Incarnation: 2, Nonce: 8, Proposed: true},
			transport.RefusedDisk},
	} {
		if err := g.admitHandshake(step.handshake); transport.OwnReasonOf(err) != step.refusal {
			t.Errorf("%s: got %v, want the refusal %v", step.name, err, step.refusal)
		}
	}

	if text := readFile(t, filepath.Join(c.DataDir, "PEERS")); !strings.Contains(text, "\n3: 9 1 4\n") {
		t.Errorf("the member is not recorded:\n%s", text)
	}
	if refusedPeers := g.list(); len(refusedPeers) != 1 || refusedPeers[0].Disk != 7 {
		t.Errorf("got the refused peers %+v, want only the leftover process", refusedPeers)
	}

	// A node that runs on a copy of the member's data directory has the same incarnation number but another nonce. The
	// gate refuses that node and marks the member as forked, even if the handshake was only proposed.
	copyHandshake := transport.Handshake{Node: 3, Disk: 9, Incarnation: 1, Nonce: 5, Proposed: true}
	if err := g.admitHandshake(copyHandshake); err == nil {
		t.Error("a copy of the member was admitted")
	}
	if text := readFile(t, filepath.Join(c.DataDir, "PEERS")); !strings.Contains(text, "\n3: 9 1 4 forked\n") {
		t.Errorf("PEERS does not mark the member as forked:\n%s", text)
	}
}
