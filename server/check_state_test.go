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

// runAndCompact leaves a data directory whose state machine has the only copy of a key.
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

// refusedUnchanged checks that a start fails with the text, and changes nothing below dir.
func refusedUnchanged(t *testing.T, c Config, dir, text string) {
	t.Helper()
	read := func() map[string]string {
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
	before := read()
	n, err := Start(c)
	if err == nil {
		_ = n.Abort()
	}
	if same := maps.Equal(before, read()); err == nil || !strings.Contains(err.Error(), text) || !same {
		t.Errorf("got %v, same files: %v; want an error with %q and the same files", err, same, text)
	}
}

func TestFailedStartKeepsTheState(t *testing.T) {
	t.Parallel()
	c := oneNode(t.TempDir(), false)
	runAndCompact(t, c)
	dir := storage.MachineDir(c.DataDir)
	if err := os.Truncate(filepath.Join(dir, "MANIFEST-000001"), 39); err != nil { // the end of the first record
		t.Fatal(err)
	}
	refusedUnchanged(t, c, dir, "the log is compacted up to")

	// After a crash during the installation of a snapshot, the log is ahead of the state machine, too.
	if err := os.WriteFile(filepath.Join(storage.SnapshotDir(c.DataDir), "received.snap"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var p parts
	c = c.WithDefaults()
	if err := p.openLog(c); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(p.checkState(c), p.close()); err != nil {
		t.Errorf("with a received snapshot: %v", err)
	}
}

func TestLogInMemoryRefusesADurableDirectory(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{StoragePebble, StorageSegments} {
		c := oneNode(t.TempDir(), false)
		c.LogStorage = kind
		runAndCompact(t, c)
		c.LogStorage = StorageMem
		refusedUnchanged(t, c, c.DataDir, "--log-storage "+kind)
	}
}
