package pebble

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// needCreated returns an error if the directory had a log that is now missing. With a new, empty log, the node could
// vote twice in a term under the same disk ID.
func needCreated(o storage.Options, fsys vfs.FS, claim *storage.Claim) error {
	if !claim.LogCreated() {
		return nil
	}
	dir := storage.LogDir(o.Dir)
	found, err := pebble.Peek(dir, fsys)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("inspect raft log: %w", markCorrupt(err))
	case err != nil || !found.Exists:
		return watermark.Forgotten(dir + " no longer contains a log")
	}
	return nil
}

// created reports whether the data directory had a complete log before.
func (l *Log) created() bool { return l.claim != nil && l.claim.LogCreated() }

// noteCreated records in the data directory that it has a durable log and watermark.
func (l *Log) noteCreated() error {
	if l.claim == nil {
		return nil
	}
	return l.claim.NoteLog()
}
