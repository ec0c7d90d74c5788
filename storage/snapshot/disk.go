package snapshot

import (
	"errors"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
)

// disk is a fail-stop file system. It records its first error in failure, and all later operations except Close fail.
// Retrying would be unsafe: a retry could report success even though earlier data was lost.
type disk struct {
	fs      vfs.FS
	failure *storage.Failure
}

// do runs op, unless an earlier operation failed. ErrNotExist and EOF are not sticky.
func (d disk) do(op func() error) error {
	if err := d.failure.Get(); err != nil {
		return err
	}
	err := op()
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, io.EOF) {
		_ = d.failure.Set(err)
	}
	return err
}

func (d disk) file(open func() (vfs.File, error)) (*file, error) {
	f := &file{disk: d}
	if err := d.do(func() (err error) { f.File, err = open(); return err }); err != nil {
		return nil, err
	}
	return f, nil
}

// create returns an empty file that is open for reading and writing.
func (d disk) create(path string) (*file, error) {
	return d.file(func() (vfs.File, error) { return d.fs.Create(path, vfs.WriteCategoryUnspecified) })
}

func (d disk) open(path string) (*file, error) {
	return d.file(func() (vfs.File, error) { return d.fs.Open(path) })
}

func (d disk) rename(from, to string) error {
	return d.do(func() error { return d.fs.Rename(from, to) })
}

func (d disk) remove(path string) error { return d.do(func() error { return d.fs.Remove(path) }) }

func (d disk) exists(path string) (bool, error) {
	err := d.do(func() error { _, err := d.fs.Stat(path); return err })
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// syncDir makes the entries of dir durable.
func (d disk) syncDir(dir string) error {
	return d.do(func() error { return pebble.SyncDir(d.fs, dir) })
}

// file is an open file on a disk.
type file struct {
	vfs.File
	disk   disk
	copied []byte
}

// Write writes a copy of p, because chunks and blocks are reused. A vfs.File may modify its argument, and the in-memory
// implementation does so deliberately.
func (f *file) Write(p []byte) (n int, err error) {
	f.copied = append(f.copied[:0], p...)
	err = f.disk.do(func() (err error) { n, err = f.File.Write(f.copied); return err })
	return n, err
}

func (f *file) ReadAt(p []byte, offset int64) (n int, err error) {
	err = f.disk.do(func() (err error) { n, err = f.File.ReadAt(p, offset); return err })
	return n, err
}

func (f *file) Sync() error { return f.disk.do(f.File.Sync) }

func (f *file) Stat() (info vfs.FileInfo, err error) {
	err = f.disk.do(func() (err error) { info, err = f.File.Stat(); return err })
	return info, err
}

// Close closes the file, even after a failure.
func (f *file) Close() error {
	err := f.File.Close()
	if err != nil {
		_ = f.disk.failure.Set(err)
	}
	return err
}
