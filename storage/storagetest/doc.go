// Package storagetest is the conformance suite for implementations of replica.Log.
//
//	func TestConformance(t *testing.T) {
//		storagetest.Run(t, func(t *testing.T) storagetest.Disk { return newDisk(t) })
//	}
//
// A [Disk] holds the state that survives closing a log or losing power. If it supports crashes, the crash cases run
// too:
//
//	Open ──► Append, wait, Append ──► Crash ──► Open ──► Load
//
// The suite compares the log with a minimal reference model.
//
// # What the suite checks
//
//  1. An acknowledged append survives a crash. The surviving appends are complete and form a prefix.
//  2. Truncation removes exactly the entries above the span's Prev.Index, atomically with their replacement.
//  3. Read returns the appended entries, at least one and within the size limit, or ErrCompacted or ErrOutOfRange.
//  4. A compaction moves the first entry and its configuration together, and keeps later entries. A snapshot that is
//     not in the log replaces the whole log. Both are atomic, durable when Compact returns, and ordered after earlier
//     appends. Compacting to the first entry or below has no effect. A conflict with committed entries or an invalid
//     configuration is rejected.
//  5. Load returns the same state after reopening.
//  6. A failed write or sync is sticky.
//  7. Calls after Close return ErrClosed, and outstanding wait functions return.
//
// The suite does not corrupt stored bytes. That depends on the layout, so each log tests it separately.
package storagetest
