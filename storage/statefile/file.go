package statefile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// Name is the name of the file in the state machine's directory.
const Name = "STATE"

const temporaryName = Name + ".tmp"

// File stores the last persisted state of an in-memory state machine, and replaces it atomically. After a disk error,
// all later writes return that error.
type File struct {
	fs  vfs.FS
	dir string

	failure *storage.Failure

	mu    sync.Mutex
	index raft.Index // last applied index of the state in the file
}

// Open opens the file in dir. If the file exists, Open passes its content to the callback load, which returns the
// state's last applied index.
func Open(fsys vfs.FS, dir string, load func(io.Reader) (raft.Index, error)) (*File, error) {
	f := &File{
		fs:      fsys,
		dir:     dir,
		failure: storage.NewFailure("state machine file", slog.New(slog.DiscardHandler)),
	}
	err := fsys.Remove(f.path(temporaryName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("remove incomplete state file: %w", err)
	}

	file, err := fsys.Open(f.path(Name))
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, fmt.Errorf("open state: %w", err)
	}

	f.index, err = load(file)
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, fmt.Errorf("read %s: %w", f.path(Name), err)
	}
	return f, nil
}

func (f *File) path(name string) string { return f.fs.PathJoin(f.dir, name) }

// Failure returns the object that records the file's first disk error. It returns nil if f is nil.
func (f *File) Failure() *storage.Failure {
	if f == nil {
		return nil
	}
	return f.failure
}

// Save durably writes the state that stream produces. It does nothing if the file is already at index or later.
func (f *File) Save(index raft.Index, stream func(write func([]byte) error) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.failure.Get() == nil && index <= f.index {
		return nil
	}
	return f.write(index, stream)
}

// Replace durably writes the state that stream produces, even if the file is at a later index.
func (f *File) Replace(index raft.Index, stream func(write func([]byte) error) error) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.write(index, stream)
}

func (f *File) write(index raft.Index, stream func(write func([]byte) error) error) error {
	if err := f.failure.Get(); err != nil {
		return err
	}
	closed, err := f.writeFile(stream)
	switch {
	case err != nil:
		return f.failure.Set(fmt.Errorf("write %s: %w", f.path(Name), err))
	case closed:
		return fmt.Errorf("write %s: %w", f.path(Name), raft.ErrClosed)
	}
	f.index = index
	return nil
}

// writeFile writes the stream to a temporary file, and renames it to the state file. If the stream fails with
// raft.ErrClosed, closed is true and the state file is unchanged.
func (f *File) writeFile(stream func(write func([]byte) error) error) (closed bool, err error) {
	file, err := f.fs.Create(f.path(temporaryName), vfs.WriteCategoryUnspecified)
	if err != nil {
		return false, err
	}

	err = stream(func(piece []byte) error {
		_, err := file.Write(piece)
		return err
	})
	closed = errors.Is(err, raft.ErrClosed)
	if closed {
		return true, file.Close()
	}
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return false, err
	}

	if err := f.fs.Rename(f.path(temporaryName), f.path(Name)); err != nil {
		return false, err
	}

	dir, err := f.fs.OpenDir(f.dir)
	if err != nil {
		return false, err
	}
	return false, errors.Join(dir.Sync(), dir.Close())
}
