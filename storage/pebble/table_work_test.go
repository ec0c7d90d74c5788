package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// Log.Tables returns the number of Pebble's memtable flushes (Flushes) and compactions (Merges). After Close, both
// counts are zero.
func TestTableStatsCountFlushesAndCompactions(t *testing.T) {
	l := openTestLog(t, vfs.NewMem())
	mustLoad(t, l)
	before := l.Tables()
	appendRuns(t, l, 20)
	if got := l.Tables().Flushes; got != before.Flushes {
		t.Errorf("appends caused %d flushes, want none", got-before.Flushes)
	}
	if err := l.db.Flush(); err != nil {
		t.Fatal(err)
	}
	if err := l.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false); err != nil {
		t.Fatal(err)
	}
	if after := l.Tables(); after.Flushes != before.Flushes+1 || after.Merges == before.Merges {
		t.Errorf("Tables() = %+v, previously %+v; want Flushes to grow by 1 and Merges by at least 1", after, before)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got := l.Tables(); got != (storage.TableWork{}) {
		t.Errorf("after Close: Tables() = %+v, want zero", got)
	}
	if got := (storage.TableWork{Flushes: 1, Merges: 2}).Add(storage.TableWork{Flushes: 10, Merges: 20}); got !=
		(storage.TableWork{Flushes: 11, Merges: 22}) {
		t.Errorf("Add() = %+v, want Flushes = 11 and Merges = 22", got)
	}
}
