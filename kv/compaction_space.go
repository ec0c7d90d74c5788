package kv

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pace"
)

// errCompactionSpace aborts a compaction. Unlike a disk error, it does not stop the state machine.
var errCompactionSpace = errors.New("compaction aborted: too little free disk space")

const (
	// These are the write categories that Pebble uses for the output of compactions, and for rewritten blob files.
	compactionCategory vfs.DiskWriteCategory = pace.CompactionCategory
	rewriteCategory    vfs.DiskWriteCategory = "pebble-blob-file-rewrite"
	// spaceCheckBytes is the number of bytes written to a table between checks of the free disk space. Smaller tables are
	// never checked, so that tombstones can still be compacted down to the values that they delete.
	spaceCheckBytes = 256 << 10
	// spaceWait is how long a compaction that lacks space waits for the previous compaction's input files to be deleted.
	// It also limits the retry rate.
	spaceWait = 200 * time.Millisecond
	// A compaction leaves keepFreeInodes to the flushes and the log, but at most 1/keepInodesPart of all inodes.
	keepFreeInodes = 64
	keepInodesPart = 32
)

// isCompaction reports whether a file replaces others, so that the state machine can do without it.
func isCompaction(category vfs.DiskWriteCategory) bool {
	return category == compactionCategory || category == rewriteCategory
}

// compactionSpaceFS aborts a compaction, automatic or manual, whose output would leave less than Options.KeepFreeBytes
// free. The size of the output is not known in advance: it depends on tombstones and on open Pebble snapshots. After an
// abort, Pebble removes the partial output, and excludes the input tables from automatic compactions for 30 s, unless
// they are in level 0. The rewrite of a blob file counts as a compaction.
type compactionSpaceFS struct {
	vfs.FS
	disk    vfs.FS // used to query free space; its errors must not stop the state machine
	dir     string
	keep    uint64
	measure func(dir string) (storage.Space, error) // counts the inodes, if set
	aborted atomic.Pointer[func()]                  // called for each aborted compaction, if set
}

// Unwrap implements vfs.FS.
func (fs *compactionSpaceFS) Unwrap() vfs.FS { return fs.FS }

// Create implements vfs.FS.
func (fs *compactionSpaceFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if !isCompaction(category) || fs.keep == 0 {
		return fs.FS.Create(name, category)
	}
	if err := fs.require(fs.hasInodes); err != nil {
		return nil, err
	}

	file, err := fs.FS.Create(name, category)
	if err != nil {
		return nil, err
	}
	return &compactionOutput{File: file, fs: fs, path: name, allowed: spaceCheckBytes}, nil
}

// require returns the error that aborts a compaction, unless enough is true now or after spaceWait.
func (fs *compactionSpaceFS) require(enough func() bool) error {
	if enough() {
		return nil
	}

	time.Sleep(spaceWait)
	if enough() {
		return nil
	}

	if aborted := fs.aborted.Load(); aborted != nil {
		(*aborted)()
	}
	return errCompactionSpace
}

// afterAborts calls do when count more compactions have been aborted, unless stop was called before.
func (fs *compactionSpaceFS) afterAborts(count int32, do func()) (stop func()) {
	var aborts atomic.Int32
	aborted := func() {
		if aborts.Add(1) == count {
			do()
		}
	}
	fs.aborted.Store(&aborted)
	return func() { fs.aborted.CompareAndSwap(&aborted, nil) }
}

// hasInodes reports whether another table may be created. It returns true if the free inodes cannot be determined.
func (fs *compactionSpaceFS) hasInodes() bool {
	if fs.measure == nil {
		return true
	}
	space, err := fs.measure(fs.dir)
	return err != nil || space.FreeInodes >= min(keepFreeInodes, space.TotalInodes/keepInodesPart)
}

// fits reports whether size more bytes may be written. It returns true if the free space cannot be determined.
func (fs *compactionSpaceFS) fits(size int) bool {
	usage, err := fs.disk.GetDiskUsage(fs.dir)
	return err != nil || usage.AvailBytes >= fs.keep+uint64(size)
}

// compactionOutput is a table or a blob file that a compaction writes.
type compactionOutput struct {
	vfs.File
	fs      *compactionSpaceFS
	path    string
	allowed int // bytes that may be written before the next free space check
	aborted bool
}

// Write implements vfs.File.
func (f *compactionOutput) Write(p []byte) (int, error) {
	// Pebble panics if the last write to a blob file fails. That write has at most 4 KiB.
	mustSucceed := isBlobFile(f.path) && mayEndBlobFile(p)
	if len(p) > f.allowed && !mustSucceed {
		size := max(len(p), spaceCheckBytes)
		// Buffered bytes do not occupy disk space yet, and each concurrent compaction sees the same free space.
		need := compactionsMax * (size + compactionBufferBytes)
		if err := f.fs.require(func() bool { return f.fs.fits(need) }); err != nil {
			f.aborted = true
			return 0, err
		}
		f.allowed = size
	}

	f.allowed -= len(p)
	return f.File.Write(p)
}

// Close implements vfs.File. It removes an aborted blob file, which Pebble would keep until it is opened again.
func (f *compactionOutput) Close() error {
	err := f.File.Close()
	if f.aborted && isBlobFile(f.path) {
		err = errors.Join(err, f.fs.Remove(f.path))
	}
	return err
}
