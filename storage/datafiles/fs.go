package datafiles

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// filler is the content of a file that would otherwise be empty. The file's first write overwrites it.
const filler = "\n"

// FS wraps the operating system's file system, and records which files should exist.
type FS struct {
	vfs.FS
	mayBeEmpty []string
	workingDir string // at the time of New

	checking sync.Mutex // serializes Check
	round    []*file    // files that Check has yet to visit before it starts over

	mu      sync.Mutex
	engines map[string]Engine // by watched directory
	files   map[string]*file  // by clean path
	active  map[string]*file  // the watched files that are new, open or lost
}

// New wraps base. If one of the directories mayBeEmpty is missing when it is used, the FS creates it again.
func New(base vfs.FS, mayBeEmpty ...string) *FS {
	f := &FS{FS: base, engines: map[string]Engine{}, files: map[string]*file{}, active: map[string]*file{}}
	f.workingDir, _ = os.Getwd() // after an error, relative paths are only checked as they are
	for _, dir := range mayBeEmpty {
		f.mayBeEmpty = append(f.mayBeEmpty, filepath.Clean(dir))
	}
	return f
}

// Unwrap implements vfs.FS.
func (f *FS) Unwrap() vfs.FS { return f.FS }

// record notes that path exists. handle is the file if it was opened for writing, or nil.
func (f *FS) record(path string, handle vfs.File) {
	added := &file{path: filepath.Clean(path), handle: handle}
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, watched := f.engines[filepath.Dir(added.path)]; watched {
		added.kind = kindOf(filepath.Base(path))
	}
	f.files[added.path] = added
	if added.kind != unwatched {
		f.active[added.path] = added
	}
}

// forget undoes record, and returns the handle.
func (f *FS) forget(path string) (handle vfs.File) {
	path = filepath.Clean(path)
	f.mu.Lock()
	defer f.mu.Unlock()
	if known := f.files[path]; known != nil {
		handle = known.handle
	}
	delete(f.files, path)
	delete(f.active, path)
	return handle
}

// inDir calls open, which needs the directory dir. It never creates the parent of dir, which held data.
func (f *FS) inDir(dir string, open func() (vfs.File, error)) (vfs.File, error) {
	handle, err := open()
	dir = filepath.Clean(dir)
	if !errors.Is(err, fs.ErrNotExist) || !slices.Contains(f.mayBeEmpty, dir) {
		return handle, err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}

	parent, err := f.FS.OpenDir(filepath.Dir(dir))
	if err != nil {
		return nil, err
	}
	if err := errors.Join(parent.Sync(), parent.Close()); err != nil {
		return nil, err
	}
	return open()
}

// OpenDir implements vfs.FS.
func (f *FS) OpenDir(name string) (vfs.File, error) {
	return f.inDir(name, func() (vfs.File, error) { return f.FS.OpenDir(name) })
}

// Create implements vfs.FS. The file starts with filler, so that a cleanup of empty files spares it. A WAL does not,
// because appends wait for its creation, and its loss can be repaired.
func (f *FS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f.forget(name)
	handle, err := f.inDir(filepath.Dir(name), func() (vfs.File, error) { return f.FS.Create(name, category) })
	if err != nil {
		return nil, err
	}
	if kindOf(filepath.Base(name)) != wal {
		_, _ = handle.WriteAt([]byte(filler), 0) // the file is valid without it, as on a full disk
	}
	f.record(name, handle)
	return handle, nil
}

// FillMarkers writes filler to the empty marker files that Watch found. Only the name of a marker has a meaning.
func (f *FS) FillMarkers() {
	for _, found := range f.list(f.files) {
		if found.kind != marker {
			continue
		}
		if info, err := os.Stat(found.path); err != nil || info.Size() > 0 {
			continue
		}
		if handle, err := os.OpenFile(found.path, os.O_WRONLY, 0); err == nil {
			_, _ = handle.WriteString(filler) // as in Create
			_ = handle.Close()
		}
	}
}

// OpenReadWrite implements vfs.FS.
func (f *FS) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	handle, err := f.FS.OpenReadWrite(name, category, opts...)
	if err == nil {
		f.record(name, handle)
	}
	return handle, err
}

// ReuseForWrite implements vfs.FS. The old file holds no data, so a new one takes its place if it is missing.
func (f *FS) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f.forget(oldname)
	handle, err := f.FS.ReuseForWrite(oldname, newname, category)
	if errors.Is(err, fs.ErrNotExist) {
		return f.Create(newname, category)
	}
	if err == nil {
		f.record(newname, handle)
	}
	return handle, err
}

// Link implements vfs.FS.
func (f *FS) Link(oldname, newname string) error {
	err := f.FS.Link(oldname, newname)
	if err == nil {
		f.record(newname, nil)
	}
	return err
}

// Rename implements vfs.FS.
func (f *FS) Rename(oldname, newname string) error {
	handle := f.forget(oldname)
	f.forget(newname)
	err := f.FS.Rename(oldname, newname)
	if err == nil {
		f.record(newname, handle)
	}
	return err
}

// Remove implements vfs.FS.
func (f *FS) Remove(name string) error {
	f.forget(name)
	return f.FS.Remove(name)
}

// RemoveAll implements vfs.FS.
func (f *FS) RemoveAll(name string) error {
	f.forget(name)
	prefix := filepath.Clean(name) + string(filepath.Separator)
	for _, known := range f.list(f.files) {
		if strings.HasPrefix(known.path, prefix) {
			f.forget(known.path)
		}
	}
	return f.FS.RemoveAll(name)
}
