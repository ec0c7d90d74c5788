// Package baseline implements the baseline: a replicated log without Raft, made only of files and sockets. Reports
// compare other systems with it.
//
//	Propose ──► batch of pending commands ──┬──► leader: write, sync ────────────┐
//	                                        └──► TCP ──► follower: write, sync ──┴──► durable on a majority
//
// Example:
//
//	log, err := floor.Start(floor.Options{Dir: dir})
//	err = log.Propose(ctx, data) // durable on a majority
//	err = log.Close()
//
// The log does only what every durable replicated log must do. Each node writes to a zero-filled file, so that a sync
// writes no metadata. One sync covers all commands that arrived during the previous sync. The three nodes write
// concurrently, and batches travel over loopback TCP. A command completes when it is durable on a majority.
//
// It has no terms, elections, checksums, index or reads, and it uses its file as a ring buffer. It cannot survive the
// loss of its leader, so do not use it to store data.
//
// The benchmark's closed loop drives and measures it like any other system.
package baseline
