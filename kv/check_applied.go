package kv

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
)

// CheckApplied returns an error that wraps storage.ErrCorrupt if the Pebble state machine in o.Dir has tables, but its
// applied index is below compacted, the last index removed from the raft log. It modifies no file.
//
// Call it before [OpenPebble]. A manifest that is truncated at a record boundary looks valid, and opening the store for
// writing deletes the tables that the manifest no longer lists.
func CheckApplied(o Options, compacted raft.Index) error {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return err
	}

	names, err := o.FS.List(o.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("list the state machine's files: %w", err)
	}
	if !slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, ".sst") }) {
		return nil
	}

	applied, listed, err := peekApplied(o)
	switch {
	case errors.Is(err, pebble.ErrDBDoesNotExist): // OpenPebble moves the tables to the salvage directory
		return nil
	case pebble.IsCorruptionError(err):
		return fmt.Errorf("read the state machine: %w: %w", storage.ErrCorrupt, err)
	case err != nil:
		return fmt.Errorf("read the state machine: %w", err)
	case applied < compacted:
		return fmt.Errorf("%w: the state machine in %s applied up to %d, but the log is compacted up to %d: its manifest "+
			"may be truncated; its files are unchanged", storage.ErrCorrupt, o.Dir, applied, compacted)
	case applied == 0 && listed > 0:
		// The manifest may be truncated after its first record, which has no sequence number. All keys are then invisible,
		// but would reappear during log replay.
		return fmt.Errorf("%w: the manifest in %s lists %d tables, but their keys are not visible: it may be truncated; "+
			"the files are unchanged", storage.ErrCorrupt, o.Dir, listed)
	}

	return nil
}

// peekApplied opens the Pebble database read-only, and returns the applied index and the number of tables in the
// manifest.
func peekApplied(o Options) (raft.Index, int, error) {
	failure := storage.NewFailure("state machine engine", o.Logger)
	opts := engineOptions(o, logpebble.NewFailStopFS(o.FS, failure), failure)
	opts.ReadOnly = true
	var applied raft.Index
	var levels [][]pebble.SSTableInfo
	err := failure.Open(func() error {
		db, err := logpebble.OpenEngine(o.Dir, opts)
		if err != nil {
			return err
		}
		if applied, err = readApplied(db); err == nil {
			levels, err = db.SSTables()
		}
		return errors.Join(err, db.Close())
	})
	if err != nil { // the goroutine started by failure.Open may still be writing applied and levels
		return 0, 0, err
	}

	return applied, len(slices.Concat(levels...)), nil
}
