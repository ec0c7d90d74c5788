package pebble

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/pace"
)

// Open locks the data directory and checks its identity (see storage.Claim), and then opens or creates the raft log in
// it.
func Open(o storage.Options) (*Log, error) { return OpenAfter(o, nil, nil) }

// OpenAfter is like Open, but keeps the log's files on fs and calls check before writing anything; see
// storage.NewClaimAfter. Both may be nil. The claim always uses the real file system.
func OpenAfter(o storage.Options, fs vfs.FS, check func() error) (*Log, error) {
	if fs == nil {
		fs = SystemFS()
	}

	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}

	claim, err := storage.NewClaimAfter(o, func() error {
		err := cmp.Or(logkind.Check(fs.List, o.Dir, logkind.Pebble), CheckFormats(fs, o.Dir))
		if err != nil || check == nil {
			return err
		}
		return check()
	})
	if err != nil {
		return nil, err
	}

	var l *Log
	if err = needCreated(o, fs, claim); err == nil {
		logkind.RemoveStaging(fs.List, fs.RemoveAll, o)
		l, err = open(o, fs, tuning{}, claim)
	}
	if err != nil {
		return nil, errors.Join(err, claim.Close())
	}
	return l, nil
}

// OpenFS opens the log on fs without a claim or identity, for crash and fault tests.
func OpenFS(o storage.Options, fs vfs.FS) (*Log, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	return open(o, fs, tuning{}, nil)
}

// open verifies the log read-only, and opens it for writing only if that succeeds.
func open(o storage.Options, base vfs.FS, t tuning, claim *storage.Claim) (*Log, error) {
	started := time.Now()
	l := &Log{
		options: o,
		tuning:  t,
		claim:   claim,
		fs:      base,
		closing: make(chan struct{}),
		failure: storage.NewFailure("raft log engine", o.Logger),
	}

	if !t.failStopOff {
		l.fs = NewFailStopFS(base, l.failure)
	}

	refused, err := l.verify(base)
	if refused {
		return l, nil // Load returns the reason
	}
	if err == nil {
		err = l.startEngine(l.openEngine)
	}
	if err != nil {
		return nil, fmt.Errorf("open raft log: %w", markCorrupt(err))
	}

	datafiles.Register(base, storage.LogDir(o.Dir), datafiles.Engine{Needed: l.neededTables, Repair: l.repairWAL})
	o.Logger.Info("raft log open", slog.Uint64("node", uint64(o.Node)), slog.String("dir", o.Dir),
		slog.Duration("took", time.Since(started)))
	return l, nil
}

// startEngine runs the callback open through storage.Failure.Open, and stores the database, which may be nil, in l.db.
func (l *Log) startEngine(open func() (*pebble.DB, error)) error {
	opened := make(chan *pebble.DB, 1)
	err := l.failure.Open(func() error {
		db, err := open()
		opened <- db
		return err
	})
	select {
	case l.db = <-opened:
	default:
	}
	if err != nil && l.db != nil {
		err = errors.Join(err, CloseUnopened(l.failure, l.db))
	}
	return err
}

// openEngine opens Pebble so that all WALs in use have the newest format and sync quickly. It prefills the WALs only
// for a new store. After a restart, clients are waiting, so primeLater prefills them in the background.
func (l *Log) openEngine() (*pebble.DB, error) {
	o := l.options
	fs := l.fs
	f := l.failure
	t := l.tuning
	dir := storage.LogDir(o.Dir)
	if err := MakeDir(fs, dir); err != nil {
		return nil, err
	}

	found, err := pebble.Peek(dir, fs)
	if err != nil {
		return nil, err
	}

	if !t.reopenOff && (!found.Exists || found.FormatMajorVersion < EngineFormat) {
		// Pebble upgrades the format only after creating the first WAL, so reopen to discard that WAL.
		db, err := openPebble(dir, engineOptions(o, fs, f, t, &l.filter))
		if err != nil {
			return nil, err
		}
		if err := errors.Join(t.placeGuard(db), db.Close()); err != nil {
			return nil, err
		}
	}

	db, err := openPebble(dir, engineOptions(o, fs, f, t, &l.filter))
	if err != nil {
		return nil, err
	}
	if err := t.placeGuard(db); err != nil {
		return db, err
	}

	switch {
	case o.WALPrimeBytes == storage.WALPrimeOff:
	case found.Exists:
		l.unprimed = true
	default:
		if err := Prime(db, fillerKey(), uint64(o.Node), o.MemTableBytes, o.WALPrimeBytes); err != nil {
			return db, fmt.Errorf("prefill write-ahead log: %w", err)
		}
	}
	return db, nil
}

// placeGuard writes the guard record if it is missing. The guard is a separator key that sorts between the hard state
// and the log entries, and gets its own table in the bottom level. Pebble often compacts the hard state's tables, and
// extends each compaction to adjacent tables up to the next table in the bottom level. Log compaction removes entries
// from that level, so without the guard Pebble would rewrite the entries repeatedly.
func placeGuard(db *pebble.DB) error {
	value, closer, err := db.Get(guardKey())
	if err == nil {
		if len(value) != 1 || value[0] != layoutVersion {
			err = wrongVersion("raft log", append(value, 0)[0])
		}
		return errors.Join(err, closer.Close())
	}
	if errors.Is(err, pebble.ErrNotFound) {
		err = db.Set(guardKey(), []byte{layoutVersion}, pebble.Sync)
	}
	if err == nil {
		err = db.Compact(context.Background(), guardKey(), runKey(0), false)
	}
	if err != nil {
		return fmt.Errorf("place guard: %w", err)
	}

	return nil
}

// Pebble limits that storage.Options does not expose.
const (
	memTablesMax    = 3
	tableBytes      = 64 << 20
	openFilesMax    = 256
	blockBytes      = 64 << 10 // each block costs a system call, and the log is read sequentially
	walBytesPerSync = 512 << 10
	// tablesRemovedPerSecond paces file deletion, in bytes per second. Discarding many blocks at once delays all fsyncs on
	// the disk. On some disks, deleting 64 MiB adds 10 ms to each fsync.
	tablesRemovedPerSecond = 64 << 20
	// tablesRemovedWithin is the time within which Pebble deletes obsolete files once they make up more than a fifth of
	// the store.
	tablesRemovedWithin = 10 * time.Second
	compactionsMax      = 1
	sublevelsToCompact  = 8
	sublevelsToStop     = 1 << 10
	filesToCompact      = 1 << 12
	// baseBytesMax exceeds the size of any log, so that the bottom level, which holds the guard, is the only level below
	// L0. With another level in between, the guard would have no effect, and entries would be compacted downward.
	baseBytesMax = 1 << 40
)

// engineOptions tunes Pebble for keys that are written once, in order, and rarely read.
func engineOptions(
	o storage.Options, fs vfs.FS, f *storage.Failure, t tuning, filter *flushFilter,
) *pebble.Options {
	events, behind := engineEvents(o, f, filter)
	opts := &pebble.Options{
		FS:                 &pace.FS{FS: delayFS{fs, filter, behind}, Urgent: behind, Procs: o.Procs},
		Merger:             &pebble.Merger{Name: pebble.DefaultMerger.Name, Merge: filter.merge},
		FormatMajorVersion: EngineFormat,
		// Pebble charges memtables to the cache, so add the size of one memtable.
		CacheSize:                   int64(o.CacheBytes) + int64(o.MemTableBytes),
		MemTableSize:                uint64(o.MemTableBytes),
		MemTableStopWritesThreshold: memTablesMax,
		// Appends write disjoint keys, so tables stay where they are flushed. Only truncations and the hard state overlap.
		L0CompactionThreshold:      sublevelsToCompact,
		L0CompactionFileThreshold:  filesToCompact,
		L0StopWritesThreshold:      sublevelsToStop,
		CompactionConcurrencyRange: func() (int, int) { return 1, compactionsMax },
		LBaseMaxBytes:              baseBytesMax,
		BytesPerSync:               pace.StepBytes,
		TargetByteDeletionRate:     tablesRemovedPerSecond,
		ObsoleteBytesTimeframe:     tablesRemovedWithin,
		MaxOpenFiles:               openFilesMax,
		DisableTableStats:          true,
		Logger:                     f,
		EventListener:              events,
	}

	if o.WALPrimeBytes != storage.WALPrimeOff {
		// Prime does not sync its writes. The kernel would write them back in bursts of many megabytes, which delay all other
		// fsyncs on the disk.
		opts.WALBytesPerSync = walBytesPerSync
	}

	opts.TargetFileSizes[0], opts.Levels[0].BlockSize = tableBytes, blockBytes
	opts.Experimental.ReadSamplingMultiplier = -1

	// Put the hard state and the guard in their own tables. Mixed with entries, they would make all tables overlap.
	opts.Experimental.SpanPolicyFunc = func(start []byte) (pebble.SpanPolicy, []byte, error) {
		for _, end := range [][]byte{guardKey(), {prefixRun}} {
			if bytes.Compare(start, end) < 0 {
				return pebble.SpanPolicy{}, end, nil
			}
		}
		return pebble.SpanPolicy{}, nil, nil
	}

	opts.ApplyCompressionSettings(func() pebble.DBCompressionSettings { return pebble.DBCompressionNone })
	if t.engine != nil {
		t.engine(opts)
	}
	return opts
}

// engineEvents returns the event listener, and a function that reports whether more than one memtable awaits its flush.
func engineEvents(
	o storage.Options, f *storage.Failure, filter *flushFilter,
) (*pebble.EventListener, func(vfs.DiskWriteCategory) bool) {
	var stalled time.Time // the engine reports write stalls under its lock
	var full atomic.Int64 // memtables in the latest flush, and those that were filled since it began
	events := &pebble.EventListener{
		WALCreated: func(pebble.WALCreateInfo) { full.Add(1); filter.rotated() },
		FlushBegin: func(info pebble.FlushInfo) { full.Store(int64(info.Input)) },
		FlushEnd: func(info pebble.FlushInfo) {
			o.Telemetry.Flushed(filter.workBegan(time.Now().Add(-info.TotalDuration)))
		},
		CompactionEnd: func(info pebble.CompactionInfo) {
			o.Telemetry.Finished(telemetry.Compaction, time.Now().Add(-info.TotalDuration))
		},
		WriteStallBegin: func(pebble.WriteStallBeginInfo) { stalled = time.Now(); full.Add(1); filter.resume() },
		WriteStallEnd:   func() { o.Telemetry.Finished(telemetry.WriteStall, stalled) },
		// A failed flush or compaction is a write error, and is not retried. A compaction that Excise canceled is not a
		// failure.
		BackgroundError: func(err error) {
			if !errors.Is(err, pebble.ErrCancelledCompaction) {
				f.Background(err)
			}
		},
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			f.Found(fmt.Errorf("%s: %w: %w", info.Path, info.Details, storage.ErrCorrupt)) // info.String includes a stack trace
		},
	}

	return events, func(vfs.DiskWriteCategory) bool { return full.Load() > 1 }
}
