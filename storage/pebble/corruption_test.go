package pebble

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

func openTestLog(t *testing.T, fs vfs.FS) *Log {
	t.Helper()
	l, err := OpenFS(testOptions("/node"), fs)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func mustLoad(t *testing.T, l *Log) raft.LogState {
	t.Helper()
	state, err := l.Load()
	if err != nil {
		t.Fatal(err)
	}
	return state
}

func testSpan(prev raft.EntryID, term raft.Term, n int) raft.Span {
	s := raft.Span{Prev: prev}
	for i := range n {
		data := fmt.Appendf(nil, "entry %d of term %d", int(prev.Index)+1+i, term)
		s.Entries = append(s.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand, Data: data})
	}
	return s
}

// appendRuns appends the given number of runs of 4 entries, and returns the last entry's ID. A run is a batch of
// entries stored under one Pebble key.
func appendRuns(t *testing.T, l *Log, runs int) raft.EntryID {
	t.Helper()
	var last raft.EntryID
	for range runs {
		s := testSpan(last, 1, 4)
		wait, err := l.Append(&raft.HardState{Term: 1, Vote: 1, Commit: last.Index}, []raft.Span{s})
		if err == nil {
			err = wait()
		}
		if err != nil {
			t.Fatal(err)
		}
		last = s.Last()
	}
	return last
}

// TestLoadDetectsCorruption corrupts records directly in Pebble, then reopens and loads the log. In addition to the
// runs, Pebble stores the hard state, a start record (the compaction point) and an end record (the last entry).
func TestLoadDetectsCorruption(t *testing.T) {
	flipRecordBit := func(key []byte, offset int) func(db *pebble.DB) error {
		return func(db *pebble.DB) error {
			value, closer, err := db.Get(key)
			if err != nil {
				return err
			}
			corrupted := append([]byte(nil), value...)
			corrupted[(offset+len(corrupted))%len(corrupted)] ^= 0x10
			return errors.Join(db.Set(key, corrupted, pebble.Sync), closer.Close())
		}
	}

	copyRunToOtherKey := func(db *pebble.DB) error {
		value, closer, err := db.Get(runKey(5))
		if err != nil {
			return err
		}
		return errors.Join(db.Set(runKey(9), value, pebble.Sync), closer.Close())
	}

	cases := []struct {
		name    string
		corrupt func(db *pebble.DB) error
		want    error
	}{
		{"bit flipped in the version byte of a run", flipRecordBit(runKey(5), 0), storage.ErrFormat},
		{"bit flipped in the header of a run", flipRecordBit(runKey(5), 17), storage.ErrCorrupt},
		{"bit flipped in the checksum of a run", flipRecordBit(runKey(5), runCRCOffset), storage.ErrCorrupt},
		{"bit flipped in an entry of a run", flipRecordBit(runKey(5), -3), storage.ErrCorrupt},
		{"run truncated", func(db *pebble.DB) error {
			return db.Set(runKey(5), []byte{layoutVersion, 2}, pebble.Sync)
		}, storage.ErrCorrupt},
		{"run copied to another key", copyRunToOtherKey, storage.ErrCorrupt},
		{"malformed run key", func(db *pebble.DB) error { return db.Set([]byte{prefixRun, 9}, nil, pebble.Sync) },
			storage.ErrCorrupt},
		{"first run lost", func(db *pebble.DB) error { return db.Delete(runKey(1), pebble.Sync) }, storage.ErrCorrupt},
		{"middle run lost", func(db *pebble.DB) error { return db.Delete(runKey(5), pebble.Sync) }, storage.ErrCorrupt},
		{"committed tail lost", func(db *pebble.DB) error {
			return db.DeleteRange(runKey(9), runsEnd(), pebble.Sync)
		}, storage.ErrCorrupt},
		{"uncommitted tail lost", func(db *pebble.DB) error {
			return db.DeleteRange(runKey(17), runsEnd(), pebble.Sync)
		}, storage.ErrCorrupt},
		{"bit flipped in the end record", flipRecordBit(endKey(), 3), storage.ErrCorrupt},
		{"end record lost", func(db *pebble.DB) error { return db.Delete(endKey(), pebble.Sync) }, storage.ErrCorrupt},
		{"bit flipped in the hard state", flipRecordBit(hardStateKey(), 3), storage.ErrCorrupt},
		{"hard state truncated", func(db *pebble.DB) error {
			return db.Set(hardStateKey(), []byte{layoutVersion}, pebble.Sync)
		}, storage.ErrCorrupt},
		{"start record with the wrong term", func(db *pebble.DB) error {
			return db.Set(firstKey(), sealFirst(raft.Snapshot{Last: raft.EntryID{Term: 2, Index: 6}}), pebble.Sync)
		}, storage.ErrCorrupt},
		{"start record beyond the last entry", func(db *pebble.DB) error {
			return db.Set(firstKey(), sealFirst(raft.Snapshot{Last: raft.EntryID{Term: 1, Index: 60}}), pebble.Sync)
		}, storage.ErrCorrupt},
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			fs := vfs.NewMem()
			l := openTestLog(t, fs)
			mustLoad(t, l)
			appendRuns(t, l, 5)
			if err := c.corrupt(l.db); err != nil {
				t.Fatal(err)
			}
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			l = openTestLog(t, fs)
			defer l.Close()
			if state, err := l.Load(); !errors.Is(err, c.want) {
				t.Fatalf("Load() = %+v, %v, want %v", state, err, c.want)
			}
		})
	}
}

// TestReadDetectsCorruption deletes a run directly in Pebble while the log is open.
func TestReadDetectsCorruption(t *testing.T) {
	l := openTestLog(t, vfs.NewMem())
	defer l.Close()
	mustLoad(t, l)
	appendRuns(t, l, 5)
	if err := l.db.Delete(runKey(5), pebble.Sync); err != nil {
		t.Fatal(err)
	}
	for _, prevIndex := range []raft.Index{0, 4, 6} {
		if s, err := l.Read(prevIndex, 20, 1<<20); !errors.Is(err, storage.ErrCorrupt) {
			t.Errorf("Read(%d) = %d entries, %v, want ErrCorrupt", prevIndex, len(s.Entries), err)
		}
	}
}

// walBlockBytes is the block size of Pebble's WAL. Pebble treats corruption in the last block as a torn write.
const walBlockBytes = 32 << 10

// TestCorruptionInsideWALIsDetected crashes the log and flips one bit of the live WAL, at many offsets before its last
// block. With Pebble's oldest WAL format, everything after that bit would be lost silently.
func TestCorruptionInsideWALIsDetected(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	for _, primeBytes := range []int{storage.WALPrimeOff, 64 << 10} {
		o := testOptions("/node")
		o.WALPrimeBytes = primeBytes
		fs := vfs.NewCrashableMem()
		l, err := OpenFS(o, fs)
		if err != nil {
			t.Fatal(err)
		}

		mustLoad(t, l)
		last := appendRuns(t, l, 1000)
		crashedDisk := fs.CrashClone(vfs.CrashCloneCfg{})
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}

		wal, usedBytes := largestWAL(t, crashedDisk)
		lastBlockOffset := usedBytes / walBlockBytes * walBlockBytes
		if lastBlockOffset < 3*walBlockBytes {
			t.Fatalf("WAL %s uses %d bytes, too few for the test", wal, usedBytes)
		}

		silentLosses := 0
		for offset := 16; offset < lastBlockOffset; offset += race.Pick(1999, 19_997) {
			clone := crashedDisk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(0, 0))})
			flipBit(t, clone, wal, offset)
			got, err := loadLastEntryID(o, clone)
			if err != nil && !errors.Is(err, storage.ErrCorrupt) {
				t.Fatalf("WALPrimeBytes %d: bit flipped at offset %d of %d: got %v, want ErrCorrupt", primeBytes, offset,
					usedBytes, err)
			}
			if err == nil && got != last {
				silentLosses++
				if silentLosses < 10 {
					t.Errorf("WALPrimeBytes %d: bit flipped at offset %d of %d: the log ends at %v, want %v or an error",
						primeBytes, offset, usedBytes, got, last)
				}
			}
		}

		if silentLosses > 0 {
			t.Errorf("WALPrimeBytes %d: %d bit flips lost entries without an error", primeBytes, silentLosses)
		}
	}
}

// loadLastEntryID opens, loads and closes a log, and returns the ID of its last entry.
func loadLastEntryID(o storage.Options, fs vfs.FS) (raft.EntryID, error) {
	l, err := OpenFS(o, fs)
	if err != nil {
		return raft.EntryID{}, err
	}
	defer l.Close()
	state, err := l.Load()
	return state.Last, err
}

// largestWAL returns the path of the WAL with the log's entries, and how many of its bytes are used.
func largestWAL(t *testing.T, fs vfs.FS) (path string, usedBytes int) {
	t.Helper()
	names, err := fs.List(storage.LogDir("/node"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		candidate := fs.PathJoin(storage.LogDir("/node"), name)
		if strings.HasSuffix(name, ".log") {
			// A recycled WAL ends with stale data from its previous use, so search for the last entry.
			if n := strings.LastIndex(string(readFile(t, fs, candidate)), "of term 1"); n > usedBytes {
				path = candidate
				usedBytes = n
			}
		}
	}
	return path, usedBytes
}

func readFile(t *testing.T, fs vfs.FS, path string) []byte {
	t.Helper()
	f, err := fs.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	raw := make([]byte, info.Size())
	if _, err := f.ReadAt(raw, 0); err != nil {
		t.Fatal(err)
	}
	return raw
}

func flipBit(t *testing.T, fs vfs.FS, path string, offset int) {
	t.Helper()
	raw := readFile(t, fs, path)
	raw[offset] ^= 0x04
	writeFile(t, fs, path, raw)
}

func writeFile(t *testing.T, fs vfs.FS, path string, raw []byte) {
	t.Helper()
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Write(raw); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(f.Sync(), f.Close(), SyncDir(fs, fs.PathDir(path))); err != nil {
		t.Fatal(err)
	}
}

// The test lets an increasing number of writes and syncs succeed, and fails all later ones. The log must stop with that
// error, and every acknowledged entry must survive a crash. If WALPrimeBytes enables the prefilling of WAL files, the
// faults also hit recycled WALs.
func TestAnyFailedWriteStopsLog(t *testing.T) {
	need.FullSuite(t)
	const runs = 30
	for _, primeBytes := range []int{storage.WALPrimeOff, 64 << 10} {
		o := testOptions("/node")
		o.WALPrimeBytes = primeBytes
		recycledWALFaults := 0
		for successfulOps, finished := 0, false; !finished; successfulOps += 1 + successfulOps/race.Pick(20, 3) {
			fs := vfs.NewCrashableMem()
			faultInjector := &faultInjector{err: syscall.EIO, after: successfulOps}
			lastAcked, err := runUntilFailure(o, newFaultyFS(fs, faultInjector), runs)
			finished = err == nil
			if err != nil && !errors.Is(err, syscall.EIO) && !strings.Contains(err.Error(), syscall.EIO.Error()) {
				t.Fatalf("failing after %d operations: got %v, want EIO", successfulOps, err)
			}

			crashedDisk := fs.CrashClone(vfs.CrashCloneCfg{})
			got, err := loadLastEntryID(o, crashedDisk)
			if err != nil {
				t.Fatalf("failing after %d operations: load after a crash: %v", successfulOps, err)
			}
			if got.Index < lastAcked.Index {
				t.Fatalf("failing after %d operations: the log ends at %v, want at least the acknowledged entry %v", successfulOps,
					got, lastAcked)
			}
			if finished && lastAcked.Index != runs*4 {
				t.Fatalf("without a fault: the last acknowledged entry is %v, want all entries acknowledged", lastAcked)
			}
			recycledWALFaults += faultInjector.recycledWALHits
		}

		if primeBytes != storage.WALPrimeOff && recycledWALFaults == 0 {
			t.Error("no fault hit a recycled WAL")
		}
	}
}

// runUntilFailure opens a log and appends until an error occurs. It returns the last acknowledged entry.
func runUntilFailure(o storage.Options, fs vfs.FS, runs int) (lastAcked raft.EntryID, err error) {
	l, err := OpenFS(o, fs)
	if err != nil {
		return raft.EntryID{}, err
	}
	defer l.Close()

	if _, err := l.Load(); err != nil {
		return raft.EntryID{}, err
	}
	filler := make([]byte, 24<<10)

	for range runs {
		// The entries are large enough to fill memtables, so background flushes fail too. The next append reports the error
		// of a failed flush.
		s := testSpan(lastAcked, 1, 4)
		for i := range s.Entries {
			s.Entries[i].Data = append(s.Entries[i].Data, filler...)
		}
		wait, err := l.Append(&raft.HardState{Term: 1, Commit: lastAcked.Index}, []raft.Span{s})
		if err == nil {
			err = wait()
		}
		if err != nil {
			if _, nextErr := l.Append(nil, []raft.Span{testSpan(lastAcked, 1, 1)}); nextErr == nil {
				return lastAcked, errors.New("append after a failure was accepted")
			}
			return lastAcked, err
		}
		lastAcked = s.Last()
	}
	return lastAcked, nil
}
