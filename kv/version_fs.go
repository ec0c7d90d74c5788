package kv

import (
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
)

// versionFS writes the file VERSION before the first blob file. Until then, a release that knows only version 1 can
// still open the directory. Both flushes and compactions create blob files, so only the file system sees the first.
type versionFS struct {
	vfs.FS
	dir     string
	failure *storage.Failure // after which FS writes nothing
	written sync.Once
}

// Unwrap implements vfs.FS.
func (fs *versionFS) Unwrap() vfs.FS { return fs.FS }

// Create implements vfs.FS.
func (fs *versionFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if isBlobFile(name) {
		fs.written.Do(func() { _ = fs.failure.Set(writeVersion(fs.FS, fs.dir)) }) // Pebble would retry after an error
	}
	return fs.FS.Create(name, category)
}

// writeVersion durably and atomically replaces the file VERSION in dir.
func writeVersion(fsys vfs.FS, dir string) error {
	path := fsys.PathJoin(dir, versionName)
	file, err := fsys.Create(path+".tmp", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}

	_, err = fmt.Fprintf(file, "%s%d\n", versionPrefix, recordsVersion)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := fsys.Rename(path+".tmp", path); err != nil {
		return err
	}
	return logpebble.SyncDir(fsys, dir)
}
