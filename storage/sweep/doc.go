// Package sweep injects a crash or an I/O error at every file operation of a workload. One such test is called a sweep.
// A crash clone is a copy of the disk as it would be after a power loss. Only test code imports this package.
//
//	Start            begins a sweep
//	Sweep.Each       runs the cases; each one runs a workload on an FS, with a crash or a fault at one operation
//	Ledger           tracks the states that may be found when the component is reopened
//	end of the test  writes a summary row: cases, clones, faults, outcomes, seconds
//
// Example:
//
//	func TestSweepCrash(t *testing.T) {
//		s := sweep.Start(t, "log: crash at every change")
//		s.Each(s.Pick(20, 2000), func(i int) error { s.Clone(); s.Outcome("as acknowledged"); return nil })
//	}
//
// # Sweep length
//
// make test-all runs a sample of each sweep. make test-storage sets RAFTMARK_STORAGE=long, which runs all cases.
// RAFTMARK_STORAGE_ROWS names a directory for each sweep's summary row, RAFTMARK_STORAGE_UNTIL is a deadline in Unix
// seconds, and RAFTMARK_STORAGE_CASE reruns one case. A case's number determines its actions but not the engine's
// background work, so a failure may not always reproduce.
//
// # The disk
//
// [FS] serializes operations, reports each before it runs, and can fail it. A failed fsync loses its data, and later
// syncs of that path succeed without writing, as on file systems that mark pages clean after an error. Code that
// retries an fsync therefore loses data here too.
//
// # What a sweep checks
//
//  1. Acknowledged data survives a crash, and the recovered state is a complete state from the history.
//  2. The same is true after a second crash during or after recovery.
//  3. Intact data is never reported as corrupt.
//  4. Nothing is acknowledged after a failed write.
//  5. No path is synced again after a failed sync.
//
// # Requirements for the caller
//
//  1. Call Ledger.Begin before an operation can take effect, and Ledger.Done only after it is acknowledged.
//  2. Count cases and outcomes. A sweep that counts none fails.
//
// # The sweeps of a node
//
//   - A crash around every fsync, which keeps 0, 10, 50 and 100% of the unsynced data.
//   - A failure of the k-th operation, for every k, with EIO, ENOSPC or a short write.
//   - One bit flip per 64 bytes of every file, zeroed blocks, and truncated, deleted or swapped files. Each must be
//     refused, recovered from peers, or harmless.
package sweep
