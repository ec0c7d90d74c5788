package pebble

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

func snapshotAt(term raft.Term, index raft.Index) raft.Snapshot {
	return raft.Snapshot{
		Last:               raft.EntryID{Term: term, Index: index},
		Configuration:      raft.NewConfiguration(1, 2, 3),
		ConfigurationIndex: index - 1,
	}
}

// appendLarge appends one run (a batch of entries stored under one Pebble key) of 4 entries, which fills about a third
// of a memtable. It returns the last entry's ID.
func appendLarge(t *testing.T, l *Log, last raft.EntryID) raft.EntryID {
	t.Helper()
	s := testSpan(last, 1, 4)
	for i := range s.Entries {
		s.Entries[i].Data = bytes.Repeat([]byte{byte(last.Index)}, 80<<10)
	}
	wait, err := l.Append(&raft.HardState{Term: 1, Commit: last.Index}, []raft.Span{s})
	if err == nil {
		err = wait()
	}
	if err != nil {
		t.Fatal(err)
	}
	return s.Last()
}

// TestLogCompactionDoesNotRewriteEntries checks that a repeatedly compacted Raft log uses bounded disk space. Pebble's
// internal compactions must rewrite only hard states, never log entries.
func TestLogCompactionDoesNotRewriteEntries(t *testing.T) {
	fs := vfs.NewMem()
	l := openTestLog(t, fs)
	defer func() { l.Close() }()
	mustLoad(t, l)
	var last raft.EntryID

	for i := range 90 {
		last = appendLarge(t, l, last)
		if i%3 == 2 {
			if err := l.db.Flush(); err != nil {
				t.Fatal(err)
			}
		}
		if i%10 == 9 {
			if err := l.Compact(snapshotAt(1, last.Index-7)); err != nil {
				t.Fatal(err)
			}
		}
		if i == 50 { // restart once, halfway through
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			l = openTestLog(t, fs)
			mustLoad(t, l)
		}
	}

	m := l.db.Metrics()
	flushedBytes := m.Total().TableBytesFlushed
	if flushedBytes < 8<<20 {
		t.Fatalf("%d bytes flushed, too few for the test", flushedBytes)
	}
	if compactedBytes := m.Total().TableBytesCompacted; compactedBytes*50 > flushedBytes {
		t.Errorf("Pebble compactions wrote %d bytes after flushes of %d bytes, want at most 2 percent\n%s", compactedBytes,
			flushedBytes, m)
	}
	if size := m.Total().TablesSize; size > 5<<20 {
		t.Errorf("SSTables have %d bytes, want at most 5 MiB for a log of about 0.6 MiB\n%s", size, m)
	}

	first := l.state.First.Index
	if got, err := l.Read(first, last.Index, 64<<20); err != nil || got.Last() != last {
		t.Errorf("Read(%d) returned entries up to %v (error %v), want entries up to %v", first, got.Last(), err, last)
	}
}

// Compacting the log must not force a memtable flush.
func TestCompactDoesNotFlushMemtables(t *testing.T) {
	l := openTestLog(t, vfs.NewMem())
	defer l.Close()
	mustLoad(t, l)
	flushesBefore := l.db.Metrics().Flush.Count
	last := appendRuns(t, l, 20)
	for index := raft.Index(1); index <= last.Index; index += 3 {
		if err := l.Compact(snapshotAt(1, index)); err != nil {
			t.Fatal(err)
		}
	}
	if flushesAfter := l.db.Metrics().Flush.Count; flushesAfter != flushesBefore {
		t.Errorf("Compact caused %d memtable flushes, want none", flushesAfter-flushesBefore)
	}
}

// The log is compacted to the index range (10, 20], but the obsolete runs before that range are still stored. Each case
// corrupts the log and then loads it. The start record, stored under firstKey, holds the position up to which the log
// is compacted.
func TestLoadDetectsCorruptionInCompactedLog(t *testing.T) {
	cases := []struct {
		name    string
		corrupt func(db *pebble.DB) error
		want    error
	}{
		{"intact", func(*pebble.DB) error { return nil }, nil},
		{"obsolete run lost", func(db *pebble.DB) error { return db.Delete(runKey(1), pebble.Sync) }, nil},
		{"first live run lost", func(db *pebble.DB) error { return db.Delete(runKey(9), pebble.Sync) }, storage.ErrCorrupt},
		{"all runs lost", func(db *pebble.DB) error { return db.DeleteRange(runKey(1), runsEnd(), pebble.Sync) },
			storage.ErrCorrupt},
		{"all live runs lost", func(db *pebble.DB) error { return db.DeleteRange(runKey(9), runsEnd(), pebble.Sync) },
			storage.ErrCorrupt},
		{"start record lost", func(db *pebble.DB) error {
			return errors.Join(db.Delete(runKey(1), pebble.Sync), db.Delete(firstKey(), pebble.Sync))
		}, storage.ErrCorrupt},
		{"start record with a newer version", func(db *pebble.DB) error {
			return db.Set(firstKey(), []byte{layoutVersion + 1, 0, 0, 0}, pebble.Sync)
		}, storage.ErrFormat},
		{"start record truncated", func(db *pebble.DB) error {
			return db.Set(firstKey(), sealFirst(snapshotAt(1, 10))[:20], pebble.Sync)
		}, storage.ErrCorrupt},
	}

	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			fs := vfs.NewMem()
			l := openTestLog(t, fs)
			mustLoad(t, l)
			appendRuns(t, l, 5)
			if err := l.Compact(snapshotAt(1, 10)); err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(c.corrupt(l.db), l.Close()); err != nil {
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

// Every bit flip and every truncation of the start record, which stores the configuration, must be detected.
func TestCorruptStartRecordIsDetected(t *testing.T) {
	original := sealFirst(snapshotAt(3, 40))
	if got, err := openFirst(original); err != nil || got.Last != (raft.EntryID{Term: 3, Index: 40}) {
		t.Fatalf("openFirst() = %+v, %v", got, err)
	}
	for bit := range len(original) * 8 {
		corrupted := bytes.Clone(original)
		corrupted[bit/8] ^= 1 << (bit % 8)
		if got, err := openFirst(corrupted); !errors.Is(err, storage.ErrCorrupt) && !errors.Is(err, storage.ErrFormat) {
			t.Fatalf("bit %d flipped: openFirst() = %+v, %v, want ErrCorrupt or ErrFormat", bit, got, err)
		}
	}
	for size := range original {
		if got, err := openFirst(original[:size]); !errors.Is(err, storage.ErrCorrupt) {
			t.Fatalf("truncated to %d bytes: openFirst() = %+v, %v, want ErrCorrupt", size, got, err)
		}
	}
}
