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

// The function throttled runs a task, and then sleeps for as long as the task took, up to throttlePauseMax.
func TestThrottlePauseEqualsWorkDuration(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		workErr := errors.New("failed")
		for workTime, want := range map[time.Duration]time.Duration{
			3 * time.Millisecond: 6 * time.Millisecond,
			time.Second:          time.Second + throttlePauseMax, // a disk stall causes only the maximum pause
		} {
			start := time.Now()
			err := throttled(func() error { time.Sleep(workTime); return workErr })
			if got := time.Since(start); got != want || !errors.Is(err, workErr) {
				t.Errorf("with a task that takes %v: throttled took %v and returned %v, want %v and the task's error", workTime,
					got, err, want)
			}
		}
	})
}

// unsyncedBytesFS records the maximum number of unsynced bytes in any WAL.
type unsyncedBytesFS struct {
	vfs.FS
	peakUnsynced *atomic.Int64
}

func (f unsyncedBytesFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	return f.trackIfWAL(name, file), err
}

func (f unsyncedBytesFS) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.ReuseForWrite(old, name, category)
	return f.trackIfWAL(name, file), err
}

// trackIfWAL wraps a WAL file so that its unsynced bytes are counted. It returns other files unchanged.
func (f unsyncedBytesFS) trackIfWAL(name string, file vfs.File) vfs.File {
	if file == nil || path.Ext(name) != ".log" {
		return file
	}
	return &unsyncedBytesFile{File: file, peakUnsynced: f.peakUnsynced}
}

type unsyncedBytesFile struct {
	vfs.File
	unsyncedBytes atomic.Int64
	peakUnsynced  *atomic.Int64
}

func (f *unsyncedBytesFile) Write(p []byte) (int, error) {
	n, err := f.File.Write(p)
	f.peakUnsynced.Store(max(f.peakUnsynced.Load(), f.unsyncedBytes.Add(int64(n))))
	return n, err
}

func (f *unsyncedBytesFile) SyncData() error {
	f.unsyncedBytes.Store(0)
	return f.File.SyncData()
}

// Open prefills the WAL files of a new log with filler data. It must sync in small steps, so that few dirty pages
// accumulate.
func TestPrefillBoundsUnsyncedBytes(t *testing.T) {
	peakUnsynced := new(atomic.Int64)
	l, err := OpenFS(storage.Options{Dir: "/d", Cluster: "test", Node: 1}, unsyncedBytesFS{vfs.NewMem(), peakUnsynced})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if got, limit := peakUnsynced.Load(), int64(4<<20); got == 0 || got > limit {
		t.Errorf("the peak number of unsynced bytes is %d, want 1 to %d", got, limit)
	}
}
