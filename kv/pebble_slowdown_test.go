package kv

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

func TestApplySlowsDownBeforeTheCacheIsFull(t *testing.T) {
	t.Run("small values", func(t *testing.T) { checkSlowdown(t, separatedBytesMin-1, 2) })
	t.Run("large values, whose flushes have half the size", func(t *testing.T) { checkSlowdown(t, 32<<10, 4) })
}

func checkSlowdown(t *testing.T, valueBytes, wantFlushes int) {
	const spanBytes = MemTableBytesMin / 32
	m := openTestPebble(t, vfs.NewMem())
	logDurable := make(chan struct{})
	m.AwaitLog(func(raft.Index) error { <-logDurable; return nil })

	keys := 0
	applySpan := func() {
		var commands [][]byte
		for bytes := 0; bytes < spanBytes; bytes += valueBytes {
			commands = append(commands, setLarge(keys, valueBytes, 0))
			keys++
		}
		mustApply(t, m, commands...)
	}

	// No flush can proceed, so the cache needs no lock.
	mustApply(t, m, setLarge(0, 10, 0)) // superseded before the first flush
	for !m.flushesLag() && m.state.cache.headroom() > MemTableBytesMin/2 {
		applySpan()
	}
	if len(m.flushes) != wantFlushes {
		t.Errorf("the slowdown began with %d pending flushes, want %d", len(m.flushes), wantFlushes)
	}

	began := time.Now()
	applySpan()
	if took, want := time.Since(began), spanBytes*time.Second/slowdownBytesPerS; took < want {
		t.Errorf("Apply took %v, want a delay of %v", took, want)
	}

	oldest := m.flushes[0]
	close(logDurable)
	if err := m.flush(); err != nil {
		t.Fatal(err)
	}
	if left := oldest.unwritten.Load(); left != 0 || m.flushesLag() {
		t.Errorf("after all flushes: got %d unwritten bytes and lag = %v, want 0 and false", left, m.flushesLag())
	}
}
