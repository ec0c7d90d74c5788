package hookfs

import (
	"io"
	"os"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// FS implements vfs.FS. It is meant to be embedded in a struct.
type FS struct {
	base  vfs.FS
	hook  Hook
	watch *Watch
}

// New returns a file system that wraps base.
func New(base vfs.FS, hook Hook) FS { return FS{base: base, hook: hook} }

func (f *FS) do(kind Kind, path string, op func() error) error {
	defer f.watch.End(f.watch.Begin(kind.String(), path))
	v := f.hook.Before(kind, path)
	defer f.hook.After()
	if v.Skip {
		return v.Err
	}
	return op()
}

func (f *FS) file(kind Kind, path string, open func() (vfs.File, error)) (vfs.File, error) {
	opened := &file{fs: f, path: path}
	if err := f.do(kind, path, func() (err error) { opened.File, err = open(); return err }); err != nil {
		return nil, err
	}
	return opened, nil
}

func dirPath(name string) string { return strings.TrimSuffix(name, "/") + "/" }

func (f *FS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return f.file(Create, name, func() (vfs.File, error) { return f.base.Create(name, category) })
}

func (f *FS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	return f.file(Open, name, func() (vfs.File, error) { return f.base.Open(name, opts...) })
}

func (f *FS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return f.file(Create, name, func() (vfs.File, error) { return f.base.OpenReadWrite(name, category, opts...) })
}

func (f *FS) OpenDir(name string) (vfs.File, error) {
	return f.file(Open, dirPath(name), func() (vfs.File, error) { return f.base.OpenDir(name) })
}

func (f *FS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return f.file(Rename, newname, func() (vfs.File, error) { return f.base.ReuseForWrite(oldname, newname, category) })
}

func (f *FS) Link(oldname, newname string) error {
	return f.do(Link, newname, func() error { return f.base.Link(oldname, newname) })
}

func (f *FS) Remove(name string) error {
	return f.do(Remove, name, func() error { return f.base.Remove(name) })
}

func (f *FS) RemoveAll(name string) error {
	return f.do(Remove, name, func() error { return f.base.RemoveAll(name) })
}

func (f *FS) Rename(oldname, newname string) error {
	return f.do(Rename, newname, func() error { return f.base.Rename(oldname, newname) })
}

func (f *FS) MkdirAll(dir string, perm os.FileMode) error {
	return f.do(MakeDir, dirPath(dir), func() error { return f.base.MkdirAll(dir, perm) })
}

func (f *FS) Lock(name string) (lock io.Closer, err error) {
	err = f.do(Lock, name, func() (err error) { lock, err = f.base.Lock(name); return err })
	return lock, err
}

func (f *FS) List(dir string) (names []string, err error) {
	err = f.do(List, dir, func() (err error) { names, err = f.base.List(dir); return err })
	return names, err
}

func (f *FS) Stat(name string) (info vfs.FileInfo, err error) {
	err = f.do(Stat, name, func() (err error) { info, err = f.base.Stat(name); return err })
	return info, err
}

func (f *FS) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	defer f.watch.End(f.watch.Begin("statfs", path))
	return f.base.GetDiskUsage(path)
}

func (f *FS) PathBase(path string) string    { return f.base.PathBase(path) }
func (f *FS) PathJoin(elem ...string) string { return f.base.PathJoin(elem...) }
func (f *FS) PathDir(path string) string     { return f.base.PathDir(path) }
func (f *FS) Unwrap() vfs.FS                 { return f.base }
