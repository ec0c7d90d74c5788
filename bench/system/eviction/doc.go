// Package eviction tells keys that a Redis-protocol server evicted at its memory limit from writes that it lost.
//
//	INFO stats ──► Watch ──► Excuse removes from a history what eviction can explain ──► the safety checks
//
// # Invariants
//
//  1. Nothing is excused unless a server counted evictions under a policy that covers keys without an expiry time.
//  2. If the count is complete, no more absent keys are excused than were evicted.
//  3. A register's stale or foreign final value is never excused.
//
// The exception to 2 and 3 is a key with too many operations for the linearizability check: any eviction excuses it.
// A history with an excused key is not verified, because a real loss can hide among the evictions.
package eviction
