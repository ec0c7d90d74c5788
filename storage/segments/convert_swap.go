package segments

import (
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/pebble"
)

// A conversion never renames DIR/log, and never renames a file out of its file system. Each step is durable before
// the next one begins:
//
//  1. Write the new log and its watermark to DIR/log/converting. The old log is still in use.
//  2. Create DIR/converted. Nodes refuse to start from now on.
//  3. Commit: rename DIR/log/converting to DIR/log/converted-to-KIND.
//  4. Remove the files of the old log, overwrite DIR/WATERMARK, and move the new files up to DIR/log.
//  5. Remove DIR/log/converted-to-KIND, then DIR/converted.
//
// Steps 4 and 5 are idempotent. Programs that know only Pebble ignore DIR/converted, so Pebble's manifest marker is
// removed first and moved last: they never open a partial store.

func (c conversion) path(names ...string) string {
	return filepath.Join(c.options.Dir, filepath.Join(names...))
}

func (c conversion) log() string     { return storage.LogDir(c.options.Dir) }
func (c conversion) staging() string { return logkind.StagingDir(c.options.Dir) }

func (c conversion) exists(path string) (bool, error) {
	_, err := c.fs.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// commit performs steps 2 to 5.
func (c conversion) commit(to string) error {
	if err := pebble.MakeDir(c.fs, logkind.ConvertedDir(c.options.Dir)); err != nil {
		return err
	}
	if err := renamed(c.fs, c.staging(), logkind.CommittedDir(c.options.Dir, to)); err != nil {
		return err
	}
	if err := c.swap(to); err != nil {
		return err
	}
	return c.cleanUp()
}

// resume completes or undoes an interrupted conversion, and reports whether it completed one.
func (c conversion) resume() (completed bool, err error) {
	current, err := logkind.Of(c.fs.List, c.options.Dir)
	if err != nil {
		return false, err
	}

	for _, to := range []string{logkind.Pebble, logkind.Segments} {
		committed, err := c.exists(logkind.CommittedDir(c.options.Dir, to))
		if err != nil {
			return false, err
		}
		// Do not complete a conversion while the old Pebble store is intact: an older program may have written to that store
		// in the meantime.
		if committed && (to == logkind.Pebble || current != logkind.Pebble) {
			if err := c.swap(to); err != nil {
				return false, err
			}
			return true, c.cleanUp()
		}
	}

	if completed, err = c.resumeRenaming(); err != nil {
		return false, err
	}
	if current, err = logkind.Of(c.fs.List, c.options.Dir); err != nil || current == "" {
		return false, err // the log's disk may be unmounted; keep DIR/converted so that the node cannot start
	}
	return completed, c.cleanUp()
}

// resumeRenaming completes or undoes a conversion that was interrupted under an older release (commit 5bacaed7). That
// release staged the new log in DIR/converted, renamed DIR/log to DIR/converted/replaced, and then moved the new log
// and its watermark to DIR.
func (c conversion) resumeRenaming() (completed bool, err error) {
	converted := logkind.ConvertedDir(c.options.Dir)
	names, err := c.fs.List(converted)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return false, nil
	case err != nil:
		return false, err
	case !slices.Contains(names, "replaced"):
		return false, nil
	case slices.Contains(names, filepath.Base(c.log())):
		return false, renamed(c.fs, filepath.Join(converted, "replaced"), c.log())
	case slices.Contains(names, storage.WatermarkName):
		return true, c.installWatermark(converted)
	}

	return true, nil
}

// swap performs step 4.
func (c conversion) swap(to string) error {
	from, committed := logkind.Pebble, logkind.CommittedDir(c.options.Dir, to)
	if to == logkind.Pebble {
		from = logkind.Segments
	}

	// After a process crash, the rename of step 3 or parts of step 4 may not be durable yet.
	if err := pebble.SyncDir(c.fs, c.log()); err != nil {
		return err
	}

	markers, others, err := c.files(c.log(), from)
	if err != nil {
		return err
	}

	remove := func(name string) error { return c.fs.Remove(filepath.Join(c.log(), name)) }
	if err := c.inOrder(remove, markers, others); err != nil {
		return err
	}
	if err := c.installWatermark(committed); err != nil {
		return err
	}
	if markers, others, err = c.files(storage.LogDir(committed), to); err != nil {
		return err
	}

	return c.inOrder(func(name string) error {
		return c.fs.Rename(filepath.Join(storage.LogDir(committed), name), filepath.Join(c.log(), name))
	}, others, markers)
}

// files returns the names of a log's files in dir, split into Pebble's manifest markers and all other files.
func (c conversion) files(dir, kind string) (markers, others []string, err error) {
	names, err := logkind.Files(c.fs.List, dir, kind)
	for _, name := range names {
		if logkind.IsManifestMarker(name) {
			markers = append(markers, name)
		} else {
			others = append(others, name)
		}
	}
	return markers, others, err
}

// inOrder calls do for each name, and syncs the log directory after each group.
func (c conversion) inOrder(do func(name string) error, groups ...[]string) error {
	for _, names := range groups {
		for _, name := range names {
			if err := do(name); err != nil {
				return err
			}
		}
		if err := pebble.SyncDir(c.fs, c.log()); err != nil {
			return err
		}
	}
	return nil
}

// installWatermark overwrites the node's watermark, in place, with the one in dir. The file keeps its owner and mode.
func (c conversion) installWatermark(dir string) error {
	from, err := c.fs.Open(filepath.Join(dir, storage.WatermarkName))
	if err != nil {
		return err
	}

	contents, err := io.ReadAll(from)
	if err = errors.Join(err, from.Close()); err != nil {
		return err
	}

	to, err := c.fs.OpenReadWrite(c.path(storage.WatermarkName), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if _, err = to.WriteAt(contents, 0); err == nil {
		err = to.Sync()
	}
	return errors.Join(err, to.Close())
}

// cleanUp performs step 5, and removes the staging directories.
func (c conversion) cleanUp() error {
	dir := c.options.Dir
	for _, d := range []struct{ name, trash string }{
		{logkind.CommittedDir(dir, logkind.Pebble), c.staging()},
		{logkind.CommittedDir(dir, logkind.Segments), c.staging()},
		{logkind.ConvertedDir(dir), c.path("converting")},
	} {
		if err := c.fs.RemoveAll(d.trash); err != nil {
			return err
		}
		// The rename makes the removal atomic.
		if err := renamed(c.fs, d.name, d.trash); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := c.fs.RemoveAll(d.trash); err != nil {
			return err
		}
	}

	return nil
}
