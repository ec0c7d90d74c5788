package datafiles

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// roundFiles is the number of files that one Check inspects in addition to the new, open and lost ones.
const roundFiles = 256

// Engine holds the callbacks of the storage engine that owns a directory. They may be nil. Check calls them only about
// files that look lost, possibly after the engine was closed.
type Engine struct {
	// Needed returns the names of the tables or segments that a restart needs.
	Needed func() map[string]bool
	// Repair makes the engine independent of a lost WAL or an unused segment, and reports whether it did.
	Repair func(path string) bool
}

// Register sets the engine of dir, if fsys is or wraps an FS that watches dir.
func Register(fsys vfs.FS, dir string, e Engine) {
	dir = filepath.Clean(dir)
	for ; fsys != nil; fsys = fsys.Unwrap() {
		if f, ok := fsys.(*FS); ok {
			f.mu.Lock()
			if _, watched := f.engines[dir]; watched {
				f.engines[dir] = e
			}
			f.mu.Unlock()
		}
	}
}

// Tables returns the names of the table files that the manifest of db lists.
func Tables(db *pebble.DB) (map[string]bool, error) {
	levels, err := db.SSTables()
	names := map[string]bool{}
	for _, level := range levels {
		for _, t := range level {
			names[t.BackingSSTNum.String()+".sst"] = true
		}
	}
	return names, err
}

// Watch makes Check inspect the present and future files of dirs, but not those of their subdirectories.
func (f *FS) Watch(dirs ...string) error {
	for _, dir := range dirs {
		names, err := f.List(dir)
		if err != nil && !IsMissing(err) {
			return fmt.Errorf("watch data files: %w", err)
		}
		f.mu.Lock()
		f.engines[filepath.Clean(dir)] = Engine{}
		f.mu.Unlock()
		for _, name := range names {
			f.record(filepath.Join(dir, name), nil)
		}
	}
	return nil
}

// Check returns an error if it finds that a file which a restart needs is lost. Later checks inspect that file again.
// If there is no such file, Check repairs the losses that it finds for the second time. The delay keeps an engine from
// writing to a directory that is being removed or moved.
func (f *FS) Check() error {
	f.checking.Lock()
	defer f.checking.Unlock()

	lost := f.findLost()
	needed := map[string]map[string]bool{} // by directory
	for _, l := range lost {
		dir, name := filepath.Split(l.path)
		e := f.engineOf(l)
		if needed[dir] == nil && e.Needed != nil {
			needed[dir] = e.Needed()
		}
		if l.kind == state || l.kind == marker || l.kind == blob || (l.kind == manifest && l.open) || needed[dir][name] {
			// The file may have received its first data between the inspection and the engine's answer.
			if loss := l.inspect(f.workingDir); loss != "" && f.current(l) {
				return loss.At(l.path)
			}
		}
	}

	for _, l := range lost {
		repairable := l.kind == wal || (l.kind == segment && l.loss != zeroed)
		if repair := f.engineOf(l).Repair; repair != nil && repairable && l.misses > 1 && f.current(l) {
			l.repaired = repair(l.path)
		}
	}
	return nil
}

// findLost inspects the active files and the next part of the round. It returns those that look lost, sorted by path.
func (f *FS) findLost() (lost []*file) {
	if len(f.round) == 0 {
		f.round = f.list(f.files)
	}

	next := f.round[:min(roundFiles, len(f.round))]
	f.round = f.round[len(next):]
	due := map[string]*file{}
	for _, d := range slices.Concat(next, f.list(f.active)) {
		if d.kind != unwatched && !d.repaired {
			due[d.path] = d
		}
	}

	for _, path := range slices.Sorted(maps.Keys(due)) {
		d := due[path]
		wasOpen := d.open // its last write may follow this inspection's stat
		d.loss = d.inspect(f.workingDir)
		f.setActive(d, wasOpen || d.open || d.loss != "")
		if d.loss == "" {
			d.misses = 0
		} else if f.current(d) {
			d.misses++
			lost = append(lost, d)
		}
	}

	return lost
}

func (f *FS) setActive(d *file, active bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.files[d.path] != d:
	case active:
		f.active[d.path] = d
	default:
		delete(f.active, d.path)
	}
}

// current reports whether the FS has neither removed nor replaced d.
func (f *FS) current(d *file) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.files[d.path] == d
}

func (f *FS) engineOf(d *file) Engine {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.engines[filepath.Dir(d.path)]
}

// list returns the values of f.files or f.active.
func (f *FS) list(files map[string]*file) []*file {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Values(files))
}
