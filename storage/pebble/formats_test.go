package pebble

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// The Pebble key returned by guardKey stores the version of the log's key layout. If that version is too new, Open must
// fail without modifying any file, including the lock file. Package tools/stored tests the versions of the
// other stored formats.
func TestNewerLayoutIsRefusedUnmodified(t *testing.T) {
	o := storage.Options{Dir: t.TempDir(), Cluster: "c", Node: 1, WALPrimeBytes: storage.WALPrimeOff}
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Load(); err != nil {
		t.Fatal(err)
	}

	wait, err := l.Append(&raft.HardState{Term: 1}, nil)
	if err := errors.Join(err, wait(), l.Close()); err != nil {
		t.Fatal(err)
	}

	fullOptions := o.WithDefaults()
	options := engineOptions(fullOptions, vfs.Default, storage.NewFailure("engine", fullOptions.Logger), tuning{},
		new(flushFilter))
	db, err := pebble.Open(storage.LogDir(o.Dir), options)
	if err != nil {
		t.Fatal(err)
	}

	err = errors.Join(db.Set(guardKey(), []byte{layoutVersion + 1}, pebble.Sync),
		db.Compact(context.Background(), guardKey(), runKey(0), false), db.Close())
	if err != nil {
		t.Fatal(err)
	}

	before := dirContents(t, o.Dir)
	_, err = Open(o)
	var formatErr *storage.FormatError
	if !errors.As(err, &formatErr) || formatErr.Found != layoutVersion+1 || formatErr.Known != layoutVersion {
		t.Errorf("got %v, want a FormatError with both the stored version and the supported version", err)
	}
	if after := dirContents(t, o.Dir); !slices.Equal(before, after) {
		t.Errorf("the directory changed: got %q, want %q", after, before)
	}
}

// dirContents returns the names and contents of all files in dir.
func dirContents(t *testing.T, dir string) (files []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		files = append(files, path+": "+string(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
