//go:build !race

package raft_test

import (
	"runtime"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// The race detector allocates, so these tests do not run with it.

// Replication reuses all of its slices, so it allocates nothing in the steady state. BenchmarkCoreReplicate measures
// the same code path.
func TestReplicationAllocatesNothingPerEntry(t *testing.T) {
	cluster := newThreeNodeCluster(t, raft.Config{TailEntriesMax: 64})
	entries := make([]raft.Entry, 1)
	data := make([]byte, 128)
	replicateEntry := func() {
		entries[0] = raft.Entry{Data: data}
		cluster.cores[0].Propose(entries)
		cluster.settle(t)
	}
	for range 1000 {
		replicateEntry()
	}
	if got := testing.AllocsPerRun(5000, replicateEntry); got > 0 {
		t.Errorf("got %v allocations per entry across three Raft cores, want 0", got)
	}
}

// The decoder allocates in proportion to the input size, even if the length fields in the input are huge.
func TestDecodeConfigurationAllocatesInProportionToInput(t *testing.T) {
	for name, src := range map[string][]byte{
		"64 members":          {1, 64, 64},
		"huge address length": {1, 1, 1, 1, 1, 0, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f},
		"huge member count":   {1, 1, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		const runs = 1000
		for range runs {
			if _, err := raft.DecodeConfiguration(src); err == nil {
				t.Fatalf("%s: got no error", name)
			}
		}
		runtime.ReadMemStats(&after)
		if got := (after.TotalAlloc - before.TotalAlloc) / runs; got > uint64(2*len(src)+4096) {
			t.Errorf("%s: allocated %d bytes for an input of %d bytes", name, got, len(src))
		}
	}
}
