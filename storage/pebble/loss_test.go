package pebble

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// crashClone returns a copy of the disk after a crash that keeps the given percentage of the unsynced data. Keeping 100
// percent simulates a process crash. Keeping less simulates a power loss.
func crashClone(fs *vfs.MemFS, percent int, seed uint64) *vfs.MemFS {
	return fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: rand.New(rand.NewPCG(seed, 0))})
}

// openLogWithRuns opens a log on fs and appends runs (batches) of 4 entries, waiting for each. It returns the open log
// and the last entry's ID.
func openLogWithRuns(t *testing.T, o storage.Options, fs vfs.FS, runs int) (*Log, raft.EntryID) {
	t.Helper()
	l, err := OpenFS(o, fs)
	if err != nil {
		t.Fatal(err)
	}
	mustLoad(t, l)
	return l, appendRuns(t, l, runs)
}

// TestLostWALRecordIsDetected corrupts each of the last three WAL records in turn. The watermark, a separate file that
// records how far the log was durable, must reveal the loss. Load then sets HardState.Recover to the last lost entry.
func TestLostWALRecordIsDetected(t *testing.T) {
	o := testOptions("/node")
	o.WatermarkSyncInterval = storage.WatermarkSyncIntervalMax // disables background syncs of the watermark
	fs := vfs.NewCrashableMem()
	l, last := openLogWithRuns(t, o, fs, 20)
	defer l.Close()

	for fromEnd, corruptIndex := range []raft.Index{last.Index, last.Index - 4, last.Index - 8} {
		clone := crashClone(fs, 100, 1)
		wal, _ := largestWAL(t, clone)
		raw := readFile(t, clone, wal)
		offset := strings.LastIndex(string(raw), fmt.Sprintf("entry %d of term 1", corruptIndex))
		flipBit(t, clone, wal, offset)
		got := mustLoadState(t, o, clone)
		if got.HardState.Recover != last || got.Last.Index != corruptIndex-4 {
			t.Errorf("record %d from the end corrupted: got state %+v, want Recover = %v", fromEnd, got, last)
		}
	}

	// A power loss drops the unsynced watermark, so corruption of the last record looks like a torn write.
	clone := crashClone(fs, 0, 1)
	wal, _ := largestWAL(t, clone)
	raw := readFile(t, clone, wal)
	flipBit(t, clone, wal, strings.LastIndex(string(raw), fmt.Sprintf("entry %d of term 1", last.Index)))
	if got := mustLoadState(t, o, clone); got.HardState.Recover != (raft.EntryID{}) || got.Last.Index != last.Index-4 {
		t.Errorf("last record corrupted after a power loss: got state %+v, want the record dropped and Recover unset", got)
	}
}

// mustLoadState opens, loads and closes a log.
func mustLoadState(t *testing.T, o storage.Options, fs vfs.FS) raft.LogState {
	t.Helper()
	l, err := OpenFS(o, fs)
	if err != nil {
		t.Fatal(err)
	}
	state := mustLoad(t, l)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return state
}

// eraseWALs overwrites every WAL of the log with zeros.
func eraseWALs(t *testing.T, fs vfs.FS) {
	t.Helper()
	names, err := fs.List(storage.LogDir("/node"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if strings.HasSuffix(name, ".log") {
			path := fs.PathJoin(storage.LogDir("/node"), name)
			writeFile(t, fs, path, make([]byte, len(readFile(t, fs, path))))
		}
	}
}

// TestVoteSurvivesLossOfWAL simulates a power loss and erases the WAL after each change of term or vote. Background
// syncs of the watermark are disabled, so only those changes cause the watermark to be synced.
func TestVoteSurvivesLossOfWAL(t *testing.T) {
	o := testOptions("/node")
	o.WatermarkSyncInterval = storage.WatermarkSyncIntervalMax
	fs := vfs.NewCrashableMem()
	l, _ := openLogWithRuns(t, o, fs, 0)
	defer l.Close()

	last := raft.EntryID{}
	for term := raft.Term(1); term < 12; term++ {
		for _, vote := range []raft.NodeID{raft.None, raft.NodeID(term%3 + 1)} {
			if term%2 == 0 { // after a flush, the earlier appends are in an SSTable and survive
				if err := l.db.Flush(); err != nil {
					t.Fatal(err)
				}
			}
			hs := raft.HardState{Term: term, Vote: vote, Commit: last.Index}
			mustAppend(t, l, &hs)
			clone := crashClone(fs, 0, 1)
			eraseWALs(t, clone)
			got := mustLoadState(t, o, clone).HardState
			if got.Term != term || got.Vote != vote || got.Recover == (raft.EntryID{}) {
				t.Errorf("WAL lost at term %d, vote %d: got hard state %+v, want that term and vote, and Recover set", term, vote,
					got)
			}
			if got.Recover != last && last != (raft.EntryID{}) {
				t.Errorf("term %d: Recover = %v, want %v", term, got.Recover, last)
			}
		}

		s := testSpan(last, term, 3)
		mustAppend(t, l, nil, s)
		last = s.Last()
	}
}

func mustAppend(t *testing.T, l *Log, hs *raft.HardState, spans ...raft.Span) {
	t.Helper()
	wait, err := l.Append(hs, spans)
	if err == nil {
		err = wait()
	}
	if err != nil {
		t.Fatal(err)
	}
}

// diskWithLostTail returns a disk whose log has lost everything after its first 10 entries, which are in an SSTable. It
// also returns the ID of the last entry before the loss.
func diskWithLostTail(t *testing.T) (fs *vfs.MemFS, lastBeforeLoss raft.EntryID) {
	t.Helper()
	fs = vfs.NewCrashableMem()
	l := openTestLog(t, fs)
	mustLoad(t, l)
	mustAppend(t, l, &raft.HardState{Term: 2, Vote: 3}, testSpan(raft.EntryID{}, 2, 10))
	if err := l.db.Flush(); err != nil {
		t.Fatal(err)
	}
	s := testSpan(raft.EntryID{Term: 2, Index: 10}, 4, 10)
	mustAppend(t, l, &raft.HardState{Term: 4, Vote: 1, Commit: 12}, s)
	fs = crashClone(fs, 0, 1)
	eraseWALs(t, fs)
	return fs, s.Last()
}

// A log that lost its tail keeps reporting the loss until the Raft core clears HardState.Recover.
func TestLossIsReportedUntilRecovery(t *testing.T) {
	fs, lastBeforeLoss := diskWithLostTail(t)
	o := testOptions("/node")
	entry10 := raft.EntryID{Term: 2, Index: 10}
	want := raft.LogState{HardState: raft.HardState{Term: 4, Vote: 1, Recover: lastBeforeLoss}, Last: entry10}

	// The second loss erases the WAL record that describes the first loss. Recover must still name the last entry from
	// before the first loss, because that entry has the higher index.
	secondLossDisk := crashClone(fs, 0, 1)
	l := openTestLog(t, secondLossDisk)
	defer l.Close()

	mustLoad(t, l)
	mustAppend(t, l, &raft.HardState{Term: 4, Vote: 1, Recover: lastBeforeLoss}, testSpan(entry10, 4, 2))
	secondLossDisk = crashClone(secondLossDisk, 100, 1)
	eraseWALs(t, secondLossDisk)
	if got := mustLoadState(t, o, secondLossDisk); got.HardState != want.HardState || got.Last != want.Last {
		t.Fatalf("after a second loss: got state %+v, want %+v", got, want)
	}

	for range 3 {
		if got := mustLoadState(t, o, fs); got.HardState != want.HardState || got.Last != want.Last {
			t.Fatalf("after a loss: got state %+v, want %+v", got, want)
		}
		fs = crashClone(fs, 0, 1)
	}

	// After recovery, Recover stays cleared, and a new loss reports the new last entry.
	l = openTestLog(t, fs)
	defer l.Close()
	mustLoad(t, l)
	mustAppend(t, l, &raft.HardState{Term: 5, Vote: 2, Recover: lastBeforeLoss}, testSpan(entry10, 5, 4))
	mustAppend(t, l, &raft.HardState{Term: 5, Vote: 2})
	if got := mustLoadState(t, o, crashClone(fs, 0, 1)); got.HardState != (raft.HardState{Term: 5, Vote: 2}) {
		t.Fatalf("after the recovery: got state %+v, want term 5, vote 2 and Recover cleared", got)
	}

	eraseWALs(t, fs)
	got := mustLoadState(t, o, crashClone(fs, 100, 1))
	if newLast := (raft.EntryID{Term: 5, Index: 14}); got.HardState.Recover != newLast || got.HardState.Term != 5 {
		t.Errorf("after another loss: got state %+v, want term 5 and Recover = %v", got, newLast)
	}
}

// TestRolledBackLogIsDetected combines an older copy of the log directory with a newer watermark.
func TestRolledBackLogIsDetected(t *testing.T) {
	o := testOptions("/node")
	fs := vfs.NewCrashableMem()
	l, backupLast := openLogWithRuns(t, o, fs, 20)
	backupDisk := crashClone(fs, 100, 1)
	s := testSpan(backupLast, 3, 4)
	mustAppend(t, l, &raft.HardState{Term: 3, Vote: 3}, s)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	currentDisk := crashClone(fs, 100, 1)
	writeFile(t, backupDisk, watermarkPath, readFile(t, currentDisk, watermarkPath))
	writeFile(t, currentDisk, watermarkPath, readFile(t, crashClone(backupDisk, 100, 1), watermarkPath))
	got := mustLoadState(t, o, backupDisk)
	if hs := got.HardState; hs.Recover != s.Last() || hs.Term != 3 || hs.Vote != 3 || got.Last != backupLast {
		t.Errorf("log rolled back: got state %+v, want Recover = %v", got, s.Last())
	}

	// A missing log directory also counts as a rollback.
	if err := fs.RemoveAll(storage.LogDir("/node")); err != nil {
		t.Fatal(err)
	}

	got = mustLoadState(t, o, fs)
	if hs := got.HardState; hs.Recover != s.Last() || hs.Term != 3 || hs.Vote != 3 || got.Last != (raft.EntryID{}) {
		t.Errorf("log removed: got state %+v, want Recover = %v", got, s.Last())
	}
}

// A watermark that lags behind the log, as it may after a power loss, is not an error.
func TestLaggingWatermarkIsAccepted(t *testing.T) {
	o := testOptions("/node")
	fs := vfs.NewCrashableMem()
	l, _ := openLogWithRuns(t, o, fs, 5)
	oldWatermark := readFile(t, fs, watermarkPath)
	mustAppend(t, l, nil, testSpan(raft.EntryID{Term: 1, Index: 20}, 1, 5))
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	writeFile(t, fs, watermarkPath, oldWatermark)
	l, err := OpenFS(o, fs)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	if got := mustLoad(t, l); got.HardState.Recover != (raft.EntryID{}) || got.Last.Index != 25 {
		t.Errorf("Load() = %+v, want 25 entries and no reported loss", got)
	}
	// The node will rely on the loaded entries, so Load must advance the durable watermark to include them.
	m, err := watermark.Newest(crashClone(fs, 0, 1), "/node")
	if err != nil || m != watermark.NewMark(l.end, l.state.HardState) {
		t.Errorf("watermark after Load = %+v, %v, want %+v", m, err, l.end)
	}
}

// The chain hash is a running hash over all write batches of the log. Batches that differ in any one respect must
// produce different chain hashes.
func TestChainHashCoversBatchContents(t *testing.T) {
	l := openTestLog(t, vfs.NewMem())
	defer l.Close()
	mustLoad(t, l)
	writeRun := func(first raft.Index, entry byte) func(b *builder) error {
		return func(b *builder) error {
			return b.setRun(runHeader{first: first, count: 1}, 1, func(p []byte) []byte { return append(p, entry) })
		}
	}

	batchByHash := map[watermark.Chain]int{}
	for i, write := range []func(b *builder) error{
		func(*builder) error { return nil },
		func(b *builder) error { b.end.Chain++; return nil },
		func(b *builder) error { b.end.Seq++; return nil },
		func(b *builder) error { return b.setHardState(raft.HardState{Term: 1}) },
		func(b *builder) error { return b.setHardState(raft.HardState{Term: 1, Vote: 1}) },
		func(b *builder) error { return b.setHardState(raft.HardState{Term: 1, Recover: raft.EntryID{Term: 1}}) },
		func(b *builder) error { return b.removeRuns(1, 5) },
		func(b *builder) error { return b.removeRuns(1, 6) },
		func(b *builder) error { return b.removeRuns(2, 6) },
		func(b *builder) error { return b.setFirst(snapshotAt(1, 4)) },
		func(b *builder) error { return b.setFirst(snapshotAt(1, 5)) },
		writeRun(1, 1),
		writeRun(1, 2),
		writeRun(2, 1),
	} {
		b := builder{batch: l.db.NewBatch()}
		err := write(&b)
		e, finishErr := b.finish(raft.EntryID{Term: 1, Index: 1})
		if err := errors.Join(err, finishErr, b.batch.Close()); err != nil {
			t.Fatal(err)
		}
		if otherBatch, ok := batchByHash[e.Chain]; ok {
			t.Errorf("batches %d and %d have the same chain hash", otherBatch, i)
		}
		batchByHash[e.Chain] = i
	}
}

// Two logs have the same final contents, but differed in one byte of an overwritten entry. The first log must reject
// the watermark of the second.
func TestWatermarkFromAnotherHistoryIsRefused(t *testing.T) {
	o := testOptions("/node")
	var disks []*vfs.MemFS
	for i := range 2 {
		fs := vfs.NewCrashableMem()
		l, last := openLogWithRuns(t, o, fs, 3)
		s := testSpan(last, 1, 2)
		s.Entries[0].Data = []byte{byte(i)}
		mustAppend(t, l, nil, s)
		mustAppend(t, l, nil, testSpan(last, 1, 2))
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		disks = append(disks, fs)
	}

	writeFile(t, disks[0], watermarkPath, readFile(t, disks[1], watermarkPath))
	if _, err := loadLastEntryID(o, disks[0]); !errors.Is(err, storage.ErrCorrupt) ||
		!strings.Contains(err.Error(), "chain") {
		t.Errorf("Load() with the watermark of another log = %v, want ErrCorrupt", err)
	}
}

// TestReopenWithOtherSyncMode switches a log between SyncFsync and SyncNone across restarts. With
// SyncNone, the watermark covers only the data that was durable at Open or Close.
func TestReopenWithOtherSyncMode(t *testing.T) {
	fsyncOptions := testOptions("/node")
	noSyncOptions := testOptions("/node")
	noSyncOptions.Sync = storage.SyncNone
	for _, percent := range []int{0, 50, 100} {
		fs := vfs.NewCrashableMem()
		l, last := openLogWithRuns(t, fsyncOptions, fs, 3)
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}

		l, err := OpenFS(noSyncOptions, fs)
		if err != nil {
			t.Fatal(err)
		}

		mustLoad(t, l)
		for range 20 {
			mustAppend(t, l, &raft.HardState{Term: 2, Vote: 2}, testSpan(last, 2, 4))
		}

		// A crash may lose entries appended with SyncNone. The log must not report that as a lost tail.
		for _, o := range []storage.Options{fsyncOptions, noSyncOptions} {
			got := mustLoadState(t, o, crashClone(fs, percent, 1))
			if got.HardState.Recover != (raft.EntryID{}) || got.Last.Index < last.Index {
				t.Errorf("crash that keeps %d %% of unsynced data, reopened with %s: got state %+v, want no reported loss",
					percent, o.Sync, got)
			}
		}

		// Close makes the whole log durable, and advances the watermark to the last entry.
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}

		fs = crashClone(fs, 0, 1)
		eraseWALs(t, fs)
		for range 2 {
			got := mustLoadState(t, noSyncOptions, fs)
			if hs := got.HardState; hs.Term != 2 || hs.Vote != 2 || hs.Recover != (raft.EntryID{Term: 2, Index: 16}) {
				t.Errorf("WAL lost after a clean shutdown: got state %+v, want term 2, vote 2 and Recover at index 16", got)
			}
		}
	}
}

// TestOlderLayoutIsRefused opens a store with a layout version that was never released.
func TestOlderLayoutIsRefused(t *testing.T) {
	for _, key := range [][]byte{guardKey(), hardStateKey(), endKey()} {
		fs := vfs.NewMem()
		l := openTestLog(t, fs)
		mustLoad(t, l)
		appendRuns(t, l, 1)
		if err := errors.Join(l.db.Set(key, []byte{layoutVersion - 1}, nil), l.Close()); err != nil {
			t.Fatal(err)
		}
		if _, err := loadLastEntryID(testOptions("/node"), fs); !errors.Is(err, storage.ErrFormat) ||
			!strings.Contains(err.Error(), "found version 2, this raftmark reads from 3") {
			t.Errorf("old version under key %x: got %v, want ErrFormat that names the layout version", key, err)
		}
	}
}

// A lost tail is logged as an error on the first start only.
func TestLossIsLogged(t *testing.T) {
	fs, lastBeforeLoss := diskWithLostTail(t)
	o := testOptions("/node")
	var out strings.Builder
	o.Logger = textLogger(&out)
	mustLoadState(t, o, fs)
	if text := out.String(); !strings.Contains(text, "level=ERROR") || !strings.Contains(text, "lost its end") ||
		!strings.Contains(text, lastBeforeLoss.String()) {
		t.Errorf("got %s, want an error that reports the loss", text)
	}
	out.Reset()
	mustLoadState(t, o, fs)
	if text := out.String(); strings.Contains(text, "level=ERROR") {
		t.Errorf("next start: got %s, want no error", text)
	}
}
