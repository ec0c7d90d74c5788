package site

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
)

// openFully opens a result and also validates the files that result.Open does not read.
func openFully(dir string) (*result.Result, error) {
	r, err := result.Open(dir)
	if err != nil {
		// Unwrap the error to drop the local path, so that the site's content does not depend on its location.
		return nil, cmp.Or(errors.Unwrap(err), err)
	}
	if _, _, _, err := r.Elections(); err != nil {
		return nil, err
	}
	if _, err := os.Lstat(filepath.Join(dir, result.OpsFile)); errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}

	for _, err := range r.Ops() {
		if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// add copies a result into the site, and marks it for rendering. It reports whether the result is new or has more
// rounds now.
func (s *pages) add(dir, name string) (fresh bool, err error) {
	to := filepath.Join(s.dir, name)
	_, absent := os.Stat(to)
	fresh = absent != nil || extends(dir, to)
	if err := install(dir, to, s.options); err != nil {
		return false, err
	}

	e := s.load(name)
	e.Copy = e.Copy || absent != nil || isSourceOf(dir, to)
	if fresh {
		e.Pruned = false
		e.Deleting = nil
	}
	return fresh, e.invalidate()
}

// isSourceOf reports whether dir is another directory than to, and has all of its raw data.
func isSourceOf(dir, to string) bool {
	here, errHere := os.Stat(dir)
	there, errThere := os.Stat(to)
	ours, errOurs := filesWithHistories(dir)
	theirs, errTheirs := filesWithHistories(to)
	if errors.Join(errHere, errThere, errOurs, errTheirs) != nil || os.SameFile(here, there) {
		return false
	}

	kind := func(name string) string { // the copy may be compressed, and its arms may have stand-ins
		if path.Dir(name) == result.HistoryDir {
			return result.HistoryDir
		}
		if extension := path.Ext(name); extension == result.ProfileSuffix || extension == result.PercentilesSuffix {
			return extension
		}
		return strings.TrimSuffix(name, result.PackedSuffix)
	}
	return !slices.ContainsFunc(theirs, func(name string) bool {
		return isRaw(name) && !slices.ContainsFunc(ours, func(own string) bool { return kind(own) == kind(name) })
	})
}

// install copies a result to the directory to, unless that already has it. It replaces a copy with fewer rounds.
func install(dir, to string, o Options) error {
	if extends(dir, to) {
		return replace(dir, to, o)
	}
	same, err := sameResult(dir, to)
	if err != nil || same {
		return err
	}
	names, err := filesOf(dir)
	if err != nil {
		return err
	}
	return atomicfile.CreateDir(to, func(fresh string) error { return copyResult(dir, fresh, names, o) })
}

// copyResult copies the named files of a result to a new directory. It then verifies, redacts and optionally compresses
// the copy.
func copyResult(dir, fresh string, names []string, o Options) error {
	if err := copyFiles(dir, fresh, names); err != nil {
		return err
	}

	// The source may have changed since it was validated.
	if _, err := openFully(fresh); err != nil {
		return err
	}
	if o.Histories {
		if err := copyHistories(dir, fresh, o.Pack || o.Thin); err != nil {
			return err
		}
	}
	if _, err := redactCopy(fresh, o); err != nil {
		return err
	}
	if o.Pack || o.Thin || slices.Contains(names, result.CheckpointFile) {
		return reduce(fresh, o)
	}

	return nil
}

// sameFiles reports whether the destination directory (to) already holds the result in dir. It returns an error if the
// destination holds a different result.
func sameFiles(dir, to string) (bool, error) {
	there, err := os.Stat(to)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if here, err := os.Stat(dir); err != nil || os.SameFile(here, there) {
		return true, err
	}

	conflict := func(name string) error {
		return fmt.Errorf("the site already has a different result named %s: %s differs", filepath.Base(to), name)
	}
	for _, name := range []string{result.ManifestFile, result.SummaryFile} {
		a, errA := os.ReadFile(filepath.Join(dir, name))
		b, errB := os.ReadFile(filepath.Join(to, name))
		if (errA == nil) != (errB == nil) || !bytes.Equal(a, b) {
			return false, conflict(name)
		}
	}

	ours, errA := readSums(dir)
	theirs, errB := readSums(to)
	if (errA == nil) != (errB == nil) {
		return false, conflict(checksumsFile)
	}

	for name, sum := range theirs { // a copy published with Options.Thin has fewer files
		if want, ok := ours[name]; ok && want != sum {
			return false, conflict(name)
		}
	}
	return true, nil
}

// filesOf lists the files of a result according to its SHA256SUMS. If that file is missing, it lists all regular files.
func filesOf(dir string) ([]string, error) {
	listed, err := readSums(dir)
	if err == nil {
		return append([]string{checksumsFile}, slices.Sorted(maps.Keys(listed))...), nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	entries, err := os.ReadDir(dir)
	var names []string
	for _, e := range entries {
		if e.Type().IsRegular() && !strings.HasPrefix(e.Name(), ".") {
			names = append(names, e.Name())
		}
	}
	return names, err
}
