package server

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/storage"
)

// runAndCompact runs a node, writes a key and compacts the log, so that only the state machine has the key.
func runAndCompact(t *testing.T, c Config) {
	t.Helper()
	c.Raft.SnapshotKeepEntries = 1
	n, err := Start(c)
	if err != nil {
		t.Fatal(err)
	}
	awaitRead(t, n.Replica())
	_, err = n.Replica().ProposeWait(t.Context(), kv.AppendIncr(nil, []byte("n")))
	if err := errors.Join(err, n.Replica().Compact(t.Context()), n.Stop(t.Context())); err != nil {
		t.Fatal(err)
	}
}

// checkStartRefused checks that Start fails with an error that contains text, and changes no file below dir.
func checkStartRefused(t *testing.T, c Config, dir, text string) {
	t.Helper()
	readFiles := func() map[string]string {
		files := map[string]string{}
		if err := filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
			var data []byte
			if err == nil && !entry.IsDir() {
				data, err = os.ReadFile(name)
			}
			files[name] = string(data)
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return files
	}

	before := readFiles()
	n, err := Start(c)
	if err == nil {
		_ = n.Abort()
	}
	if unchanged := maps.Equal(before, readFiles()); err == nil || !strings.Contains(err.Error(), text) || !unchanged {
		t.Errorf("got the error %v, files unchanged: %v; want an error with %q and unchanged files", err, unchanged, text)
	}
}

func TestFailedStartLeavesStateMachineFilesUnchanged(t *testing.T) {
	t.Parallel()
	c := singleNodeConfig(t.TempDir(), false)
	runAndCompact(t, c)
	dir := storage.MachineDir(c.DataDir)
	if err := os.Truncate(filepath.Join(dir, "MANIFEST-000001"), 39); err != nil { // keeps only the first record
		t.Fatal(err)
	}

	checkStartRefused(t, c, dir, "the log is compacted up to")

	// A crash during the installation of a snapshot also leaves the log ahead of the state machine. checkState must accept
	// that case, which it recognizes by the received snapshot file.
	if err := os.WriteFile(filepath.Join(storage.SnapshotDir(c.DataDir), "received.snap"), nil, 0o600); err != nil {
		t.Fatal(err)
	}

	var p parts
	c = c.WithDefaults()
	if err := p.openLog(c); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(p.checkState(c), p.close()); err != nil {
		t.Errorf("checkState with a received snapshot: %v", err)
	}
}

func TestInMemoryLogRefusesDirectoryWithDurableLog(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{StoragePebble, StorageSegments} {
		c := singleNodeConfig(t.TempDir(), false)
		c.LogStorage = kind
		runAndCompact(t, c)
		c.LogStorage = StorageMem
		checkStartRefused(t, c, c.DataDir, "--log-storage "+kind)
	}
}
