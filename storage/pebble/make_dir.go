package pebble

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// MakeDir durably creates dir and any missing parents. It is like storage.MakeDir, but uses a vfs.FS.
func MakeDir(fsys vfs.FS, dir string) error {
	parent := fsys.PathDir(dir)
	if parent == dir {
		return nil
	}

	switch info, err := fsys.Stat(dir); {
	case err == nil && !info.IsDir():
		return fmt.Errorf("%s is a file, need a directory", dir)
	case errors.Is(err, fs.ErrNotExist):
		if _, err := fsys.Stat(parent); err != nil {
			if err := MakeDir(fsys, parent); err != nil {
				return err
			}
		}
		if err := fsys.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("create directory: %w", err)
		}
	case err != nil:
		return fmt.Errorf("stat directory: %w", err)
	}

	// Sync even if dir existed, because its creator may have crashed before this point.
	return SyncDir(fsys, parent)
}

// SyncDir makes the entries of dir durable.
func SyncDir(fsys vfs.FS, dir string) error {
	d, err := fsys.OpenDir(dir)
	if err != nil {
		return fmt.Errorf("open directory: %w", err)
	}
	if err := errors.Join(d.Sync(), d.Close()); err != nil {
		return fmt.Errorf("sync directory %s: %w", dir, err)
	}
	return nil
}
