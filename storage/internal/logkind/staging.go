package logkind

import (
	"log/slog"
	"path/filepath"

	"github.com/raftmark/raftmark/storage"
)

// StagingDir returns the directory in which a log format conversion writes the new log. dir is the data directory.
func StagingDir(dir string) string { return filepath.Join(storage.LogDir(dir), "converting") }

// RemoveStaging removes the copy of the log that an interrupted conversion left. The caller must hold the lock on the
// data directory. A leftover copy does not prevent the node from running, so a failure is only logged.
func RemoveStaging(list Lister, removeAll func(dir string) error, o storage.Options) {
	dir := StagingDir(o.Dir)
	if _, err := list(dir); err != nil {
		return
	}
	if err := removeAll(dir); err != nil {
		o.Logger.Warn("cannot remove the files of an interrupted log conversion", slog.String("dir", dir),
			slog.Any("err", err))
	}
}
