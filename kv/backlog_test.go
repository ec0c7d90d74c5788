package kv

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

// Flushes are normally rate-limited (paced). The method urgent reports whether pacing is suspended, which must happen
// only if several flushes are pending.
func TestFlushPacingIsSuspendedOnlyIfSeveralFlushesArePending(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	logDurable := make(chan struct{})
	m.AwaitLog(func(raft.Index) error { <-logDurable; return nil })
	for i, want := range []bool{false, true} {
		mustApply(t, m, AppendSet(nil, []byte{byte(i)}, make([]byte, MemTableBytesMin/2), 0),
			AppendSet(nil, []byte{byte(i), 1}, make([]byte, MemTableBytesMin/2), 0))
		if got := m.urgent(vfs.WriteCategoryUnspecified); got != want {
			t.Errorf("with %d pending flushes: urgent = %v, want %v", i+1, got, want)
		}
	}
	close(logDurable)
	if err := m.flush(); err != nil || m.urgent(vfs.WriteCategoryUnspecified) {
		t.Errorf("after all flushes: got error %v, want no error and urgent = false", err)
	}
}

func TestDeepLevel0SuspendsCompactionPacing(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	for sublevels, want := range map[int32]bool{sublevelsToHurry - 1: false, sublevelsToHurry: true} {
		m.backlog.sublevels.Store(sublevels)
		if got := m.urgent(compactionCategory); got != want {
			t.Errorf("with %d sublevels: urgent = %v, want %v", sublevels, got, want)
		}
	}
}

func TestMuchGarbageSuspendsPacing(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	for referenced, want := range map[uint64]bool{70: false, 60: true} {
		var metrics pebble.Metrics
		metrics.BlobFiles.ValueSize = 100
		metrics.BlobFiles.ReferencedValueSize = referenced
		m.backlog.observe(&metrics)
		if m.urgent(compactionCategory) != want || m.urgent(rewriteCategory) != want {
			t.Errorf("with %d%% garbage: want urgent = %v for compactions and rewrites", 100-referenced, want)
		}
	}
}

func TestCompactionsArePacedUntilTheStateMachineIsIdle(t *testing.T) {
	m := openTestPebble(t, vfs.NewMem())
	key := []byte("k")
	for name, command := range map[string]func(){
		"Apply":     func() { mustApply(t, m, AppendSet(nil, key, nil, 0)) },
		"Read":      func() { _, _ = m.Read(AppendGet(nil, key)) },
		"GetCached": func() { m.GetCached([][]byte{key}, func([]byte, bool) bool { return true }) },
	} {
		for range 2 { // the second time, the state machine was idle before
			command()
			pacedSteps := 0
			for pacedSteps <= idleStepsMin && !m.urgent(compactionCategory) {
				pacedSteps++
			}
			if pacedSteps != idleStepsMin {
				t.Errorf("after %s: got %d paced steps, want %d", name, pacedSteps, idleStepsMin)
			}
		}
	}
}

func TestNearlyFullDiskSuspendsCompactionPacing(t *testing.T) {
	m, err := OpenPebble(Options{Dir: t.TempDir(), KeepFreeBytes: 1 << 60})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	if !m.urgent(compactionCategory) {
		t.Error("compactions are paced on a nearly full disk, want them to be urgent")
	}
}

func TestCompactionDoesNotRewriteAscendingKeys(t *testing.T) {
	const flushes, valueBytes = 12, 256 << 10
	m := openTestPebble(t, vfs.NewMem())
	for i := range flushes {
		mustApply(t, m, AppendSet(nil, []byte{byte(i)}, make([]byte, valueBytes), 0))
		persist(t, m)
	}
	if err := m.db.Compact(t.Context(), appliedKey(), []byte{prefixData}, false); err != nil {
		t.Fatal(err)
	}
	if got := m.db.Metrics().Total().TableBytesCompacted; got >= valueBytes {
		t.Errorf("compactions rewrote %d bytes, want less than one value (%d bytes)", got, valueBytes)
	}
}

func TestLargeCacheIndexGrowsToFullSizeInOneStep(t *testing.T) {
	const keys, limit = 50_000, cacheFlushes * MemTableBytesDefault
	c := newCache(limit, true)
	defer c.close()
	for i := range keys {
		c.put(&change{prefix: prefixData, key: fmt.Append(nil, i)})
	}
	for i := range keys {
		if _, found, _ := c.get(fmt.Append(nil, i)); !found {
			t.Fatalf("key %d is missing", i)
		}
	}
	if len(c.slots) != limit/16 {
		t.Errorf("size of the cache index: got %d bytes, want %d", len(c.slots), limit/16)
	}
}

func TestCacheIndexDoesNotGrowWhenCacheIsFull(t *testing.T) {
	const limit = 1 << 20
	c := newCache(limit, true)
	defer c.close()
	for i := range 20_000 {
		c.fill(&change{prefix: prefixData, key: fmt.Appendf(nil, "%016d", i), value: make([]byte, 120)}, c.mark())
	}
	if len(c.slots) != limit/16 || c.complete {
		t.Errorf("got a cache index of %d bytes, want %d; got evicted = %v, want true", len(c.slots),
			limit/16, !c.complete)
	}
}
