package main

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/raftmark/raftmark/cmd/raftmark/internal/localcluster"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/server"
)

func TestLocalClusterSurvivesClosedOutputPipe(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	p := startWithClosedOutput(t, dir, "cluster", "up", "-n", "1", "--set", "wal_prime_bytes=-1")
	var adminAddr string
	p.awaitWhileRunning(t, "the cluster is up", func() bool {
		state, ok, _ := localcluster.Read(filepath.Join(dir, clusterDirDefault))
		if ok {
			adminAddr = state.Nodes[0].Admin
		}
		return ok
	})

	node := &faultyNode{t: t, config: server.Config{AdminListen: adminAddr}}
	if err := syscall.Kill(node.status().PID, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}

	isReady := func() bool { return strings.HasPrefix(readiness(server.Peer{Admin: adminAddr}), "ok") }
	p.awaitWhileRunning(t, "the node is down", func() bool { return !isReady() })
	p.awaitWhileRunning(t, "the node is restarted", isReady)
}

// Restarting the only node without its data directory would replace the lost cluster with an empty one.
func TestLocalClusterDoesNotRestartANodeWithoutItsData(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	need.Cluster(t) // before the cleanup, so that the cluster stops first
	t.Cleanup(func() { runAsProcess(t, dir, 0, nil, "cluster", "down") })

	runAsProcess(t, dir, 0, nil, "cluster", "up", "-n", "1", "--detach", "--set", "wal_prime_bytes=-1")
	dataDir := filepath.Join(dir, clusterDirDefault, "node-1", "data")
	if err := os.Rename(dataDir, dataDir+".old"); err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "the supervisor logs that it does not restart the node", func() bool {
		text, _ := os.ReadFile(filepath.Join(dir, clusterDirDefault, localcluster.LogFile))
		return strings.Contains(string(text), "node 1 is not restarted")
	})
	if err := os.Rename(dataDir+".old", dataDir); err != nil {
		t.Fatal(err)
	}

	poll.Until(t, "the node is restarted with its data", func() bool {
		code, _, _ := runInProcess(t.Context(), "cluster", "status", "--dir", filepath.Join(dir, clusterDirDefault))
		return code == 0
	})
}
