// Package wholetest tests whole clusters against disk faults. It runs real replicas with Pebble and snapshot files, an
// in-memory network, virtual time, and an in-memory file system that can lose unsynced data. It contains only tests.
//
//	clients ──writes, reads──► 3 to 5 replicas ──► shared file system ──power loss──► clone for the next run
//	   └── history of all runs ──► bench/check (lost writes, linearizability)
//
// TestSweepPowerLoss repeatedly cuts the power of the cluster at a random disk operation and restarts it. The combined
// history must be linearizable. In some runs, log syncs take virtual time, which exposes early acknowledgements.
//
// TestSweepCorruption corrupts one file at a time, in several ways and at regular offsets. The file belongs to a node
// that was stopped, or killed with a received snapshot on its disk. The node must refuse to start with a specific
// error, be repaired by its peers, or keep the same state. Silent divergence fails the test. The full sweep writes
// results/corruption.md.
// TestSweepClaimCorruption does the same to the data directory's identity files, on the real file system.
//
// TestSweepLostTail zeroes the end of a live write-ahead log. The node must neither vote nor campaign until it has
// caught up, even after another restart, and must not help elect a node that lacks acknowledged entries.
//
// By default the tests run a sample. RAFTMARK_STORAGE=long runs every case: see storage/sweep.
//
// # Design
//
//  1. All nodes share one file system, so that one clone captures all of them at the same instant.
//  2. Time is virtual, so elections take no real time. The storage engine must not sleep while it holds a mutex, so
//     only the fsyncs of the log's group commits are delayed; see disk.delaySync.
//  3. Histories use a logical clock that counts calls and returns, because computation takes no virtual time.
//  4. If an operation is acknowledged after the power loss began, a write has an unknown outcome and a read is omitted.
//
// # Limits
//
// The tests do not use the server's ports, the real transports or, except for the identity files, the real file system.
// Package bench covers those. The corruption tests skip one undetectable case: a write-ahead log that was replaced by
// that of another node with more batches.
package wholetest
