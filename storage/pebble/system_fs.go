package pebble

import (
	"errors"
	"io"
	"io/fs"
	"runtime"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/descriptors"
)

// SystemFS returns the operating system's file system, as used by all parts of a node. If the process or the system is
// out of file descriptors, an open waits for one, because Pebble would treat the error as a disk failure. Only
// the owner can open the files and directories that it creates.
func SystemFS() vfs.FS { return systemFS(runtime.GOOS, privateFS{vfs.Default}) }

func systemFS(system string, base vfs.FS) vfs.FS {
	if system == "darwin" {
		base = writebackFS{base}
	}
	return fdWaitFS{base}
}

// fdWaitFS retries operations that fail for lack of a file descriptor.
type fdWaitFS struct{ vfs.FS }

func (p fdWaitFS) Unwrap() vfs.FS { return p.FS }

func (p fdWaitFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return descriptors.Await(func() (vfs.File, error) { return p.FS.Create(name, category) })
}

func (p fdWaitFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	return descriptors.Await(func() (vfs.File, error) { return p.FS.Open(name, opts...) })
}

func (p fdWaitFS) OpenReadWrite(
	name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption,
) (vfs.File, error) {
	return descriptors.Await(func() (vfs.File, error) { return p.FS.OpenReadWrite(name, category, opts...) })
}

func (p fdWaitFS) OpenDir(name string) (vfs.File, error) {
	return descriptors.Await(func() (vfs.File, error) { return p.FS.OpenDir(name) })
}

// ReuseForWrite implements vfs.FS. The file is renamed before it is opened, so a retry may find it under newname.
func (p fdWaitFS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := p.FS.ReuseForWrite(oldname, newname, category)
	if !descriptors.Short(err) {
		return file, err
	}
	return descriptors.Await(func() (vfs.File, error) {
		if _, err := p.FS.Stat(oldname); errors.Is(err, fs.ErrNotExist) {
			return p.FS.OpenReadWrite(newname, category)
		}
		return p.FS.ReuseForWrite(oldname, newname, category)
	})
}

func (p fdWaitFS) List(dir string) ([]string, error) {
	return descriptors.Await(func() ([]string, error) { return p.FS.List(dir) })
}

func (p fdWaitFS) Lock(name string) (io.Closer, error) {
	return descriptors.Await(func() (io.Closer, error) { return p.FS.Lock(name) })
}

func (p fdWaitFS) RemoveAll(name string) error {
	_, err := descriptors.Await(func() (struct{}, error) { return struct{}{}, p.FS.RemoveAll(name) })
	return err
}
