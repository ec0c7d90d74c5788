package server

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

func chmodForTest(t *testing.T, path string, mode fs.FileMode) {
	t.Helper()
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

func wantMode(t *testing.T, path string, want fs.FileMode) {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := info.Mode().Perm(); got != want {
		t.Errorf("%s: got the mode %#o, want %#o", path, got, want)
	}
}

func TestNodeClosesExistingDataOnlyAfterAcceptingIt(t *testing.T) {
	for _, engine := range []string{StoragePebble, StorageSegments} {
		dir := t.TempDir()
		otherDisk := t.TempDir()
		if err := os.Symlink(otherDisk, storage.LogDir(dir)); err != nil {
			t.Fatal(err)
		}

		start := func() *Node {
			return startCluster(t, 1, func(c *Config) {
				c.DataDir = dir
				c.LogStorage = engine
			})[1]
		}
		first := start()
		if err := first.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}

		parts := []string{otherDisk, storage.MachineDir(dir), storage.SnapshotDir(dir)}
		for _, part := range append(parts, dir) {
			chmodForTest(t, part, 0o755)
		}

		stranger := Config{Node: 2, DataDir: dir, LogStorage: engine, Peers: map[raft.NodeID]Peer{2: {Peer: "127.0.0.1:0"}}}
		if node, err := Start(stranger); err == nil {
			_ = node.Abort()
			t.Fatal("node 2 has started in the directory of node 1")
		}
		for _, part := range parts {
			wantMode(t, part, 0o755)
		}

		start()
		wantMode(t, dir, 0o755)
		for _, part := range parts {
			wantMode(t, part, 0o700)
		}
	}
}

func TestFilesBecomePrivateInADirectoryOfAnotherUser(t *testing.T) {
	mount := t.TempDir()
	data := filepath.Join(mount, "000001.log")
	outside := secretFile(t, "not the node's")
	if err := errors.Join(os.WriteFile(data, nil, 0o600), os.Symlink(outside, filepath.Join(mount, "link"))); err != nil {
		t.Fatal(err)
	}
	chmodForTest(t, mount, 0o775)
	chmodForTest(t, data, 0o664)
	chmodForTest(t, outside, 0o644)

	err := makePrivate(mount, func(path string, mode fs.FileMode) error {
		if path == mount {
			return fs.ErrPermission
		}
		return os.Chmod(path, mode)
	})
	if err != nil {
		t.Fatal(err)
	}

	wantMode(t, data, 0o600)
	wantMode(t, outside, 0o644)
}
