// Package chronicle records the role changes and messages of a simulated cluster, for space-time diagrams.
//
//	sim, raft/rafttest ──► Recorder ──► Record{Messages, Steps, Rows, Logs}
//
// Example:
//
//	r := &chronicle.Recorder{}
//	r.At(5 * time.Millisecond)
//	id := r.Send(&m)
//	r.At(6 * time.Millisecond)
//	r.Receive(id)
//	record := r.Record()
//
// # Guarantees
//
//  1. A nil Recorder discards everything, so callers need no nil checks.
//  2. Time never decreases. A simulation uses virtual time. In a script, each step is one row and takes one nanosecond.
//  3. At most MessagesMax messages, StepsMax steps and StepsMax logs are kept. Record.Left counts the rest.
package chronicle
