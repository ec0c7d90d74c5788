package atomicfile

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
)

// pendingDir holds the files of a committed ReplaceFiles until they are in place.
const pendingDir = ".raftmark-pending"

// temporaryName returns a new hidden name for a temporary file or directory.
func temporaryName(name string) string { return "." + name + ".tmp-" + rand.Text()[:12] }

// temporaryPattern matches the results of temporaryName.
var temporaryPattern = regexp.MustCompile(`^\..+\.tmp-[A-Z2-7]{12}$`)

// TempDir creates a hidden directory next to path. The caller removes it, or [Recover] does after a crash.
func TempDir(path string) (string, error) {
	dir := filepath.Join(filepath.Dir(path), temporaryName(filepath.Base(path)))
	return dir, os.Mkdir(dir, 0o755)
}

// CreateDir calls fill on an empty temporary directory with mode 0755, then renames it to path, which must not exist.
// Nothing is synced.
func CreateDir(path string, fill func(dir string) error) error {
	dir, err := TempDir(path)
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := os.Chmod(dir, 0o755); err != nil {
		return err
	}
	if err := fill(dir); err != nil {
		return err
	}
	return os.Rename(dir, path)
}

// ReplaceFiles calls fill on an empty temporary directory, then moves the files that it wrote into dir. If the process
// dies, dir has either all old files or, after [Recover], all new ones. Nothing is synced.
func ReplaceFiles(dir string, fill func(dir string) error) error {
	if err := finish(dir); err != nil {
		return err
	}
	if err := CreateDir(filepath.Join(dir, pendingDir), fill); err != nil {
		return err
	}
	return finish(dir)
}

// finish moves the pending files of dir into place.
func finish(dir string) error {
	pending := filepath.Join(dir, pendingDir)
	if info, err := os.Lstat(pending); err != nil || !info.IsDir() {
		return nil
	}
	return merge(pending, dir)
}

// merge moves the files of from into dir, also into the subdirectories that both have, and removes from.
func merge(from, dir string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		move, to := os.Rename, filepath.Join(dir, e.Name())
		if info, err := os.Lstat(to); err == nil && info.IsDir() && e.IsDir() {
			move = merge
		}
		if err := move(filepath.Join(from, e.Name()), to); err != nil {
			return err
		}
	}
	return os.Remove(from)
}

// Recover completes an interrupted ReplaceFiles in dir, and deletes the hidden temporary files and directories that a
// crash left there. No other process may be writing to dir. It does nothing if dir is not a directory.
func Recover(dir string) error {
	if info, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) || (err == nil && !info.IsDir()) {
		return nil
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if temporaryPattern.MatchString(e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
		}
	}
	return errors.Join(err, finish(dir))
}
