package server

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	statemachine "github.com/raftmark/raftmark/machine"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/backup"
	"github.com/raftmark/raftmark/storage"
)

// setKey retries a write on each node until one acknowledges it. It fails only if ctx is done.
func setKey(ctx context.Context, key, value string, nodes ...*Node) error {
	for ctx.Err() == nil {
		for _, n := range nodes {
			if _, err := n.replica.ProposeWait(ctx, kv.AppendSet(nil, []byte(key), []byte(value), 0)); err == nil {
				return nil
			}
		}
		_, _ = nodes[0].replica.ReadIndex(ctx) // waits for a leader
	}
	return ctx.Err()
}

func mustSetKey(t *testing.T, key, value string, nodes ...*Node) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	if err := setKey(ctx, key, value, nodes...); err != nil {
		t.Fatal(err)
	}
}

// dumper is a state machine that lists its keys and values.
type dumper interface {
	Dump(func(key, value []byte) error) (raft.Index, error)
}

// keysOf returns the keys and values of a node after a linearizable read.
func keysOf(t *testing.T, n *Node) map[string]string {
	t.Helper()
	poll.Until(t, "a read is confirmed", func() bool { _, err := n.replica.ReadIndex(t.Context()); return err == nil })
	keys := map[string]string{}
	_, err := n.machine.(dumper).Dump(func(key, value []byte) error { keys[string(key)] = string(value); return nil })
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// downloadBackup fetches a backup through the admin port, and returns the path of its file.
func downloadBackup(t *testing.T, n *Node) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "backup")
	d := backup.Download{Admins: []string{n.AdminAddr()}, Timeout: waitLimit}
	if _, _, err := d.ToFile(t.Context(), path); err != nil {
		t.Fatal(err)
	}
	return path
}

// restoreTCPConfig restores a backup into a new data directory, and returns the configuration to pass to startTCPNode.
func restoreTCPConfig(t *testing.T, id raft.NodeID, peers map[raft.NodeID]Peer, backupPath, token string) Config {
	t.Helper()
	c := Config{Cluster: "test", Node: id, DataDir: t.TempDir(), Peers: peers, Machine: MachineMem}
	if _, err := Restore(t.Context(), c, RestoreOptions{From: backupPath, Token: token}); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestBackupUnderLoadSurvivesTheLossOfAllNodes(t *testing.T) {
	t.Parallel()
	oldNodes, peers := startTCPCluster(t, 3)
	var lastAckedKeys [4]atomic.Int64 // for each writer, the number of its last acknowledged key
	var writers sync.WaitGroup
	ctx, stopLoad := context.WithCancel(t.Context())
	defer func() { stopLoad(); writers.Wait() }()

	for w := range lastAckedKeys {
		writers.Go(func() {
			for i := int64(1); setKey(ctx, fmt.Sprint(w, "-", i), fmt.Sprint(i), oldNodes[1], oldNodes[2],
				oldNodes[3]) == nil; i++ {
				lastAckedKeys[w].Store(i)
			}
		})
	}

	poll.Until(t, "over 200 writes are acknowledged and the cluster has an ID",
		func() bool { return lastAckedKeys[0].Load() > 200 && oldNodes[1].ClusterID() != 0 })
	_, follower := leaderOf(oldNodes)
	var ackedBeforeBackup [len(lastAckedKeys)]int64
	for w := range ackedBeforeBackup {
		ackedBeforeBackup[w] = lastAckedKeys[w].Load()
	}

	backupPath := downloadBackup(t, follower)
	stopLoad()
	for _, n := range oldNodes {
		_ = n.Abort()
		if err := os.RemoveAll(n.config.DataDir); err != nil {
			t.Fatal(err)
		}
	}

	nodes := map[raft.NodeID]*Node{}
	for id := range peers {
		nodes[id] = startTCPNode(t, restoreTCPConfig(t, id, peers, backupPath, "first"))
	}

	mustSetKey(t, "after", "restore", nodes[1], nodes[2], nodes[3])
	// A new member can get the restored state only from a snapshot.
	newPeers := freshPeers(t, 4, 4)
	nodes[4] = startTCPNode(t, Config{Node: 4, DataDir: t.TempDir(), Peers: newPeers, Join: true})
	changeMembers(t, nodes, MemberChange{Op: "add", ID: 4, Peer: newPeers[4]})

	for id, n := range nodes {
		keys := keysOf(t, n)
		for w, lastKey := range ackedBeforeBackup {
			for i := int64(1); i <= lastKey; i++ {
				if key := fmt.Sprint(w, "-", i); keys[key] != fmt.Sprint(i) {
					t.Fatalf("node %d: key %s has the value %q, want the value that was acknowledged before the backup", id, key,
						keys[key])
				}
			}
		}
		poll.Until(t, "the node has the new cluster ID", func() bool { return n.ClusterID() == nodes[1].ClusterID() })
		if keys["after"] != "restore" || n.ClusterID() == oldNodes[1].ClusterID() {
			t.Errorf("node %d: got the value %q, cluster ID %v; want \"restore\" and an ID other than %v", id, keys["after"],
				n.ClusterID(), oldNodes[1].ClusterID())
		}
	}
}

// A node without a quorum may lack acknowledged writes.
func TestBackupNeedsAQuorum(t *testing.T) {
	t.Parallel()
	nodes, _ := startTCPCluster(t, 3)
	mustSetKey(t, "k", "v", nodes[1], nodes[2], nodes[3])
	keysOf(t, nodes[1])
	_, _ = nodes[2].Abort(), nodes[3].Abort()
	if index, err := nodes[1].Backup(t.Context(), io.Discard); err == nil {
		t.Errorf("got a backup up to index %d without a quorum, want an error", index)
	}
}

// largeSnapshotMachine is a state machine whose snapshot does not fit in the socket buffers.
type largeSnapshotMachine struct{ countMachine }

func (*largeSnapshotMachine) Save() ([]byte, error) { return make([]byte, 24<<20), nil }

func TestStalledBackupsBlockNeitherWritesNorShutdown(t *testing.T) {
	t.Parallel()
	c := singleNodeConfig(t.TempDir(), false)
	c.AdminListener = listen(t)
	c.OpenMachine = func(dir string) (replica.Machine, error) { return statemachine.Open(dir, &largeSnapshotMachine{}) }
	n := startSingleLeader(t, c)
	for i := range backupsMax + 1 {
		r, err := http.Post("http://"+n.AdminAddr()+"/backup", "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = r.Body.Close() }() // the body stays unread, which stalls the backup
		if busy := r.StatusCode == http.StatusServiceUnavailable; busy != (i == backupsMax) {
			t.Errorf("backup %d: got the status %s, want 503 only for the backup that exceeds backupsMax", i+1, r.Status)
		}
	}

	mustSetKey(t, "k", "v", n)
	go func() { _ = n.Abort() }()
	select {
	case <-n.Done():
	case <-time.After(backupStallMax / 2):
		t.Error("Abort is blocked by the stalled backups")
	}
}

// startSingleLeader starts a single-node cluster, and waits until the node is the leader.
func startSingleLeader(t *testing.T, c Config) *Node {
	t.Helper()
	c.WALPrimeBytes = storage.WALPrimeOff
	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Abort() })
	poll.Until(t, "the node is the leader and has a cluster ID",
		func() bool { return n.Status().IsLeader() && n.ClusterID() != 0 })
	return n
}

func backUpToFile(t *testing.T, n *Node) string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "backup"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	if _, err := n.Backup(t.Context(), file); err != nil {
		t.Fatal(err)
	}
	return file.Name()
}
