package pebble

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// FailStopFS is a file system that stops at its first write error. It records the error in a storage.Failure, and then
// turns every write, sync, create and remove into a no-op that reports success. The disk is left as if the process had
// crashed at that moment.
//
// Write errors must be hidden from Pebble. It retries some and panics on a background goroutine for others. After an
// error during WAL rotation, it unlocks a mutex twice, which is unrecoverable. The caller must therefore acknowledge a
// write only if the Failure holds no error. The error is recorded before the failed call returns.
//
// FailStopFS also orders updates of Pebble's marker files; see orderMarker.
type FailStopFS struct {
	vfs.FS
	failure *storage.Failure
}

// NewFailStopFS wraps base in a FailStopFS that records its first error in failure.
func NewFailStopFS(base vfs.FS, failure *storage.Failure) *FailStopFS {
	return &FailStopFS{FS: base, failure: failure}
}

func (f *FailStopFS) Unwrap() vfs.FS { return f.FS }

func (f *FailStopFS) frozen() bool { return f.failure.Get() != nil }

// write runs op unless an earlier operation failed. If op fails, write records the error, which disables all writes.
func (f *FailStopFS) write(op func() error) {
	if f.frozen() {
		return
	}
	if err := op(); err != nil {
		_ = f.failure.Set(err)
	}
}

// name is like write, but for operations on directory entries. It returns ErrNotExist and ErrExist to the caller,
// because they are not disk failures.
func (f *FailStopFS) name(op func() error) (answer error) {
	f.write(func() error {
		err := op()
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
			answer = err
			return nil
		}
		return err
	})
	return answer
}

// file is like FailStopFS.name, but for an operation that opens path for writing.
func (f *FailStopFS) file(path string, open func() (vfs.File, error)) (vfs.File, error) {
	opened := &failStopFile{fs: f, File: placeholderFile(), path: path}
	err := f.name(func() error {
		file, err := open()
		if err == nil {
			opened.File = file
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return opened, nil
}

func (f *FailStopFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f.orderMarker(name)
	return f.file(name, func() (vfs.File, error) { return f.FS.Create(name, category) })
}

// orderMarker syncs the directory before a Pebble marker file is created or removed. Pebble syncs it only after
// creating the new marker and removing the old one. A power loss before that could leave the new marker without the
// file that it names, or no marker at all, which looks like a new, empty store.
func (f *FailStopFS) orderMarker(name string) {
	if strings.HasPrefix(f.FS.PathBase(name), "marker.") {
		f.write(func() error {
			dir, err := f.FS.OpenDir(f.FS.PathDir(name))
			if err != nil {
				return err
			}
			return errors.Join(dir.Sync(), dir.Close())
		})
	}
}

func (f *FailStopFS) OpenReadWrite(
	name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	return f.file(name, func() (vfs.File, error) { return f.FS.OpenReadWrite(name, category, opts...) })
}

func (f *FailStopFS) ReuseForWrite(
	oldname, newname string, category vfs.DiskWriteCategory,
) (vfs.File, error) {
	return f.file(newname, func() (vfs.File, error) { return f.FS.ReuseForWrite(oldname, newname, category) })
}

func (f *FailStopFS) OpenDir(name string) (vfs.File, error) {
	return f.file(name, func() (vfs.File, error) { return f.FS.OpenDir(name) })
}

// Link returns errors.ErrUnsupported on a file system without hard links. The engine then copies the file.
func (f *FailStopFS) Link(oldname, newname string) error {
	var unsupported error
	answer := f.name(func() error {
		err := f.FS.Link(oldname, newname)
		if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EPERM) {
			unsupported = errors.ErrUnsupported
			err = nil
		}
		return err
	})
	return cmp.Or(answer, unsupported)
}

func (f *FailStopFS) Remove(name string) error {
	f.orderMarker(name)
	return f.name(func() error { return f.FS.Remove(name) })
}

func (f *FailStopFS) RemoveAll(name string) error {
	return f.name(func() error { return f.FS.RemoveAll(name) })
}

func (f *FailStopFS) Rename(oldname, newname string) error {
	return f.name(func() error { return f.FS.Rename(oldname, newname) })
}

func (f *FailStopFS) MkdirAll(dir string, perm os.FileMode) error {
	return f.name(func() error { return f.FS.MkdirAll(dir, perm) })
}

// failStopFile is a directory, or a file opened for writing.
type failStopFile struct {
	vfs.File
	fs      *FailStopFS
	path    string
	syncing sync.Mutex
}

// sync runs op and adds the path to its error. The kernel reports a writeback error only once, so syncs of one file are
// serialized: the second starts only after the first has recorded its result.
func (f *failStopFile) sync(op func() error) error {
	f.syncing.Lock()
	defer f.syncing.Unlock()
	f.fs.write(func() error {
		if err := op(); err != nil {
			return fmt.Errorf("sync %s: %w", f.path, err)
		}
		return nil
	})
	return nil
}

func (f *failStopFile) Write(p []byte) (int, error) {
	f.fs.write(func() error { _, err := f.File.Write(p); return err })
	return len(p), nil
}

func (f *failStopFile) WriteAt(p []byte, offset int64) (int, error) {
	f.fs.write(func() error { _, err := f.File.WriteAt(p, offset); return err })
	return len(p), nil
}

// Preallocate is only a hint and does not change the file, so ENOSPC and ErrUnsupported are returned and not sticky.
func (f *failStopFile) Preallocate(offset, length int64) (answer error) {
	f.fs.write(func() error {
		err := f.File.Preallocate(offset, length)
		if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.ENOSPC) {
			answer = err
			return nil
		}
		return err
	})
	return answer
}

// Stat records and hides errors as Write does. Pebble calls Stat on a recycled WAL during rotation, and cannot handle
// an error there.
func (f *failStopFile) Stat() (vfs.FileInfo, error) {
	info, _ := placeholderFile().Stat() // never fails
	f.fs.write(func() error {
		found, err := f.File.Stat()
		if err == nil {
			info = found
		}
		return err
	})
	return info, nil
}

func (f *failStopFile) Sync() error     { return f.sync(f.File.Sync) }
func (f *failStopFile) SyncData() error { return f.sync(f.File.SyncData) }

func (f *failStopFile) SyncTo(length int64) (fullSync bool, err error) {
	err = f.sync(func() (err error) { fullSync, err = f.File.SyncTo(length); return err })
	return fullSync, err
}

// Close closes the file, even after a failure.
func (f *failStopFile) Close() error {
	if err := f.File.Close(); err != nil {
		_ = f.fs.failure.Set(err)
	}
	return nil
}

// placeholderFile returns an empty stand-in for a file that is created after a failure. It is never written to.
func placeholderFile() vfs.File { return vfs.NewMemFile(nil) }
