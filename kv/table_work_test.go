package kv

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// Pebble.Tables returns counters for SSTable activity. Flushes increases with each Persist, and Merges increases with
// each compaction. After Close, all counters are zero.
func TestTablesMethodCountsFlushesAndCompactions(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	initialCounts := m.Tables()
	value := bytes.Repeat([]byte{'v'}, 100)
	const rounds = 4 * sublevelsToCompact
	for round := range rounds {
		for i := range 10 {
			mustApply(t, m, AppendSet(nil, fmt.Appendf(nil, "key %d", i+round), value, 0))
		}
		view, err := m.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		if err := view.Persist(); err != nil {
			t.Fatal(err)
		}
		if err := view.Close(); err != nil {
			t.Fatal(err)
		}
	}

	if got := m.Tables().Flushes - initialCounts.Flushes; got < rounds {
		t.Errorf("got %d flushes, want at least %d (one per Persist)", got, rounds)
	}
	if err := m.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false); err != nil {
		t.Fatal(err)
	}
	if got := m.Tables().Merges - initialCounts.Merges; got == 0 {
		t.Error("got Merges = 0 after a full compaction, want at least 1")
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	if got := m.Tables(); got != (storage.TableWork{}) {
		t.Errorf("Tables() after Close = %+v, want zero counts", got)
	}
}
