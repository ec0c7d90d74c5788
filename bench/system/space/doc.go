// Package space keeps a load from filling servers that raftmark did not start. A full server evicts its user's keys, or
// rejects its user's writes.
//
//	INFO, metrics or a system file's request ──► Server ──► Start: refuses loads that do not fit
//	                                                          │
//	loadgen.Generator ──► Target: counts each write ──────► Guard: fails when the loads must stop
//
// Each server keeps a reserve below its limit. The loads may add half of the remaining free space, or Options.MaxData.
// The other half covers the error of the estimate, and the growth of the user's own data.
// The same share applies to a server's free connections. The buffers of connections count for read-only loads too.
//
// # Invariants
//
//  1. A write is counted before it is sent, so the limit holds at any rate, and if a server's readings are late.
//  2. Readings only stop the loads. They never raise the allowance.
//  3. Reads always pass, so that a load that was stopped can be verified.
//  4. Without Options.MaxData, a server has no allowance only if it reports no limit, or while it is unreachable and
//     another server has replied.
package space
