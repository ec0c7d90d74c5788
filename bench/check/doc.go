// Package check tests a client history for lost writes and for linearizability.
//
//	loadgen.Trace ──┬──► History ──┬──► LostWrites: no acknowledged write is missing at the end
//	final reads ────┘              ├──► Linearizable: each key behaved like a register or a counter
//	                               └──► history file (csv.gz) ──► raftmark check
//
//	history := check.FromTrace(trace, workload)
//	history.AddFinal(finalReads, workload)
//	if report := check.LostWrites(history); report.Lost > 0 { ... }
//	result := check.Linearizable(history, time.Minute)
//
// [SameLogs] compares the log and state hashes that the nodes reported. [PipelineOrder] checks the order within a
// connection, in a separate history of pipelined commands.
//
// # Outcomes of operations
//
//   - ok: the operation took effect at one instant between Sent and Done.
//   - unknown: the write took effect at one instant after Sent, possibly long after Done, or never. The result of such
//     an INCR is not known, and the comparison of such a CAS may have failed.
//   - failed, shed: the operation never takes effect. A read that returns its value is a violation.
//
// # Obligations of the caller
//
//  1. The history contains every write to its keys, including the warm-up. If Dropped is not 0, no check returns "ok".
//  2. The keys do not exist at the start; loadgen prefixes them with the run ID. A value may be written more than once,
//     and a key may be written by both INCR and SET, but checking such a key can take exponential time.
//  3. The final reads begin after every other operation has completed or was abandoned.
//  4. All timestamps come from one clock.
//
// # Invariants
//
//  1. A check never reports a violation for a history that a correct register could produce. A check that cannot finish
//     returns "unknown", not "ok".
//  2. The verdict does not depend on the order of the operations in the history.
//  3. A witness proves the violation of the whole history: the omitted operations cannot explain its replies.
//
// LostWrites cannot detect a write that was lost and then overwritten; only a read before the overwrite can reveal
// that. LostReport.Checkable counts the writes whose loss it would detect. If each key is written once, all writes are
// checkable.
package check
