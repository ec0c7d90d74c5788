package outdir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Stamped returns the path parent/<utc>-name for a result that starts at the given time.
func Stamped(parent, name string, at time.Time) string {
	return filepath.Join(parent, stamp(at)+name)
}

func stamp(at time.Time) string { return at.UTC().Format("20060102T150405Z") + "-" }

// Claim creates and locks the directory of a new result: dir, or if that is empty, one that [Stamped] names. The caller
// must call release, which also removes the directories that Claim created if they are still empty.
func Claim(dir, parent, name string) (claimed string, release func(), err error) {
	created := missingDirs(cmp.Or(dir, parent))
	if dir == "" {
		if dir, err = createStamped(parent, name); err != nil {
			return "", nil, fmt.Errorf("create the result directory: %w", err)
		}
		created = slices.Insert(created, 0, dir)
	}

	unlock, err := Lock(dir, false)
	if errors.Is(err, ErrLocked) {
		return "", nil, fmt.Errorf("another command is writing to %s: choose another --output: %w", dir, err)
	}
	if err != nil {
		return "", nil, fmt.Errorf("create the result directory: %w", err)
	}

	return dir, func() {
		removeEmpty(created)
		unlock()
	}, nil
}

// awaitInterval is the time between the attempts of Await. A blocking flock could not be canceled.
const awaitInterval = 20 * time.Millisecond

// Await creates dir, and waits for its lock. The caller must call release, which also removes the directories that
// Await created if they are still empty.
func Await(ctx context.Context, dir string) (release func(), err error) {
	for {
		created := missingDirs(dir)
		unlock, err := Lock(dir, false)
		if err == nil {
			return func() {
				removeEmpty(created)
				unlock()
			}, nil
		}
		if !errors.Is(err, ErrLocked) {
			return nil, err
		}

		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-time.After(awaitInterval):
		}
	}
}

// missingDirs returns dir and its parents, as far as they do not exist.
func missingDirs(dir string) (missing []string) {
	for dir = filepath.Clean(dir); !exists(dir); dir = filepath.Dir(dir) {
		missing = append(missing, dir)
	}
	return missing
}

func removeEmpty(dirs []string) {
	for _, dir := range dirs {
		_ = os.Remove(dir) // fails unless it is empty
	}
}

// exists reports false only for a path that is known to be missing.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist) || filepath.Dir(path) == path
}

// createStamped creates a directory with the first second from now that no entry of parent has, whatever its name. The
// names therefore sort by start, and an overview can name its parts after its own second.
func createStamped(parent, name string) (string, error) {
	for at := time.Now(); ; at = at.Add(time.Second) {
		dir := Stamped(parent, name, at)
		created, err := createIfFirst(dir, stamp(at))
		if created || err != nil {
			return dir, err
		}
	}
}

// createIfFirst creates dir, unless one of its siblings has the prefix.
func createIfFirst(dir, prefix string) (created bool, err error) {
	parent := filepath.Dir(dir)
	unlock, err := Lock(parent, true)
	if err != nil {
		return false, err
	}
	defer unlock()

	entries, err := os.ReadDir(parent)
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.HasPrefix(e.Name(), prefix) }) {
		return false, nil
	}
	if err == nil {
		err = os.Mkdir(dir, 0o755)
	}

	// Another command may have removed the empty parent, or won the name on a file system without locks.
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	return err == nil, err
}
