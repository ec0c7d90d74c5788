package pace

import (
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/procs"
)

const (
	// StepBytes is the amount of data that is written to a table between two pauses. A store should start writeback as
	// often: writing back a whole table in its final fsync would delay the Raft log's fsyncs.
	StepBytes = 256 << 10
	// pauseFactor is the length of a pause, as a multiple of the step before it.
	pauseFactor = 4
	// pauseMax bounds a pause, so that a stall of the disk is not multiplied.
	pauseMax = 20 * time.Millisecond

	// CompactionCategory is the write category that Pebble uses for the output of compactions.
	CompactionCategory vfs.DiskWriteCategory = "pebble-compaction"
)

// FS is a file system that pauses after each deletion of a table, and between the writes to a table.
type FS struct {
	vfs.FS
	// Urgent reports whether tables of a category must be written without pauses now. Deletions have no category.
	Urgent func(vfs.DiskWriteCategory) bool
	// Procs is borrowed for an urgent table, which would otherwise keep requests off the node's only P. It may be nil.
	Procs *procs.Limiter
}

// Unwrap implements vfs.FS.
func (fs *FS) Unwrap() vfs.FS { return fs.FS }

// isTable reports whether a file is a table, or a blob file with the large values of tables.
func isTable(name string) bool {
	return strings.HasSuffix(name, ".sst") || strings.HasSuffix(name, ".blob")
}

// pause sleeps in proportion to the duration of the step that began at the given time. It skips a pause below the
// resolution of the runtime's timers.
func pause(began time.Time) {
	if d := pauseFactor * time.Since(began); d >= time.Millisecond {
		time.Sleep(min(d, pauseMax))
	}
}

// Remove implements vfs.FS. A file system that discards freed blocks delays all fsyncs meanwhile. Pebble's own pacing
// of deletions does not prevent that, because it allows bursts of one second's worth.
func (fs *FS) Remove(name string) error {
	if isTable(name) && !fs.Urgent(vfs.WriteCategoryUnspecified) {
		defer pause(time.Now())
	}
	return fs.FS.Remove(name)
}

// Create implements vfs.FS.
func (fs *FS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	if err != nil || !isTable(name) {
		return file, err
	}
	return &table{File: file, fs: fs, category: category, began: time.Now()}, nil
}

// table is a table that is being written. A step includes the time that the caller needs to produce the data.
type table struct {
	vfs.File
	fs       *FS
	category vfs.DiskWriteCategory
	began    time.Time // start of the current step
	written  int       // bytes in the current step
	stepped  bool      // a step is complete
	urgent   bool      // the rest is written without pauses, and fs.Procs is borrowed
}

// Write implements vfs.File.
func (t *table) Write(p []byte) (int, error) {
	if !t.urgent && t.written >= StepBytes {
		t.urgent = t.fs.Urgent(t.category)
		if t.urgent {
			t.fs.Procs.Borrow()
		} else {
			pause(t.began)
		}
		t.began = time.Now()
		t.written = 0
		t.stepped = true
	}
	t.written += len(p)
	return t.File.Write(p)
}

// Close implements vfs.File. A compaction's table that is smaller than a step counts as one. Pebble sizes tables by the
// blob values that they refer to, so a compaction can write hundreds of tiny tables, each with its own fsync.
func (t *table) Close() error {
	if !t.stepped && t.category == CompactionCategory && !t.fs.Urgent(t.category) {
		defer pause(t.began)
	}
	if t.urgent {
		t.urgent = false
		defer t.fs.Procs.Return()
	}
	return t.File.Close()
}
