package hookfs

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// file is an open file or directory of an FS.
type file struct {
	vfs.File
	fs   *FS
	path string
}

func (f *file) Read(p []byte) (n int, err error) {
	err = f.fs.do(Read, f.path, func() (err error) { n, err = f.File.Read(p); return err })
	return n, err
}

func (f *file) ReadAt(p []byte, offset int64) (n int, err error) {
	err = f.fs.do(Read, f.path, func() (err error) { n, err = f.File.ReadAt(p, offset); return err })
	return n, err
}

func (f *file) Write(p []byte) (int, error) { return f.write(p, f.File.Write) }

func (f *file) WriteAt(p []byte, offset int64) (int, error) {
	return f.write(p, func(p []byte) (int, error) { return f.File.WriteAt(p, offset) })
}

func (f *file) write(p []byte, write func([]byte) (int, error)) (int, error) {
	defer f.fs.watch.End(f.fs.watch.Begin(Write.String(), f.path))
	v := f.fs.hook.Before(Write, f.path)
	defer f.fs.hook.After()
	switch {
	case v.Half:
		n, err := write(p[:len(p)/2])
		return n, errors.Join(v.Err, err)
	case v.Skip:
		return 0, v.Err
	}
	return write(p)
}

func (f *file) Preallocate(offset, length int64) error {
	return f.fs.do(Allocate, f.path, func() error { return f.File.Preallocate(offset, length) })
}

func (f *file) Stat() (info vfs.FileInfo, err error) {
	err = f.fs.do(Stat, f.path, func() (err error) { info, err = f.File.Stat(); return err })
	return info, err
}

func (f *file) Close() error {
	defer f.fs.watch.End(f.fs.watch.Begin("close", f.path))
	return f.File.Close()
}

func (f *file) Sync() error     { return f.fs.do(Sync, f.path, f.File.Sync) }
func (f *file) SyncData() error { return f.fs.do(Sync, f.path, f.File.SyncData) }

func (f *file) SyncTo(length int64) (full bool, err error) {
	err = f.fs.do(Sync, f.path, func() (err error) { full, err = f.File.SyncTo(length); return err })
	return full, err
}
