package pebble

import (
	"runtime"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/storage"
)

// EngineFormat is the Pebble format of both the log and the state machine. It is pinned to the format of the first
// release, because a store cannot be downgraded and older programs refuse a newer format. TestEngineFormatIsPinned
// explains how to raise it.
const EngineFormat = pebble.FormatValueSeparation

// OpenEngine opens Pebble and enables compactions only afterwards. By default, Pebble starts compacting while it opens.
// If opening then fails, Pebble frees caches that the compaction still uses, and the compaction panics on a goroutine
// where the panic cannot be recovered. A disk error at that moment would crash the process without reporting the cause.
//
// If the manifest is missing or corrupt, the tables that Pebble would delete are moved to DIR/salvage first. Each call
// that opens the store for writing logs a warning if such saved tables exist.
func OpenEngine(dir string, opts *pebble.Options) (*pebble.DB, error) {
	if !opts.ReadOnly {
		complete := opts.Clone()
		complete.EnsureDefaults()
		if err := saveUnlistedTables(dir, complete); err != nil {
			return nil, err
		}
		if err := warnOfSalvage(dir, complete); err != nil {
			return nil, err
		}
	}
	return openPebble(dir, opts)
}

// openPebble is like OpenEngine, but does not save unlisted tables. The raft log has a stronger check; see Log.verify.
func openPebble(dir string, opts *pebble.Options) (*pebble.DB, error) {
	// Pebble labels this scheduler as test-only because it does not poll for a raised concurrency limit. It still checks
	// the limit whenever a compaction is requested or finishes, which is enough for limits that rarely change.
	s := &lateScheduler{ConcurrencyLimitScheduler: pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()}
	opts.Experimental.CompactionScheduler = s
	limit, err := descriptors.Limit()
	if err != nil {
		return nil, err
	}

	// Pebble's own file cache keeps at least 64 tables open, regardless of MaxOpenFiles.
	tables := min(opts.MaxOpenFiles, descriptors.BudgetOf(limit).Tables)
	opts.FileCache = pebble.NewFileCache(min(tables, runtime.GOMAXPROCS(0)), tables)
	defer opts.FileCache.Unref() // Pebble holds its own reference

	db, err := pebble.Open(dir, opts)
	if err != nil {
		return nil, err
	}
	if !opts.ReadOnly {
		s.begin()
	}
	return db, nil
}

// lateScheduler wraps Pebble's scheduler, and allows no compactions until its begin method is called.
type lateScheduler struct {
	*pebble.ConcurrencyLimitScheduler
	db    pebble.DBForCompaction
	begun atomic.Bool
}

// Register implements pebble.CompactionScheduler.
func (s *lateScheduler) Register(goroutines int, db pebble.DBForCompaction) {
	s.db = db
	s.ConcurrencyLimitScheduler.Register(goroutines, db)
}

// TrySchedule implements pebble.CompactionScheduler. A refused compaction waits until the scheduler requests it.
func (s *lateScheduler) TrySchedule() (bool, pebble.CompactionGrantHandle) {
	if !s.begun.Load() {
		return false, nil
	}
	return s.ConcurrencyLimitScheduler.TrySchedule()
}

// begin enables compactions, and starts one if it is waiting.
func (s *lateScheduler) begin() {
	s.begun.Store(true)
	if waits, _ := s.db.GetWaitingCompaction(); !waits {
		return
	}
	if granted, handle := s.ConcurrencyLimitScheduler.TrySchedule(); granted && !s.db.Schedule(handle) {
		handle.Done()
	}
}

// closeGrace is how long CloseUnopened waits for Pebble to close.
const closeGrace = 200 * time.Millisecond

// CloseUnopened closes a database whose initialization failed after pebble.Open returned. If a background goroutine was
// terminated in the meantime (see storage.Failure.Background), Pebble waits for it forever, so the database is
// abandoned after a grace period.
func CloseUnopened(f *storage.Failure, db *pebble.DB) error {
	closed := make(chan error, 1)
	go func() {
		err, _ := f.Guard(db.Close)
		closed <- err
	}()
	select {
	case err := <-closed:
		return err
	case <-time.After(closeGrace):
		return f.Get()
	}
}
