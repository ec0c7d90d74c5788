package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/transport"
)

// lockedBuffer is a log output that is safe for concurrent use.
type lockedBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) count(substring string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Count(b.text.String(), substring)
}

// awaitIncarnation waits until all other nodes have recorded the given incarnation of node id.
func awaitIncarnation(t *testing.T, nodes map[raft.NodeID]*Node, id raft.NodeID, incarnation int) {
	t.Helper()
	poll.Until(t, fmt.Sprintf("all nodes record incarnation %d of node %d", incarnation, id), func() bool {
		for peerID, n := range nodes {
			text, err := os.ReadFile(filepath.Join(n.Config().DataDir, "PEERS"))
			if peerID == id || err != nil {
				continue
			}
			recorded := false
			for line := range strings.Lines(string(text)) {
				words := strings.Fields(line)
				recorded = recorded || (len(words) == 4 && words[0] == fmt.Sprintf("%d:", id) &&
					words[2] == fmt.Sprint(incarnation))
			}
			if !recorded {
				return false
			}
		}
		return true
	})
}

// A node whose data directory is rolled back to an earlier incarnation (an earlier run of the node) has lost its later
// votes and acknowledgements. The peers refuse the node and keep serving clients. The node reports the reason and
// quarantines itself.
func TestRolledBackNodeIsRefused(t *testing.T) {
	nodes, peers := startTCPCluster(t, 3)
	_, follower := leaderOf(nodes)
	id := follower.config.Node
	config := follower.Config()
	awaitIncarnation(t, nodes, id, 1)
	stop := func(n *Node) {
		t.Helper()
		if err := n.Stop(context.Background()); err != nil {
			t.Fatal(err)
		}
		delete(nodes, id)
	}

	backup := filepath.Join(t.TempDir(), "backup")
	stop(follower)
	if err := os.CopyFS(backup, os.DirFS(config.DataDir)); err != nil {
		t.Fatal(err)
	}

	nodes[id] = startTCPNode(t, Config{Node: id, DataDir: config.DataDir, Peers: peers})
	awaitIncarnation(t, nodes, id, 2)
	stop(nodes[id])
	if err := errors.Join(os.RemoveAll(config.DataDir), os.CopyFS(config.DataDir, os.DirFS(backup))); err != nil {
		t.Fatal(err)
	}

	restoredConfig := config
	restoredConfig.ClientListener = nil
	restoredConfig.AdminListener = nil
	if _, err := startOnFreedPorts(t, restoredConfig); !IsConfig(err) || !errors.Is(err, storage.ErrCopied) ||
		!strings.Contains(err.Error(), "--adopt-copied-dir") || !strings.Contains(err.Error(), "with a new ID") {
		t.Fatalf("Start on a copied directory: got %v, want ErrCopied with advice to adopt the directory or use a new ID",
			err)
	}

	var log lockedBuffer
	rolledBackNode := startTCPNode(t, Config{
		Node:           id,
		DataDir:        config.DataDir,
		Peers:          peers,
		AdoptCopiedDir: true,
		Logger:         slog.New(slog.NewTextHandler(&log, nil)),
	})

	poll.Until(t, "/readyz reports the rollback", func() bool {
		code, text := adminGet(t, rolledBackNode, "/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(text, "was rolled back or copied")
	})
	poll.Until(t, "the node is quarantined", func() bool { return log.count("node quarantined") == 1 })
	if rolledBackNode.quarantine.Send(raft.Message{Kind: raft.MsgVote, From: id, To: id%3 + 1}) {
		t.Error("the quarantined node sent a message")
	}

	s := rolledBackNode.Status()
	if s.Adoptions != 1 || s.Transport.RefusedBy["life"] == 0 || s.Raft.Role == raft.Leader.String() {
		t.Errorf("rolled-back node: got %d adoptions, refusals %v, role %s; want 1 adoption, a \"life\" refusal, not leader",
			s.Adoptions, s.Transport.RefusedBy, s.Raft.Role)
	}
	if log.count("copied data directory adopted") != 1 {
		t.Error("the adoption of the directory was not logged")
	}

	poll.Until(t, "a peer reports the refusal", func() bool {
		for _, n := range nodes {
			for _, refusedPeer := range n.Status().Refused {
				if refusedPeer.Node == id && strings.Contains(refusedPeer.Err, "does not descend from 2") {
					_, metrics := adminGet(t, n, "/metrics")
					return strings.Contains(metrics, "raftmark_refused_peers 1\n") &&
						strings.Contains(metrics, `raftmark_transport_refusals_total{reason="life"}`)
				}
			}
		}
		return false
	})

	_, metrics := adminGet(t, rolledBackNode, "/metrics")
	for _, want := range []string{`raftmark_transport_refused_by_total{reason="life"}`, "raftmark_adoptions 1\n"} {
		if !strings.Contains(metrics, want) {
			t.Errorf("the metrics of the refused node lack %s", want)
		}
	}

	w := startWriter(t, peers, 1)
	before := w.count()
	poll.Until(t, "the other nodes acknowledge writes", func() bool { return w.count() > before+10 })
	w.stopAndVerify(t, awaitLeader(t, nodes))
}

// The gate checks the identity of connecting peers. It logs repeated refusals of the same peer only once per
// incarnation.
func TestGateLogsRefusalOncePerIncarnation(t *testing.T) {
	var log lockedBuffer
	g, err := openGate(Config{
		Node:    1,
		DataDir: lockedDataDir(t),
		Peers:   map[raft.NodeID]Peer{1: {}, 2: {}},
		Logger:  slog.New(slog.NewTextHandler(&log, nil)),
	})
	if err != nil {
		t.Fatal(err)
	}

	checkHandshake := func(incarnation, nonce uint64, want transport.Refusal) {
		t.Helper()
		err := g.admitHandshake(transport.Handshake{Node: 2, Disk: 20, Incarnation: incarnation, Nonce: nonce})
		if got := transport.ReasonOf(err); got != want {
			t.Errorf("handshake of incarnation %d with nonce %d: got %v, want %v", incarnation, nonce, err, want)
		}
	}

	checkHandshake(7, 70, transport.RefusedNone)
	for range 3 {
		checkHandshake(7, 71, transport.RefusedIncarnation)
	}

	checkHandshake(6, 60, transport.RefusedIncarnation)
	if refusedPeers := g.list(); len(refusedPeers) != 1 || refusedPeers[0].Count != 4 ||
		refusedPeers[0].Incarnation != 6 || refusedPeers[0].Disk != 20 {
		t.Errorf("got the refused peers %+v, want one peer in incarnation 6 with four refusals", refusedPeers)
	}
	if n := log.count("peer refused"); n != 2 {
		t.Errorf("got %d log lines about refusals, want one for each of the two incarnations", n)
	}

	checkHandshake(7, 70, transport.RefusedNone)
	if n := log.count("peer admitted again"); n != 1 || len(g.list()) != 0 {
		t.Errorf("got %d log lines about the readmission and the refused peers %+v, want one line and no peers", n, g.list())
	}

	checkHandshake(7, 0, transport.RefusedUndecided)
	if err := g.admitHandshake(transport.Handshake{Node: 2, Disk: 21, Incarnation: 8,
		Nonce: 1}); transport.ReasonOf(err) !=
		transport.RefusedDisk {
		t.Errorf("handshake with another disk ID: got %v, want %v", err, transport.RefusedDisk)
	}
}

// When a non-member becomes a member, the gate records its latest incarnation.
func TestGateRecordsLatestIncarnationOfNewMember(t *testing.T) {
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

	first := storage.IncarnationID{Disk: 30, Incarnation: 1, Nonce: 11}
	second := storage.IncarnationID{Disk: 30, Incarnation: 2, Nonce: 12, Previous: []uint64{11}}
	for _, incarnation := range []storage.IncarnationID{first, second} {
		if err := g.admit(3, incarnation); err != nil {
			t.Fatal(err)
		}
	}

	members := raft.Configuration{Members: []raft.Member{{ID: 1, Voter: true}, {ID: 3, Voter: true}}}
	if err := g.follow(members); err != nil {
		t.Fatal(err)
	}
	if g, err = openGate(c); err != nil {
		t.Fatal(err)
	}
	if err := g.admit(3, first); !errors.Is(err, storage.ErrRolledBack) {
		t.Errorf("first incarnation: got %v, want ErrRolledBack", err)
	}
	if err := g.admit(3, second); err != nil {
		t.Errorf("second incarnation: %v", err)
	}
}
