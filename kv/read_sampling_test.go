package kv

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble's iterators sample their reads by default, and compact the tables that overlap where reads are frequent.
func TestReadsStartNoCompaction(t *testing.T) {
	const keys = 512 // several times the cache
	m := openTestPebble(t, vfs.NewMem())
	key := func(i int) []byte { return fmt.Appendf(nil, "key%03d", i%keys) }
	value := make([]byte, 32<<10)

	for range 3 {
		for i := range keys {
			mustApply(t, m, AppendSet(nil, key(i), value, 0))
		}
		persist(t, m)

		for i := range 10 * keys {
			if _, err := m.Read(AppendGet(nil, key(i))); err != nil {
				t.Fatal(err)
			}
		}
	}

	if n := m.db.Metrics().Compact.ReadCount; n > 0 {
		t.Errorf("reads started %d compactions, want none", n)
	}
}
