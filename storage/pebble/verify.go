package pebble

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// verify loads the log from a read-only engine and compares it with the watermark, the file that records how far the
// log was durable. base is the file system that l.fs wraps. If the engine opens but its contents are invalid, verify
// returns true: the error is then sticky, and l.db stays open read-only until Close.
func (l *Log) verify(base vfs.FS) (refused bool, err error) {
	if err := l.startEngine(l.openReadOnly); err != nil {
		return false, err
	}
	if l.db == nil {
		return false, l.verifyWatermark(base)
	}

	err = l.guard(func() (err error) {
		if l.state, err = l.load(); err != nil {
			return err
		}
		return l.checkGuard()
	})

	if err = errors.Join(err, l.failure.Get()); err == nil {
		err = l.verifyWatermark(base)
	}
	if err != nil {
		_ = l.failure.Set(fmt.Errorf("load log: %w", markCorrupt(err)))
		return true, nil
	}

	err = l.guard(l.db.Close)
	l.db = nil
	return false, err
}

// openReadOnly opens Pebble read-only. It returns a nil database if there is no store yet.
func (l *Log) openReadOnly() (*pebble.DB, error) {
	dir := storage.LogDir(l.options.Dir)
	if err := MakeDir(l.fs, dir); err != nil {
		return nil, err
	}
	found, err := pebble.Peek(dir, l.fs)
	if errors.Is(err, fs.ErrNotExist) || (err == nil && !found.Exists) {
		return nil, l.checkEmpty(dir)
	} else if err != nil {
		return nil, err
	}
	opts := engineOptions(l.options, l.fs, l.failure, l.tuning, &l.filter)
	opts.ReadOnly = true
	return openPebble(dir, opts)
}

// checkEmpty refuses a directory that has tables or WALs but no store: creating a store there would delete them.
func (l *Log) checkEmpty(dir string) error {
	names, err := logkind.Files(l.fs.List, dir, logkind.Pebble)
	for _, name := range names {
		if strings.HasSuffix(name, ".sst") || strings.HasSuffix(name, ".log") {
			return corrupt("%s has %s but no manifest marker", dir, name)
		}
	}
	return err
}

// checkGuard returns an error if the store has tables, but the guard record, the first key ever written, is not
// visible. A manifest that is truncated after its first record lists the tables but lacks the last sequence number.
// Their keys are then invisible, and would reappear when new writes reuse their sequence numbers.
func (l *Log) checkGuard() error {
	found := l.tuning.guardOff
	if err := l.get(guardKey(), func([]byte) error { found = true; return nil }); err != nil || found {
		return err
	}
	levels, err := l.db.SSTables()
	if n := len(slices.Concat(levels...)); n > 0 {
		return corrupt("the manifest lists %d tables, but the first key of the log is not visible", n)
	}
	return err
}

// verifyWatermark compares the log with its watermark, and saves all engine files if the log has lost its tail. The
// engine never writes to a file that existed when it was opened, so the saved files remain a complete store.
func (l *Log) verifyWatermark(base vfs.FS) error {
	if l.tuning.watermarkOff {
		return nil
	}
	names, err := logkind.Files(base.List, storage.LogDir(l.options.Dir), logkind.Pebble)
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == "LOCK" })
	_, err = watermark.Verify(watermark.Options{Log: l.options, FS: base, Created: l.created()},
		l.end, l.state.HardState, names)
	return err
}

// confirm checks that the writable engine recovered the same log that Log.verify read. It compares only the end record,
// whose hash chain identifies the contents, so the entries need not be read again.
func (l *Log) confirm() error {
	var end watermark.End
	if err := l.get(endKey(), func(v []byte) (err error) { end, err = openEnd(v); return err }); err != nil {
		return err
	}
	if end != l.end {
		return corrupt("log ends with batch %d at %v, but it ended with batch %d at %v when it was verified",
			end.Seq, end.Last, l.end.Seq, l.end.Last)
	}
	return nil
}
