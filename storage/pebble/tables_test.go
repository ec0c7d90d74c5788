package pebble

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// TestFlushedEntryTablesDoNotOverlap flushes many times with a changing hard state. The key ranges of the flushed
// SSTables must not overlap, so that Pebble's compactions do not rewrite the log entries.
func TestFlushedEntryTablesDoNotOverlap(t *testing.T) {
	l := openTestLog(t, vfs.NewMem())
	defer l.Close()
	mustLoad(t, l)
	var last raft.EntryID
	const flushes = 40
	for range flushes {
		for range 5 {
			s := testSpan(last, 1, 1)
			s.Entries[0].Data = bytes.Repeat([]byte("x"), 10<<10)
			if _, err := l.Append(&raft.HardState{Term: 1, Commit: last.Index}, []raft.Span{s}); err != nil {
				t.Fatal(err)
			}
			last = s.Last()
		}
		if err := l.db.Flush(); err != nil {
			t.Fatal(err)
		}
	}

	m := l.db.Metrics()
	if gotFlushes, wantFlushes := m.Flush.Count, int64(flushes); gotFlushes < wantFlushes {
		t.Fatalf("%d flushes, want %d", gotFlushes, wantFlushes)
	}

	var compactedBytes uint64
	for _, level := range m.Levels {
		compactedBytes += level.TableBytesCompacted
	}
	if flushedBytes := m.Total().TableBytesFlushed; compactedBytes*10 > flushedBytes {
		t.Errorf("compactions wrote %d bytes after flushes of %d bytes, want at most 10 percent\n%s", compactedBytes,
			flushedBytes, m)
	}
}

// Pebble creates a store with its oldest WAL format, which cannot distinguish corruption from a torn write. A new log
// must switch to the newer WAL format before it writes any entry.
func TestFirstWALHasNewestFormat(t *testing.T) {
	fs := vfs.NewMem()
	l := openTestLog(t, fs)
	defer l.Close()
	if got := l.db.FormatMajorVersion(); got != EngineFormat {
		t.Errorf("format %v, want %v", got, EngineFormat)
	}
	mustLoad(t, l)
	appendRuns(t, l, 1)
	wal, _ := largestWAL(t, fs)
	raw := readFile(t, fs, wal)
	// A WAL record's header is checksum (4 B), length (2 B), type (1 B). Types 9 and above belong to the new format, which
	// stores sync offsets.
	if recordType := raw[6]; recordType < 9 {
		t.Errorf("the first record of %s has type %d (old WAL format), want a type of at least 9", wal, recordType)
	}
}

func TestOpenErrors(t *testing.T) {
	if _, err := Open(storage.Options{}); err == nil {
		t.Error("Open without options succeeded")
	}
	o := testOptions(t.TempDir())
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	if got := l.Incarnation(); got != 1 {
		t.Errorf("Incarnation() = %d, want 1", got)
	}
	if _, err := Open(o); !errors.Is(err, storage.ErrLocked) {
		t.Errorf("second Open = %v, want ErrLocked", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	o.Node = 2
	if _, err := Open(o); !errors.Is(err, storage.ErrWrongNode) {
		t.Errorf("Open as another node = %v, want ErrWrongNode", err)
	}
}
