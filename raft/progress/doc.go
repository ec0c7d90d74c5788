// Package progress tracks a leader's replication state for one follower: matchIndex, nextIndex and the messages in
// flight.
//
//	           follower needs
//	          compacted entries           accepted
//	Snapshot ◀───────────────── Probe ──────────────▶ Replicate
//	         ─────────────────▶       ◀──────────────
//	         snapshot installed           rejected
//
// In Probe, the leader searches for the point where the logs agree (§5.3), with one message in flight. In Replicate, it
// pipelines (thesis §10.2.1): it advances Next as it sends, and detects a lost message by the rejection of the next
// one. In Snapshot, the follower needs compacted entries (§7), and package raft streams it a snapshot until it
// acknowledges an index within the log.
//
// On a long link, the window reserves messages for the rest of the round trip; see [Window.Paced].
//
// The optional adaptive window, as in rabbitmq/ra, shrinks for a follower that keeps up, which enlarges batches, and
// grows for one that lags.
//
// Log positions are plain integers, so this package does not depend on terms or entries.
//
// Invariants: Match < Next, and Window.Last() < Next. The window is empty in Probe and Snapshot.
package progress
