package atomicfile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/descriptors"
)

// Sync selects what a commit flushes to stable storage.
type Sync int

// The levels of durability.
const (
	SyncNone Sync = iota // no fsync: after a power loss the file may be empty
	SyncFile             // fsync the file before the rename: a power loss leaves the old or the new file
	SyncAll              // also fsync the directory after the rename: the new file survives a power loss
)

// private is the initial mode of the temporary file if Options.Mode is set.
const private = 0o600

// Options configure a write.
type Options struct {
	// Mode sets the permissions. If it is set, the temporary file is created with 0600 minus the umask, and Commit applies
	// any other mode regardless of the umask. Default: 0644 minus the umask.
	Mode fs.FileMode
	// Sync selects the durability level. Default: SyncNone.
	Sync Sync
	// Visible names the temporary file NAME.RANDOM.part instead of hiding it, so that users notice a large leftover.
	Visible bool
}

// File is a temporary file that replaces its target on Commit. The caller must call Commit or Abort.
type File struct {
	file    *os.File
	target  string
	options Options
}

// Create creates a new temporary file in the directory of path.
func Create(path string, o Options) (*File, error) {
	dir, name := filepath.Split(path)
	temporary := temporaryName(name)
	if o.Visible {
		temporary = name + "." + rand.Text()[:12] + ".part"
	}
	mode := fs.FileMode(0o644)
	if o.Mode != 0 {
		mode = private
	}
	file, err := os.OpenFile(dir+temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, err
	}
	return &File{file: file, target: path, options: o}, nil
}

// Write implements [io.Writer].
func (f *File) Write(p []byte) (int, error) { return f.file.Write(p) }

// Sync flushes the content so far to the disk. The file still appears only at Commit.
func (f *File) Sync() error { return f.file.Sync() }

// Stat describes the content so far.
func (f *File) Stat() (os.FileInfo, error) { return f.file.Stat() }

// Commit renames the file to its target. After an error the target is unchanged, unless only the fsync of the directory
// failed.
func (f *File) Commit() (err error) {
	if f.options.Mode != 0 && f.options.Mode != private { // network and FAT mounts may refuse chmod
		err = f.file.Chmod(f.options.Mode)
	}
	if err == nil && f.options.Sync >= SyncFile {
		err = f.file.Sync()
	}
	if err = cmp.Or(err, f.file.Close()); err == nil {
		err = os.Rename(f.file.Name(), f.target)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.file.Name()))
	}
	if f.options.Sync < SyncAll {
		return nil
	}

	dir, err := descriptors.Await(func() (*os.File, error) { return os.Open(filepath.Dir(f.target)) })
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// Abort removes the temporary file. It does nothing after Commit, so it can be deferred.
func (f *File) Abort() {
	_ = f.file.Close()
	_ = os.Remove(f.file.Name())
}

// Write creates or replaces the file at path with data.
func Write(path string, data []byte, o Options) error {
	f, err := Create(path, o)
	if err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		f.Abort()
		return err
	}
	return f.Commit()
}
