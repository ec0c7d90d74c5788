package pebble

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// If the log or its watermark file (which records how far the log is durable) is removed but the identity file remains,
// Open or Load must fail. With a new, empty log, the node could vote a second time in the same term.
func TestDirectoryWithMissingLogIsRefused(t *testing.T) {
	logAndWatermark := []string{"log", storage.WatermarkName}
	for _, c := range []struct {
		name         string
		sync         storage.Sync
		hasVoted     bool
		removedNames []string
	}{
		{"log and watermark removed after a vote", storage.SyncFsync, true, logAndWatermark},
		{"log and watermark removed after an unsynced vote", storage.SyncNone, true, logAndWatermark},
		{"log and watermark removed before any write", storage.SyncFsync, false, logAndWatermark},
		{"log removed, watermark kept", storage.SyncFsync, true, logAndWatermark[:1]},
		{"watermark of an empty log removed", storage.SyncFsync, false, logAndWatermark[1:]},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := testOptions(t.TempDir())
			o.Sync = c.sync
			l, err := Open(o)
			if err != nil {
				t.Fatal(err)
			}

			mustLoad(t, l)
			if c.hasVoted {
				mustAppend(t, l, &raft.HardState{Term: 7, Vote: 2})
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}

			for _, name := range c.removedNames {
				if err := os.RemoveAll(filepath.Join(o.Dir, name)); err != nil {
					t.Fatal(err)
				}
			}

			for range 2 {
				l, err := Open(o)
				if err == nil {
					var state raft.LogState
					state, err = l.Load()
					if err == nil {
						t.Errorf("Load succeeded, so the node could vote twice: %+v", state.HardState)
					}
					_ = l.Close()
				}
				if !errors.Is(err, storage.ErrCorrupt) || !strings.Contains(err.Error(), "lost its record of votes") ||
					!strings.Contains(err.Error(), "under a new id") {
					t.Errorf("got %v, want ErrCorrupt with recovery advice", err)
				}
			}
		})
	}
}

// If the process stops after it creates the log but before it creates the watermark, nothing was acknowledged yet. The
// log may then be created again.
func TestNeverLoadedLogCanBeRecreated(t *testing.T) {
	o := testOptions(t.TempDir())
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(storage.LogDir(o.Dir)); err != nil {
		t.Fatal(err)
	}
	if l, err = Open(o); err != nil {
		t.Fatal(err)
	}
	mustLoad(t, l)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}
