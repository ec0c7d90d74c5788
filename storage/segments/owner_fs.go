package segments

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
)

// ownerFS wraps the operating system's file system. As soon as it creates a file or directory, it copies the owner and
// mode from an existing one. If a log conversion runs as root, the node can thus still use the new files, even if the
// conversion crashes.
//
// New directories get their owner from the template file, not the template directory, because the log directory may be
// a group-writable volume that belongs to root.
type ownerFS struct {
	vfs.FS
	file, dir fs.FileInfo // templates for the owner and mode
}

// newOwnerFS uses the log directory in the data directory dir, and one of the log's files, as templates. If they are
// missing, as can happen during a conversion, it uses the data directory and the watermark file.
func newOwnerFS(base vfs.FS, dir string) (*ownerFS, error) {
	log := storage.LogDir(dir)
	var files []string
	for _, kind := range []string{logkind.Pebble, logkind.Segments} {
		names, err := logkind.Files(base.List, log, kind)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if name != lockName {
				files = append(files, filepath.Join(log, name))
			}
		}
	}

	file, fileErr := statFirst(append(files, filepath.Join(dir, storage.WatermarkName))...)
	directory, dirErr := statFirst(log, dir)
	if err := errors.Join(fileErr, dirErr); err != nil {
		return nil, fmt.Errorf("find the owner of the raft log in %s: %w", dir, err)
	}
	return &ownerFS{FS: base, file: file, dir: directory}, nil
}

// lockName is the name of the lock file, in a data directory and in a Pebble store.
const lockName = "LOCK"

// statFirst returns the FileInfo of the first path that exists.
func statFirst(paths ...string) (info fs.FileInfo, err error) {
	for _, path := range paths {
		if info, err = os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	return info, err
}

// createLock creates the lock file of the data directory if it is missing. Otherwise storage.NewClaim would create it
// with the current user as its owner.
func (f *ownerFS) createLock(dir string) error {
	file, err := f.OpenReadWrite(filepath.Join(dir, lockName), vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("open lock: %w", err)
	}
	return file.Close()
}

func (f *ownerFS) Unwrap() vfs.FS { return f.FS }

func (f *ownerFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := f.FS.Create(name, category)
	return adopted(file, err, name, f.file)
}

func (f *ownerFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	_, missing := os.Lstat(name)
	file, err := f.FS.OpenReadWrite(name, category, opts...)
	if missing == nil {
		return file, err
	}
	return adopted(file, err, name, f.file)
}

func (f *ownerFS) Lock(name string) (io.Closer, error) {
	if err := f.createLock(filepath.Dir(name)); err != nil {
		return nil, err
	}
	return f.FS.Lock(name)
}

func (f *ownerFS) MkdirAll(dir string, perm os.FileMode) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return err
	}
	if err := f.MkdirAll(filepath.Dir(dir), perm); err != nil {
		return err
	}
	if err := f.FS.MkdirAll(dir, perm); err != nil {
		return err
	}
	return adopt(dir, f.file, f.dir.Mode())
}

// adopted calls adopt on a file that was just created, unless its creation failed.
func adopted(file vfs.File, err error, name string, model fs.FileInfo) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	if err := adopt(name, model, model.Mode()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// adopt sets the owner of a new file or directory to that of model, and sets its mode. On failure, it removes the file.
func adopt(name string, model fs.FileInfo, mode fs.FileMode) error {
	file, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}

	uid, gid := ownerOf(model)
	info, err := file.Stat()
	if err == nil {
		if u, g := ownerOf(info); u != uid || g != gid {
			err = file.Chown(uid, gid)
		}
	}
	if err == nil && info.Mode() != mode {
		err = file.Chmod(mode)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(fmt.Errorf("keep owner %d:%d and mode %v: %w; run this as that owner or as root",
			uid, gid, mode, err), os.Remove(name))
	}

	return nil
}

func ownerOf(info fs.FileInfo) (uid, gid int) {
	stat := info.Sys().(*syscall.Stat_t)
	return int(stat.Uid), int(stat.Gid)
}
