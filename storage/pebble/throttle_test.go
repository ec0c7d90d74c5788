package pebble

import (
	"errors"
	"path"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

func TestThrottlePausesAsLongAsTheWorkTook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failed := errors.New("failed")
		for took, want := range map[time.Duration]time.Duration{
			3 * time.Millisecond: 6 * time.Millisecond,
			time.Second:          time.Second + throttlePauseMax, // the pause is capped, so a disk stall is not doubled
		} {
			began := time.Now()
			err := throttled(func() error { time.Sleep(took); return failed })
			if got := time.Since(began); got != want || !errors.Is(err, failed) {
				t.Errorf("with work that takes %v: throttled took %v and returned %v, want %v and the work's error", took, got,
					err, want)
			}
		}
	})
}

// dirtyFS records the maximum number of unsynced bytes in any WAL.
type dirtyFS struct {
	vfs.FS
	peak *atomic.Int64
}

func (f dirtyFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	return f.trackIfWAL(name, file), err
}

func (f dirtyFS) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.ReuseForWrite(old, name, category)
	return f.trackIfWAL(name, file), err
}

// trackIfWAL wraps a WAL file so that its unsynced bytes are counted. It returns other files unchanged.
func (f dirtyFS) trackIfWAL(name string, file vfs.File) vfs.File {
	if file == nil || path.Ext(name) != ".log" {
		return file
	}
	return &dirtyFile{File: file, peak: f.peak}
}

type dirtyFile struct {
	vfs.File
	dirty atomic.Int64
	peak  *atomic.Int64
}

func (f *dirtyFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	f.peak.Store(max(f.peak.Load(), f.dirty.Add(int64(n))))
	return n, err
}

func (f *dirtyFile) SyncData() error {
	f.dirty.Store(0)
	return f.File.SyncData()
}

// WAL prefilling must sync in small steps, so that it does not build up a large writeback.
func TestPrefillBoundsUnsyncedBytes(t *testing.T) {
	peak := new(atomic.Int64)
	l, err := OpenFS(storage.Options{Dir: "/d", Cluster: "test", Node: 1}, dirtyFS{vfs.NewMem(), peak})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if got, limit := peak.Load(), int64(4<<20); got == 0 || got > limit {
		t.Errorf("up to %d bytes were unsynced, want between 1 and %d", got, limit)
	}
}
