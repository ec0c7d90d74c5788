// Package mem is an in-memory replica.Log that can simulate crashes.
//
//	Append ──► current state, visible to reads
//	       └─► pending batches ── sync ──► durable state
//
// [Log.Crash] keeps the durable state and a prefix of the pending batches.
//
// Example:
//
//	log, err := mem.New(mem.Options{})
//
// With Options.ManualSync, the wait function that Append returns blocks until [Log.Sync] is called, so a test controls
// what a crash loses. [Log.Fail] injects a disk error.
//
// # Requirements for the caller
//
//  1. Follow the contract of replica.Log.
//  2. After Crash, use the crashed log only to close it.
//
// # Invariants
//
//  1. Batches become durable in append order. The durable state is the current state without the pending batches.
//  2. A wait function returns nil only after its batch is durable.
//  3. A compaction is a separate batch. When Compact returns, it and all earlier appends are durable, even with
//     ManualSync.
//
// # Limitations
//
// The log has no size limit; only compaction frees memory. It is not for production use.
package mem
