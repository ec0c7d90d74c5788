// Package machine turns a small application state into a replicated state machine. It keeps the state in memory and
// persists it as one file.
//
//	replica ──Apply, Snapshot, Restore──► Machine ──command──► the application's State
//	                                         └── Save, Load ──► DIR/STATE
//
// Use it in a node of package server, as the example of [Open] does. At startup, the node loads the file and replays
// the later commands from the log.
//
// # File
//
// Integers are little-endian. The checksum covers everything before it:
//
//	+-----------+---------+-------+-------+--------+
//	| "rmstate" | version | index | state | CRC32C |
//	| 7 B       | 1 B     | 8 B   |       | 4 B    |
//	+-----------+---------+-------+-------+--------+
//
// # Caller requirements
//
//  1. Apply must be deterministic: no clock, randomness or map iteration order. Every node applies the same commands,
//     and replays some of them after a restart.
//  2. Save must take at most a few tens of milliseconds, because it blocks commands. It runs at most once per 8 MiB of
//     log. For a larger state, implement replica.Machine directly.
//  3. Load must read what any earlier version of the program has saved.
//
// # Limits
//
// Machine does not deduplicate retried commands. To deduplicate them, number the commands and keep the numbers in the
// state.
package machine
