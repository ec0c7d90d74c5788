package outdir

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/internal/atomicfile"
)

// Update calls fill on an empty temporary directory, and moves the files that it writes into dir, which is created if
// needed. If they include an index.html, Update also deletes the charts that only the previous page had. If a file of
// the user is in the way, the error wraps [ErrForeign].
func Update(dir string, fill func(fresh string) error) error {
	if err := checkDir(dir); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

	fresh, err := atomicfile.TempDir(filepath.Join(dir, "update"))
	if err != nil {
		return err
	}
	defer os.RemoveAll(fresh)

	if err := fill(fresh); err != nil {
		return err
	}

	names, err := filesBelow(fresh)
	if err != nil {
		return err
	}

	for _, name := range names {
		if err := checkDir(filepath.Join(dir, filepath.Dir(name))); err != nil {
			return err
		}
		if err := Check(dir, name); err != nil && !identical(filepath.Join(dir, name), filepath.Join(fresh, name)) {
			return err
		}
	}

	// Only the previous page lists its charts, so the obsolete ones are deleted before it is replaced.
	if slices.Contains(names, pageFile) {
		markdown := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return filepath.Ext(name) != ".md" })
		obsolete := slices.DeleteFunc(Files(dir, markdown...), func(name string) bool { return slices.Contains(names, name) })
		if err := remove(dir, obsolete); err != nil {
			return err
		}
	}

	for _, name := range names {
		to := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return err
		}
		if err := os.Rename(filepath.Join(fresh, name), to); err != nil {
			return err
		}
	}
	return nil
}

// identical reports whether old is a regular file with the contents of fresh, so that replacing it loses nothing.
func identical(old, fresh string) bool {
	if info, err := os.Lstat(old); err != nil || !info.Mode().IsRegular() {
		return false
	}
	was, oldErr := os.ReadFile(old)
	now, freshErr := os.ReadFile(fresh)
	return oldErr == nil && freshErr == nil && bytes.Equal(was, now)
}

// checkDir refuses a path that exists and is not a directory.
func checkDir(path string) error {
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return refusal(path)
	}
	return nil
}

// filesBelow lists the files below dir in the order in which to install them. A page follows its charts, and a file
// follows the one that identifies it, so that an interruption leaves nothing that looks foreign.
func filesBelow(dir string) (names []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, filepath.FromSlash(name))
		}
		return err
	})
	order := slices.Concat(chartExtensions, []string{".html", ".md"})
	slices.SortStableFunc(names, func(a, b string) int {
		return slices.Index(order, filepath.Ext(a)) - slices.Index(order, filepath.Ext(b))
	})
	return names, err
}

// Remove deletes the [Files] of the page in dir, and the directories that become empty.
func Remove(dir string, markdown ...string) error { return remove(dir, Files(dir, markdown...)) }

func remove(dir string, names []string) error {
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if info, err := os.Lstat(filepath.Dir(path)); err == nil && info.IsDir() {
			_ = os.Remove(filepath.Dir(path)) // fails unless it is empty
		}
	}
	return nil
}
