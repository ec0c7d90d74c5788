package pebble

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
)

// The test appends many memtables' worth of entries, but compacts the log before each memtable is full. Compact deletes
// the obsolete entries from the memtable, so few of them are flushed to SSTables. For comparison, the test repeats the
// workload with the forgetOff option, which disables that deletion.
func TestEntriesCompactedInMemtableAreNotFlushed(t *testing.T) {
	tableBytesWritten := func(tn tuning) int64 {
		disk := &countingFS{FS: vfs.NewMem()}
		l, err := open(testOptions("/node").WithDefaults(), disk, tn, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := l.Load(); err != nil {
			t.Fatal(err)
		}

		var last raft.EntryID
		for i := range 400 {
			s := benchSpan(last, 100)
			appendAndWait(t, l, s)
			last = s.Last()
			if i%10 == 9 {
				compactTo(t, l, last.Index-150)
			}
		}

		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		return disk.tables.Load()
	}

	// The flush filter would drop the same entries.
	defaultBytes := tableBytesWritten(tuning{filterOff: true})
	forgetOffBytes := tableBytesWritten(tuning{filterOff: true, forgetOff: true})
	t.Logf("bytes written to SSTables: %d by default, %d with forgetOff", defaultBytes, forgetOffBytes)
	// Even with forgetOff, some bytes never reach SSTables: a delayed flush covers two memtables, and omits the entries of
	// the first memtable that are deleted in the second.
	if appendedBytes := int64(400 * 100 * benchDataBytes); forgetOffBytes < appendedBytes/2 {
		t.Errorf("with forgetOff, only %d of %d appended bytes reached SSTables, too few for the test", forgetOffBytes,
			appendedBytes)
	}
	if defaultBytes > forgetOffBytes/3 {
		t.Errorf("%d bytes were written to SSTables, want at most a third of the %d bytes written with forgetOff",
			defaultBytes, forgetOffBytes)
	}
}

// The test appends more data than fits in Pebble's default base level, with a changing hard state. Pebble must write
// each entry to an SSTable only once.
func TestPebbleDoesNotRewriteLargeLog(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	disk := &countingFS{FS: vfs.NewMem()}
	l, err := open(testOptions("/node").WithDefaults(), disk, tuning{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Load(); err != nil {
		t.Fatal(err)
	}

	m := measurement{log: l, compactBytes: 1 << 40, hs: raft.HardState{Term: 1, Vote: 1}}
	s := makeSpan(1, 200<<10)
	appendedBytes := int64(0)
	for ; appendedBytes < 100<<20; appendedBytes += int64(len(s.Encoded)) {
		wait, err := m.append([]raft.Span{s})
		if err == nil {
			err = wait()
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got := disk.tables.Load(); got > appendedBytes*11/10 {
		t.Errorf("%d bytes were written to SSTables for %d appended bytes, want at most 10 percent more", got, appendedBytes)
	}
}

// TestCompactAtEveryRunBoundary compacts a log twice, first to one index and then to a later one. It varies both
// indexes, and the number of runs (batches of entries under one Pebble key) that are already flushed. It then reopens
// the log, both after Close and after a crash.
func TestCompactAtEveryRunBoundary(t *testing.T) {
	need.FullSuite(t)
	const runs, entriesPerRun = 6, 3
	for flushedRuns := range runs + 1 {
		for firstIndex := 1; firstIndex <= runs*entriesPerRun; firstIndex += race.Pick(1, 8) {
			for secondIndex := firstIndex; secondIndex <= runs*entriesPerRun; secondIndex += race.Pick(4, 8) {
				t.Run(fmt.Sprintf("flushed=%d,first=%d,second=%d", flushedRuns, firstIndex, secondIndex), func(t *testing.T) {
					fs := vfs.NewCrashableMem()
					l := openAndLoadLog(t, fs)
					var last raft.EntryID
					for i := range runs {
						s := benchSpan(last, entriesPerRun)
						appendAndWait(t, l, s)
						last = s.Last()
						if i+1 == flushedRuns {
							if err := l.db.Flush(); err != nil {
								t.Fatal(err)
							}
						}
					}

					compactTo(t, l, raft.Index(firstIndex))
					compactTo(t, l, raft.Index(secondIndex))
					clone := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rand.New(rand.NewPCG(1, 2))})
					if err := l.Close(); err != nil {
						t.Fatal(err)
					}

					checkAndCloseLog(t, openAndLoadLog(t, fs), raft.Index(secondIndex), last)
					checkAndCloseLog(t, openAndLoadLog(t, clone), raft.Index(secondIndex), last)
				})
			}
		}
	}
}

func openAndLoadLog(t *testing.T, fs vfs.FS) *Log {
	t.Helper()
	l, err := OpenFS(testOptions("/node"), fs)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Load(); err != nil {
		t.Fatal(err)
	}
	return l
}

// appendAndWait appends s and waits until it is durable.
func appendAndWait(t *testing.T, l *Log, s raft.Span) {
	t.Helper()
	wait, err := l.Append(nil, []raft.Span{s})
	if err == nil {
		err = wait()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func compactTo(t *testing.T, l *Log, index raft.Index) {
	t.Helper()
	if err := l.Compact(raft.Snapshot{Last: raft.EntryID{Term: 1, Index: index}}); err != nil {
		t.Fatal(err)
	}
}

// checkAndCloseLog checks that the log covers (first, last], is fully readable and accepts an append. It then closes
// the log.
func checkAndCloseLog(t *testing.T, l *Log, first raft.Index, last raft.EntryID) {
	t.Helper()
	if l.state.First.Index != first || l.state.Last != last {
		t.Fatalf("the log covers (%v, %v], want (%d, %v]", l.state.First, l.state.Last, first, last)
	}
	if first < last.Index {
		span, err := l.Read(first, last.Index, 64<<20)
		if err != nil {
			t.Fatal(err)
		}
		if got := span.Last(); got != last || span.Prev.Index != first {
			t.Fatalf("Read returned the range (%v, %v], want (%d, %v]", span.Prev, got, first, last)
		}
	}
	appendAndWait(t, l, benchSpan(last, 1))
	compactTo(t, l, last.Index+1)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}
