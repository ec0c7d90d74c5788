package kv

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// errCompactionSpace aborts a compaction. Unlike an error of the disk, it does not stop the state machine.
var errCompactionSpace = errors.New("compaction aborted: too little free disk space")

const (
	// compactionCategory is the category with which Pebble creates the output of a compaction, but not of a flush.
	compactionCategory vfs.DiskWriteCategory = "pebble-compaction"
	// spaceCheckBytes is how much is written to a table between two measurements. A smaller table is always written,
	// so that tombstones can move down to the values that they delete.
	spaceCheckBytes = 256 << 10
	// spaceWait is how long a compaction waits for the input of the previous one to be removed. It also paces retries.
	spaceWait = 200 * time.Millisecond
)

// compactionSpaceFS aborts a compaction, automatic or manual, whose output would leave less than keep bytes free. The
// size of the output is not known in advance: it depends on tombstones and on open views. Pebble removes the partial
// output, and leaves the input out of automatic compactions for 30 s, unless it is in level 0.
type compactionSpaceFS struct {
	vfs.FS
	disk    vfs.FS // for measurements, whose errors must not stop the state machine
	dir     string
	keep    uint64
	aborted atomic.Pointer[func()] // called for each aborted compaction, if set
}

// Unwrap implements vfs.FS.
func (fs *compactionSpaceFS) Unwrap() vfs.FS { return fs.FS }

// Create implements vfs.FS.
func (fs *compactionSpaceFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	if err != nil || category != compactionCategory || fs.keep == 0 {
		return file, err
	}
	return &compactionOutput{File: file, fs: fs, allowed: spaceCheckBytes}, nil
}

// fits reports whether size more bytes may be written. If the measurement fails, there is no limit.
func (fs *compactionSpaceFS) fits(size int) bool {
	usage, err := fs.disk.GetDiskUsage(fs.dir)
	return err != nil || usage.AvailBytes >= fs.keep+uint64(size)
}

// compactionOutput is a table that a compaction writes.
type compactionOutput struct {
	vfs.File
	fs      *compactionSpaceFS
	allowed int // bytes until the next measurement
}

// Write implements vfs.File.
func (f *compactionOutput) Write(p []byte) (int, error) {
	if len(p) > f.allowed {
		size := max(len(p), spaceCheckBytes)
		if !f.fs.fits(size) {
			time.Sleep(spaceWait)
			if !f.fs.fits(size) {
				if aborted := f.fs.aborted.Load(); aborted != nil {
					(*aborted)()
				}
				return 0, errCompactionSpace
			}
		}
		f.allowed = size
	}
	f.allowed -= len(p)
	return f.File.Write(p)
}
