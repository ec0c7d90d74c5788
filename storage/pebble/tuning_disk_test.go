package pebble

import (
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// countingFS counts the bytes written to a file system, and records the duration of each WAL sync.
type countingFS struct {
	vfs.FS
	preallocateOff bool

	wal, tables, other atomic.Int64 // bytes written, by file type
	syncs              atomic.Int64

	mu            sync.Mutex
	syncDurations []time.Duration // WAL syncs only
}

// diskCounts is a snapshot of the counters of a countingFS.
type diskCounts struct {
	wal, tables, other, syncs int64
	syncDurations             []time.Duration
}

// take returns the counters and resets them.
func (f *countingFS) take() diskCounts {
	f.mu.Lock()
	defer f.mu.Unlock()
	c := diskCounts{f.wal.Swap(0), f.tables.Swap(0), f.other.Swap(0), f.syncs.Swap(0), f.syncDurations}
	f.syncDurations = nil
	return c
}

// counterFor returns the byte counter for the type of the named file.
func (f *countingFS) counterFor(name string) *atomic.Int64 {
	switch filepath.Ext(name) {
	case ".log":
		return &f.wal
	case ".sst", ".blob":
		return &f.tables
	}
	return &f.other
}

// wrapFile wraps a newly opened file, so that its writes and syncs are counted.
func (f *countingFS) wrapFile(file vfs.File, name string, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return &countingFile{File: file, fs: f, bytes: f.counterFor(name), wal: strings.HasSuffix(name, ".log")}, nil
}

func (f *countingFS) Unwrap() vfs.FS { return f.FS }

func (f *countingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	return f.wrapFile(file, name, err)
}

func (f *countingFS) OpenReadWrite(
	name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	file, err := f.FS.OpenReadWrite(name, category, opts...)
	return f.wrapFile(file, name, err)
}

func (f *countingFS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.ReuseForWrite(oldname, newname, category)
	return f.wrapFile(file, newname, err)
}

type countingFile struct {
	vfs.File
	fs    *countingFS
	bytes *atomic.Int64
	wal   bool
}

func (f *countingFile) Write(p []byte) (int, error) {
	f.bytes.Add(int64(len(p)))
	return f.File.Write(p)
}

func (f *countingFile) WriteAt(p []byte, offset int64) (int, error) {
	f.bytes.Add(int64(len(p)))
	return f.File.WriteAt(p, offset)
}

func (f *countingFile) Preallocate(offset, length int64) error {
	if f.fs.preallocateOff {
		return nil
	}
	return f.File.Preallocate(offset, length)
}

func (f *countingFile) Sync() error     { return f.timeSync(f.File.Sync) }
func (f *countingFile) SyncData() error { return f.timeSync(f.File.SyncData) }

// timeSync calls and counts a sync. For a WAL, it also records the duration.
func (f *countingFile) timeSync(sync func() error) error {
	f.fs.syncs.Add(1)
	if !f.wal {
		return sync()
	}
	start := time.Now()
	err := sync()
	elapsed := time.Since(start)
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	f.fs.syncDurations = append(f.fs.syncDurations, elapsed)
	return err
}
