package pebble

import (
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/storagetest"
	"github.com/raftmark/raftmark/storage/sweep"
)

func TestConformanceOnDisk(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	storagetest.Run(t, func(t *testing.T) storagetest.Disk {
		o := testOptions(t.TempDir())
		return storagetest.Disk{Open: func() (storagetest.Log, error) { return Open(o) }}
	})
}

func TestConformanceNoSync(t *testing.T) {
	need.FullSuite(t)
	storagetest.Run(t, func(t *testing.T) storagetest.Disk {
		o := testOptions(t.TempDir())
		o.Sync = storage.SyncNone
		return storagetest.Disk{Open: func() (storagetest.Log, error) { return Open(o) }}
	})
}

func TestConformanceOnCrashableMemory(t *testing.T) {
	race.SkipSequential(t)
	storagetest.Run(t, func(t *testing.T) storagetest.Disk { return memDisk(vfs.NewCrashableMem(), 0) })
}

// TestConformanceWithPrefilledWALs runs the suite with prefilled WALs, so that crashes hit recycled files.
func TestConformanceWithPrefilledWALs(t *testing.T) {
	need.FullSuite(t)
	storagetest.Run(t, func(t *testing.T) storagetest.Disk { return memDisk(vfs.NewCrashableMem(), 64<<10) })
}

// testOptions returns options with small sizes, so that opening a log is fast.
func testOptions(dir string) storage.Options {
	return storage.Options{
		Dir:           dir,
		Cluster:       "test",
		Node:          1,
		WALPrimeBytes: storage.WALPrimeOff,
		MemTableBytes: storage.MemTableBytesMin,
		CacheBytes:    storage.CacheBytesMin,
	}
}

// memDisk returns an in-memory disk that supports crashes and injected errors. If primeBytes is positive, the log
// prefills its WAL files with that many bytes.
func memDisk(fs *vfs.MemFS, primeBytes int) storagetest.Disk {
	o := testOptions("/node")
	if primeBytes > 0 {
		o.WALPrimeBytes = primeBytes
	}
	return sweep.Disk(fs, func(fs vfs.FS) (storagetest.Log, error) { return OpenFS(o, fs) })
}

// faultInjector fails writes and syncs with err, after a given number of them have succeeded.
type faultInjector struct {
	mu              sync.Mutex
	err             error
	after           int // number of operations that succeed first
	opCount         int
	recycledWALHits int // number of errors injected into recycled WALs
}

// faultyFS extends errorfs to recycled WALs. errorfs does not wrap the file that ReuseForWrite returns, so writes and
// syncs of that file would never fail.
type faultyFS struct {
	*errorfs.FS
	faultInjector *faultInjector
}

func newFaultyFS(base vfs.FS, f *faultInjector) *faultyFS {
	return &faultyFS{FS: errorfs.Wrap(base, f), faultInjector: f}
}

func (f *faultyFS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.ReuseForWrite(oldname, newname, category)
	if err != nil {
		return nil, err
	}
	return errorfs.WrapFile(file, recycledWALFault{f.faultInjector}), nil
}

// recycledWALFault counts the errors injected into recycled WALs.
type recycledWALFault struct{ *faultInjector }

func (f recycledWALFault) MaybeError(op errorfs.Op) error {
	err := f.faultInjector.MaybeError(op)
	if err != nil {
		f.faultInjector.mu.Lock()
		f.faultInjector.recycledWALHits++
		f.faultInjector.mu.Unlock()
	}
	return err
}

// MaybeError implements errorfs.Injector.
func (f *faultInjector) MaybeError(op errorfs.Op) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if op.Kind.ReadOrWrite() != errorfs.OpIsWrite || strings.HasSuffix(op.Path, "LOCK") {
		return nil
	}
	f.opCount++
	if f.err == nil || f.opCount <= f.after {
		return nil
	}
	return f.err
}

// String implements errorfs.Injector.
func (f *faultInjector) String() string { return "fault" }
