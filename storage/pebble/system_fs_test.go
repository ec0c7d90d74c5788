package pebble

import (
	"os"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/storagetest"
)

// withDescriptorShortage wraps base so that every eighth operation that needs a file descriptor fails with EMFILE.
func withDescriptorShortage(base vfs.FS) (fs vfs.FS, injectedErrors *atomic.Int64) {
	var calls atomic.Int64
	injectedErrors = new(atomic.Int64)
	return errorfs.Wrap(base, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpCreate, errorfs.OpOpen, errorfs.OpOpenDir, errorfs.OpReuseForWrite, errorfs.OpList,
			errorfs.OpLock, errorfs.OpRemoveAll:
			if calls.Add(1)%8 == 0 {
				injectedErrors.Add(1)
				return &os.PathError{Op: "open", Path: op.Path, Err: syscall.EMFILE}
			}
		}
		return nil
	})), injectedErrors
}

// A shortage of file descriptors may slow down flushes, compactions, WAL recycling and reopening, but must not fail
// them.
func TestConformanceWithFileDescriptorShortage(t *testing.T) {
	need.FullSuite(t)
	var totalErrors atomic.Int64
	storagetest.Run(t, func(t *testing.T) storagetest.Disk {
		o := testOptions("/node")
		o.WALPrimeBytes = 64 << 10
		fs, injectedErrors := withDescriptorShortage(vfs.NewMem())
		t.Cleanup(func() { totalErrors.Add(injectedErrors.Load()) })
		return storagetest.Disk{Open: func() (storagetest.Log, error) { return OpenFS(o, fdWaitFS{fs}) }}
	})
	if totalErrors.Load() < 100 {
		t.Errorf("%d operations failed with EMFILE, want at least 100", totalErrors.Load())
	}
}

// The default file system must include fdWaitFS, which retries operations that fail with EMFILE.
func TestDefaultFSWaitsForDescriptors(t *testing.T) {
	o := testOptions(t.TempDir())
	o.WALPrimeBytes = storage.WALPrimeOff
	l, err := OpenAfter(o, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}()
	for fs := l.fs; fs != nil; fs = fs.Unwrap() {
		if _, ok := fs.(fdWaitFS); ok {
			return
		}
	}
	t.Error("the default file system lacks fdWaitFS, so EMFILE would count as a disk failure")
}

// failAfterRenameFS makes ReuseForWrite rename the file and then fail with EMFILE. The real file system does the same
// if it runs out of file descriptors.
type failAfterRenameFS struct{ vfs.FS }

func (r failAfterRenameFS) ReuseForWrite(oldname, newname string, _ vfs.DiskWriteCategory) (vfs.File, error) {
	if err := r.Rename(oldname, newname); err != nil {
		return nil, err
	}
	return nil, &os.PathError{Op: "open", Path: newname, Err: syscall.EMFILE}
}

func TestReuseForWriteRecoversFromFailureAfterRename(t *testing.T) {
	fs := vfs.NewMem()
	oldFile, err := fs.Create("old", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := oldFile.Write([]byte("used")); err != nil {
		t.Fatal(err)
	}
	if err := oldFile.Close(); err != nil {
		t.Fatal(err)
	}

	file, err := fdWaitFS{failAfterRenameFS{fs}}.ReuseForWrite("old", "new", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if info, err := file.Stat(); err != nil || info.Size() != 4 {
		t.Errorf("Stat() = %v, %v, want the size of the old file (4 bytes)", info, err)
	}
	if err := file.Close(); err != nil {
		t.Error(err)
	}
}
