package segments

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/pebble"
)

// convertBytes is the size of each batch that a conversion copies.
const convertBytes = 1 << 20

// raftLog mirrors replica.Log.
type raftLog interface {
	Load() (raft.LogState, error)
	Append(hs *raft.HardState, spans []raft.Span) (wait func() error, err error)
	Read(after, upto raft.Index, bytesMax int) (raft.Span, error)
	Compact(upto raft.Snapshot) error
	Close() error
}

// errDone makes storage.NewClaimAfter return before it writes to the data directory.
var errDone = errors.New("done")

// Convert rewrites the raft log of a stopped node in another format. The target format is "segments" or "pebble", as in
// the log_storage setting. Convert returns false if the log already had that format.
//
// The new log is written inside DIR/log, so that directory may be a symbolic link or a mount point. New files get the
// owner and mode of the old ones; if that is not permitted, Convert fails before it modifies the log. After a crash,
// either the old log is still in use, or both log implementations refuse the directory until a second call completes
// the conversion.
func Convert(o storage.Options, to string) (changed bool, err error) {
	if to != logkind.Pebble && to != logkind.Segments {
		return false, fmt.Errorf("kind of log: %q, want %s or %s", to, logkind.Pebble, logkind.Segments)
	}

	o = o.WithDefaults()
	o.WALPrimeBytes = storage.WALPrimeOff
	if err := o.Validate(); err != nil {
		return false, err
	}
	if err := checkNode(o); err != nil {
		return false, err
	}

	disk, err := newOwnerFS(pebble.SystemFS(), o.Dir)
	if err == nil {
		err = disk.createLock(o.Dir)
	}
	if err != nil {
		return false, err
	}

	// A conversion needs the directory lock, but must not count as a start of the node. It therefore runs in the check
	// callback of NewClaimAfter, and then aborts that call.
	_, err = storage.NewClaimAfter(o, func() (err error) {
		if err := cmp.Or(pebble.CheckFormats(disk, o.Dir), checkFormats(disk, storage.LogDir(o.Dir))); err != nil {
			return err
		}
		changed, err = conversion{o, disk}.run(to)
		return cmp.Or(err, errDone)
	})
	if errors.Is(err, errDone) {
		return changed, nil
	}

	return changed, err
}

// RemoveLeftovers removes the partial log of an interrupted conversion, as opening either kind of log does. The caller
// must hold the lock on the data directory. A failure is only logged.
func RemoveLeftovers(o storage.Options) {
	fsys := pebble.SystemFS()
	logkind.RemoveStaging(fsys.List, fsys.RemoveAll, o.WithDefaults())
}

// checkNode returns an error if the data directory does not belong to o.Cluster and o.Node.
func checkNode(o storage.Options) error {
	cluster, node, err := storage.Owner(o.Dir)
	switch {
	case err != nil:
		return err
	case cluster != o.Cluster:
		return fmt.Errorf("%w: %s: cluster: found %q, want %q", storage.ErrWrongCluster, o.Dir, cluster, o.Cluster)
	case node != o.Node:
		return fmt.Errorf("%w: %s: node: found %d, want %d", storage.ErrWrongNode, o.Dir, node, o.Node)
	}
	return nil
}

// conversion converts the log of a locked data directory. See convert_swap.go for its steps.
type conversion struct {
	options storage.Options
	fs      vfs.FS
}

func (c conversion) run(to string) (changed bool, err error) {
	dir := c.options.Dir
	if changed, err = c.resume(); err != nil {
		return false, fmt.Errorf("complete the interrupted conversion in %s: %w", dir, err)
	}

	from, err := logkind.Of(c.fs.List, dir)
	switch {
	case err != nil || from == to:
		return changed, err
	case from == "":
		return changed, fmt.Errorf("%s has no raft log", dir)
	}

	if err := c.stage(from, to); err != nil {
		return changed, fmt.Errorf("convert the raft log in %s from %s to %s: %w", dir, from, to,
			errors.Join(err, c.fs.RemoveAll(c.staging())))
	}
	if err := c.commit(to); err != nil {
		return changed, fmt.Errorf("replace the raft log in %s: %w; run raftmark convert-log again", dir, err)
	}
	return true, nil
}

// stage writes the new log and its watermark to the staging directory, and verifies them.
func (c conversion) stage(from, to string) (err error) {
	watermark := c.path(storage.WatermarkName)
	if _, err := c.fs.Stat(watermark); errors.Is(err, fs.ErrNotExist) {
		return corrupt("%s is missing: it records how far the log was durable", watermark)
	}

	// Create a directory and a probe file first, so that a failure to set their owner occurs before the old log is opened.
	if err := pebble.MakeDir(c.fs, c.staging()); err != nil {
		return err
	}

	probe, err := c.fs.Create(filepath.Join(c.staging(), "probe"), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if err := probe.Close(); err != nil {
		return err
	}

	old, err := openKind(c.options, c.fs, from)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, old.Close()) }()

	staged := c.options
	staged.Dir = c.staging()
	return copyLog(old, func() (raftLog, error) { return openKind(staged, c.fs, to) })
}

// openKind opens a log without claiming its data directory.
func openKind(o storage.Options, fsys vfs.FS, kind string) (raftLog, error) {
	if kind == logkind.Pebble {
		l, err := pebble.OpenFS(o, fsys)
		return l, err
	}
	l, err := OpenFS(o, fsys)
	return l, err
}

// copyLog copies old to a new log, and reopens the new log to verify its state.
func copyLog(old raftLog, open func() (raftLog, error)) error {
	want, err := old.Load()
	if err != nil {
		return err
	}

	renewed, err := open()
	if err != nil {
		return err
	}
	if err := errors.Join(fillFrom(old, want, renewed), renewed.Close()); err != nil {
		return err
	}
	if renewed, err = open(); err != nil {
		return err
	}

	got, err := renewed.Load()
	if err == nil && (got.First != want.First || got.Last != want.Last || got.HardState != want.HardState ||
		got.ConfigurationIndex != want.ConfigurationIndex || !got.Configuration.Equal(want.Configuration)) {
		err = fmt.Errorf("the new log has %+v, want %+v", got, want)
	}
	return errors.Join(err, renewed.Close())
}

// fillFrom copies the contents of the old log, which has the given state, to the new log.
func fillFrom(old raftLog, state raft.LogState, renewed raftLog) error {
	if _, err := renewed.Load(); err != nil {
		return err
	}

	begins := raft.Snapshot{
		Last:               state.First,
		Configuration:      state.Configuration,
		ConfigurationIndex: state.ConfigurationIndex,
	}

	if err := renewed.Compact(begins); err != nil { // a no-op if the snapshot is zero
		return err
	}

	write := func(hs *raft.HardState, spans ...raft.Span) error {
		wait, err := renewed.Append(hs, spans)
		if err != nil {
			return err
		}
		return wait()
	}

	for at := state.First.Index; at < state.Last.Index; {
		span, err := old.Read(at, state.Last.Index, convertBytes)
		if err == nil {
			err = write(nil, span)
		}
		if err != nil {
			return err
		}
		at = span.LastIndex()
	}

	return write(&state.HardState)
}
