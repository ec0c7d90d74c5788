package pebble

import (
	"errors"
	"log/slog"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// preallocErrorFS creates files whose Preallocate returns err.
type preallocErrorFS struct {
	vfs.FS
	err error
}

func (f preallocErrorFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	return preallocErrorFile{file, f.err}, err
}

type preallocErrorFile struct {
	vfs.File
	err error
}

func (f preallocErrorFile) Preallocate(int64, int64) error { return f.err }

// A failed preallocation stops the node only if it is an I/O error. A full disk or an unsupported call is ignored.
func TestFailedPreallocationStopsNodeOnlyOnIOError(t *testing.T) {
	for _, c := range []struct {
		err         error
		wantFailure bool
	}{
		{nil, false}, {syscall.ENOSPC, false}, {errors.ErrUnsupported, false}, {syscall.EIO, true},
	} {
		failure := storage.NewFailure("log", slog.New(slog.DiscardHandler))
		fs := NewFailStopFS(preallocErrorFS{vfs.NewMem(), c.err}, failure)
		file, err := fs.Create("/f", vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		_ = file.Preallocate(0, 1<<20)
		if got := failure.Get(); (got != nil) != c.wantFailure {
			t.Errorf("Preallocate returned %v: the recorded failure is %v; failure expected: %v", c.err, got, c.wantFailure)
		}
		if err := file.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
