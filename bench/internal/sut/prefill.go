package sut

import (
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
)

const (
	// appendOverheadBytes exceeds what an append of one entry takes in the WAL or the memtable, without its value.
	appendOverheadBytes = 256
	// appendsMargin allows for the load before and after each slice, and for the variance of random arrivals.
	appendsMargin = 2
)

// prefillFor returns the nodes' wal_prime_bytes for one run, or 0 for their default. Prefilling is most of a start, and
// a short steady load reaches only the beginning of the first WAL. The scenario must not be able to write more than it
// plans, nor restart a node, which would prefill under load. Another build may need more filler for the same effect.
func prefillFor(s scenario.Scenario) int {
	steadyOnly := scenario.KindOf(s).Section == "" && len(s.Faults) == 0 && !scenario.Preloads(s)
	if !steadyOnly || s.Program != "" || s.Log != server.StoragePebble || storage.Sync(s.Sync) != storage.SyncFsync {
		return 0
	}

	bytes := appendsMargin * scenario.PlannedOperations(s) * float64(s.Workload().PayloadMax()+appendOverheadBytes)
	if prefill := pebble.PrimeBytesFor(int(bytes)); prefill < storage.WALPrimeBytesDefault {
		return prefill
	}
	return 0
}
