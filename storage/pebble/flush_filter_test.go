package pebble

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// filteredLog is a log in a synctest bubble whose flush waits for a compaction.
type filteredLog struct {
	*Log
	mem  *vfs.MemFS
	disk *countingFS
	last raft.EntryID
}

const filteredRunEntries = 100

// withDelayedFlush compacts a log often, and then appends until a memtable is full.
func withDelayedFlush(t *testing.T, test func(*testing.T, *filteredLog)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		l := &filteredLog{mem: vfs.NewCrashableMem()}
		l.disk = &countingFS{FS: l.mem}
		l.Log = openAndLoadLog(t, l.disk)
		defer func() { _ = l.Close() }() // some tests have closed it

		for range 3 {
			l.fillMemtable(t) // until memtables have their full size
		}
		for range 3 {
			l.appendRun(t)
			compactTo(t, l.Log, l.last.Index-1)
		}
		l.disk.take()
		l.fillMemtable(t)
		if !l.flushWaits() {
			t.Fatal("the flush did not wait for a compaction")
		}
		test(t, l)
	})
}

func (l *filteredLog) appendRun(t *testing.T) {
	t.Helper()
	s := benchSpan(l.last, filteredRunEntries)
	appendAndWait(t, l.Log, s)
	l.last = s.Last()
	synctest.Wait()
}

func (l *filteredLog) fillMemtable(t *testing.T) {
	t.Helper()
	for wals := l.filter.wals.Load(); wals == l.filter.wals.Load(); {
		l.appendRun(t)
	}
}

func (l *filteredLog) flushWaits() bool {
	synctest.Wait()
	return l.db.Metrics().Flush.NumInProgress > 0
}

func (l *filteredLog) crashed() vfs.FS {
	return l.mem.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rand.New(rand.NewPCG(1, 2))})
}

func TestDelayedFlushOmitsCompactedRuns(t *testing.T) {
	withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
		early := l.last.Index - 5*filteredRunEntries
		compactTo(t, l.Log, early)
		if !l.flushWaits() {
			t.Error("the flush ended, although its memtable has live runs")
		}
		during := l.crashed()

		compactTo(t, l.Log, l.last.Index-1)
		if l.flushWaits() {
			t.Error("the flush still waits, although all of its runs are compacted")
		}
		if written, limit := l.disk.tables.Load(), int64(l.options.MemTableBytes/20); written > limit {
			t.Errorf("the flush wrote %d bytes, want at most %d", written, limit)
		}

		// A table that spans the guard would make Pebble rewrite entries.
		levels, err := l.db.SSTables()
		if err != nil {
			t.Fatal(err)
		}
		for _, table := range slices.Concat(levels...) {
			if table.Smallest.UserKey[0] != table.Largest.UserKey[0] {
				t.Errorf("a table spans the keys from %x to %x", table.Smallest.UserKey, table.Largest.UserKey)
			}
		}

		checkAndCloseLog(t, openAndLoadLog(t, during), early, l.last)
		checkAndCloseLog(t, openAndLoadLog(t, l.crashed()), l.last.Index-1, l.last)
	})
}

// Each case ends the delay while the log starts before, inside or at the end of a run of the waiting memtable.
func TestDelayedFlushKeepsLiveRuns(t *testing.T) {
	for name, end := range map[string]func(*testing.T, *filteredLog){
		"timeout":  func(*testing.T, *filteredLog) { time.Sleep(flushDelayMax) },
		"rotation": func(t *testing.T, l *filteredLog) { t.Helper(); l.fillMemtable(t) },
		"repair":   func(_ *testing.T, l *filteredLog) { l.startFlush() },
		"close":    func(_ *testing.T, l *filteredLog) { _ = l.Close() },
	} {
		for _, offset := range []raft.Index{0, 1, filteredRunEntries - 1} {
			t.Run(name, func(t *testing.T) {
				withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
					first := l.last.Index - 5*filteredRunEntries + offset
					compactTo(t, l.Log, first)
					began := time.Now()
					end(t, l)
					synctest.Wait()
					if l.disk.tables.Load() == 0 || (name != "timeout" && time.Since(began) >= flushDelayMax) {
						t.Error("the delay did not end")
					}
					checkAndCloseLog(t, openAndLoadLog(t, l.crashed()), first, l.last)
				})
			})
		}
	}
}

func TestFlushIsNotDelayedIfCompactionsAreRare(t *testing.T) {
	withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
		for range 3 {
			l.fillMemtable(t)
		}
		if l.flushWaits() {
			t.Error("the flush waits, although the last three memtables had no compaction")
		}
	})
}

// A merge operand would be concatenated with an earlier value of its key.
func TestFilteredRunsCanBeOverwritten(t *testing.T) {
	for _, back := range []raft.Index{3 * filteredRunEntries, 3*filteredRunEntries + 1} {
		withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
			s := testSpan(raft.EntryID{Term: 1, Index: l.last.Index - back}, 2, 4)
			appendAndWait(t, l.Log, s)
			for range 2 { // before and after the flush
				got, err := l.Read(l.state.First.Index, s.LastIndex(), 64<<20)
				if err != nil || got.Last() != s.Last() {
					t.Fatalf("Read returned entries up to %v (error %v), want up to %v", got.Last(), err, s.Last())
				}
				time.Sleep(flushDelayMax)
				synctest.Wait()
			}
		})
	}
}

// A read can pass its range check just before a compaction, and then miss runs. That is not corruption.
func TestReadOfDroppedRunReportsCompaction(t *testing.T) {
	withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
		l.filter.below.Store(uint64(l.last.Index - filteredRunEntries + 1))
		if _, err := l.Read(l.state.First.Index, l.last.Index, 64<<20); !errors.Is(err, raft.ErrCompacted) {
			t.Errorf("got %v, want ErrCompacted", err)
		}
		if err := l.Failure().Get(); err != nil {
			t.Errorf("the log failed: %v", err)
		}
	})
}

func TestCorruptionIsReportedDespiteConcurrentCompaction(t *testing.T) {
	withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
		first := l.last.Index - 2*filteredRunEntries + 1
		if err := l.db.Set(runKey(first), []byte{layoutVersion}, pebble.Sync); err != nil {
			t.Fatal(err)
		}
		l.filter.below.Store(uint64(first + filteredRunEntries))
		if _, err := l.Read(first-1, l.last.Index, 64<<20); !errors.Is(err, storage.ErrCorrupt) {
			t.Errorf("got %v, want ErrCorrupt", err)
		}
	})
}

// After a rollback, a release without the filter reads the merge operands in the WALs and tables.
func TestFilteredRunsAreReadableWithDefaultMerger(t *testing.T) {
	withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
		plain := tuning{filterOff: true, engine: func(o *pebble.Options) { o.Merger = pebble.DefaultMerger }}
		for range 2 { // before and after the flush
			old, err := open(l.options, l.crashed(), plain, nil)
			if err != nil {
				t.Fatal(err)
			}
			mustLoad(t, old)
			checkAndCloseLog(t, old, l.state.First.Index, l.last)
			time.Sleep(flushDelayMax)
			synctest.Wait()
		}
	})
}

// Until the log's new start is durable, a crash would need the compacted runs.
func TestRunsAreNotDroppedBeforeCompactionIsDurable(t *testing.T) {
	withDelayedFlush(t, func(t *testing.T, l *filteredLog) {
		below := l.filter.below.Load()
		l.tuning.submit = func(db *pebble.DB, b *pebble.Batch) (func() error, error) {
			return func() error {
				if l.filter.below.Load() != below || !l.flushWaits() {
					t.Error("the filter drops runs before the WAL is synced")
				}
				return errors.Join(b.SyncWait(), b.Close())
			}, db.ApplyNoSyncWait(b, pebble.Sync)
		}
		compactTo(t, l.Log, l.last.Index-1)
	})
}
