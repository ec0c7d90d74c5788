package kv

import (
	"bufio"
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/pace"
)

const compactionBufferBytes = pace.StepBytes

// compactionBufferFS buffers the tables and blob files that Pebble writes. Pebble's own buffer is smaller than a block,
// so it makes up to two system calls per block.
type compactionBufferFS struct{ vfs.FS }

// Unwrap implements vfs.FS.
func (fs compactionBufferFS) Unwrap() vfs.FS { return fs.FS }

// Create implements vfs.FS.
func (fs compactionBufferFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := fs.FS.Create(name, category)
	if err != nil || (!isCompaction(category) && category != flushCategory) {
		return file, err
	}
	return &bufferedTable{File: file, buffer: bufio.NewWriterSize(file, compactionBufferBytes)}, nil
}

// bufferedTable is a table or a blob file that Pebble appends to. Pebble opens the file again to read it.
type bufferedTable struct {
	vfs.File
	buffer *bufio.Writer
	size   int64 // includes the buffered bytes
	// syncsFully is set if the file system has no partial writeback. SyncTo must then cover the buffer too, or Pebble
	// would call it five times as often.
	syncsFully bool
}

// Write implements vfs.File.
func (t *bufferedTable) Write(p []byte) (int, error) {
	n, err := t.buffer.Write(p)
	t.size += int64(n)
	return n, err
}

// SyncTo implements vfs.File. Pebble's writeback lags by more than the buffer's size, so writes stay aligned.
func (t *bufferedTable) SyncTo(length int64) (fullSync bool, err error) {
	if t.syncsFully || length > t.size-int64(t.buffer.Buffered()) {
		if err := t.buffer.Flush(); err != nil {
			return false, err
		}
	}
	t.syncsFully, err = t.File.SyncTo(length)
	return t.syncsFully && t.buffer.Buffered() == 0, err
}

// Sync implements vfs.File.
func (t *bufferedTable) Sync() error { return errors.Join(t.buffer.Flush(), t.File.Sync()) }

// SyncData implements vfs.File.
func (t *bufferedTable) SyncData() error { return errors.Join(t.buffer.Flush(), t.File.SyncData()) }

// Close implements vfs.File.
func (t *bufferedTable) Close() error { return errors.Join(t.buffer.Flush(), t.File.Close()) }
