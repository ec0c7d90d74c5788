package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// scratchMarker is the empty file that identifies a directory created by Scratch.
const scratchMarker = ".raftmark-scratch"

// Scratch creates a directory for working files, which the caller may delete with everything in it. It first deletes
// the directory of an earlier call. If something else is at path, Scratch uses path-2, path-3 and so on instead. The
// directory contains only a hidden marker file.
func Scratch(path string) (dir string, err error) {
	dir = path
	for n := 2; ; n++ {
		info, err := os.Lstat(dir)
		if errors.Is(err, fs.ErrNotExist) {
			break
		}
		if err != nil {
			return "", err
		}
		if _, err := os.Lstat(filepath.Join(dir, scratchMarker)); err == nil && info.IsDir() {
			if err := os.RemoveAll(dir); err != nil {
				return "", err
			}
			break
		}
		dir = fmt.Sprintf("%s-%d", path, n)
	}

	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	return dir, os.WriteFile(filepath.Join(dir, scratchMarker), nil, 0o644)
}

// CheckUnused returns an error that wraps [ErrForeign] if anything in dir matches one of the patterns. It is for files
// that the user may edit, so that their content cannot identify them, in a directory that raftmark has not used yet.
func CheckUnused(dir string, patterns ...string) error {
	for _, pattern := range patterns {
		found, err := fs.Glob(os.DirFS(dir), pattern)
		if err != nil {
			return err
		}
		if len(found) > 0 {
			return refusal(filepath.Join(dir, found[0]))
		}
	}
	return nil
}
