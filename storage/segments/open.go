package segments

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/internal/watermark"
	"github.com/raftmark/raftmark/storage/pebble"
)

// Open locks the data directory and checks its identity (see storage.Claim), and then opens or creates the raft log in
// it.
func Open(o storage.Options) (*Log, error) { return OpenAfter(o, nil, nil) }

// OpenAfter is like Open, but keeps the log's files on fsys and calls check before writing anything; see
// storage.NewClaimAfter. Both may be nil. The claim always uses the real file system.
func OpenAfter(o storage.Options, fsys vfs.FS, check func() error) (*Log, error) {
	if fsys == nil {
		fsys = pebble.SystemFS()
	}

	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}

	dir := storage.LogDir(o.Dir)
	claim, err := storage.NewClaimAfter(o, func() error {
		if err := cmp.Or(logkind.Check(fsys.List, o.Dir, logkind.Segments), checkFormats(fsys, dir),
			watermark.Check(fsys, o.Dir)); err != nil || check == nil {
			return err
		}
		return check()
	})
	if err != nil {
		return nil, err
	}

	var l *Log
	found, _, err := list(fsys, dir)
	if err == nil && claim.LogCreated() && len(found) == 0 {
		err = watermark.Forgotten(dir + " no longer contains a log")
	}
	if err == nil {
		logkind.RemoveStaging(fsys.List, fsys.RemoveAll, o)
		l, err = OpenFS(o, fsys)
	}
	if err != nil {
		return nil, errors.Join(err, claim.Close())
	}

	l.claim = claim
	return l, nil
}

// OpenFS opens the log on fsys without a claim or identity, for crash and fault tests.
func OpenFS(o storage.Options, fsys vfs.FS) (*Log, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	began := time.Now()
	failure := storage.NewFailure("raft log", o.Logger)
	l := &Log{options: o, failure: failure, base: fsys, fs: pebble.NewFailStopFS(fsys, failure)}
	if err := l.open(); err != nil {
		return nil, fmt.Errorf("open raft log: %w", err)
	}
	o.Logger.Info("raft log open", slog.Uint64("node", uint64(o.Node)), slog.String("dir", o.Dir),
		slog.Duration("took", time.Since(began)))
	return l, nil
}

// open lists the existing segments, or creates the first segment if there are none.
func (l *Log) open() (err error) {
	dir := storage.LogDir(l.options.Dir)
	if err := pebble.MakeDir(l.fs, dir); err != nil {
		return err
	}

	l.allocator = allocator{
		fs:      l.fs,
		failure: l.failure,
		dir:     dir,
		reading: &l.reading,
		large:   l.segmentBytes() + l.segmentBytes()/4,
		procs:   l.options.Procs,
	}

	if l.options.WALPrimeBytes != storage.WALPrimeOff {
		l.allocator.bytes = min(l.segmentBytes(), int64(l.options.WALPrimeBytes))
		l.allocator.spares = max(1, l.options.WALPrimeBytes/l.options.MemTableBytes)
	}
	if l.segments, l.allocator.spare, err = list(l.fs, dir); err != nil {
		return err
	}

	// A crash while a segment is renamed to a spare file can leave both names linked to the same file. Writing to the
	// spare would then corrupt the segment.
	for _, s := range l.segments {
		if i := slices.Index(l.allocator.spare, s.sparePath()); i >= 0 {
			if err := removed(l.fs, s.sparePath()); err != nil {
				return err
			}
			l.allocator.spare = slices.Delete(l.allocator.spare, i, i+1)
		}
	}

	if len(l.segments) > 0 {
		// A killed process may have left directory entries unsynced, and later writes depend on them.
		return errors.Join(pebble.SyncDir(l.fs, dir), l.failure.Get())
	}

	first := newSegment(l.fs, dir, 1)
	file, err := create(l.fs, first.path, l.allocator.bytes, nil)
	if err = errors.Join(err, l.failure.Get()); err != nil {
		return err
	}

	l.segments = []*segment{first}
	return file.Close()
}

// checkFormats checks the format version of each segment's first record. That is sufficient, because a program always
// starts a segment with its newest version. Load reports missing or corrupt files.
func checkFormats(fsys vfs.FS, dir string) error {
	log, _, err := list(fsys, dir)
	if err != nil {
		return nil
	}

	for _, s := range log {
		file, err := fsys.Open(s.path)
		if err != nil {
			continue
		}
		_, _, _, err = (&scanner{file: file, chunk: headerBytes}).next()
		_ = file.Close()
		if errors.Is(err, storage.ErrFormat) {
			return fmt.Errorf("%s: %w", s.path, err)
		}
	}

	return nil
}
