package kv

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

func TestApplySlowsDownBeforeTheCacheIsFull(t *testing.T) {
	const valueBytes = MemTableBytesMin / 32
	m := openTestPebble(t, vfs.NewMem())
	logDurable := make(chan struct{})
	m.AwaitLog(func(raft.Index) error { <-logDurable; return nil })

	// No flush can proceed, so the cache needs no lock.
	mustApply(t, m, AppendSet(nil, []byte{0}, []byte("superseded before the first flush"), 0))
	values := 0
	for ; !m.flushesLag() && m.state.cache.headroom() > MemTableBytesMin/2; values++ {
		mustApply(t, m, AppendSet(nil, []byte{byte(values)}, make([]byte, valueBytes), 0))
	}
	if len(m.flushes) != 2 {
		t.Errorf("the slowdown began with %d pending flushes, want 2", len(m.flushes))
	}

	began := time.Now()
	mustApply(t, m, AppendSet(nil, []byte{byte(values)}, make([]byte, valueBytes), 0))
	if took, want := time.Since(began), valueBytes*time.Second/slowdownBytesPerS; took < want {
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
