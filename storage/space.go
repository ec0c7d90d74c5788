package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
)

// Space is the capacity of a file system.
type Space struct {
	// FreeBytes is the space available to an unprivileged process.
	FreeBytes uint64
	// TotalBytes is the size of the file system.
	TotalBytes uint64
	// FreeInodes and TotalInodes count files. TotalInodes is 0 if the file system has no such limit.
	FreeInodes, TotalInodes uint64
}

// MeasureSpace returns the capacity of the file system that holds dir, or will hold it once it is created. It blocks if
// the file system hangs.
func MeasureSpace(dir string) (Space, error) {
	at, err := filepath.Abs(dir)
	if err != nil {
		return Space{}, fmt.Errorf("measure free disk space of %s: %w", dir, err)
	}

	for {
		s, err := statfs(at)
		if err == nil {
			return s, nil
		}
		parent := filepath.Dir(at)
		if !errors.Is(err, fs.ErrNotExist) || parent == at {
			return Space{}, fmt.Errorf("measure free disk space of %s: %w", dir, err)
		}
		at = parent
	}
}
