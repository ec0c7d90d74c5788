// Package snapshot implements replica.Snapshots with files in one directory. It keeps the newest snapshot created for
// followers, and the one received from a leader.
//
//	state machine ── stream ──► Create ──► created.snap ──► Read ── chunks ──► follower
//	leader ── chunks ──► Store ──► incoming.tmp ── verify, sync, rename, sync dir ──► received.snap ──► Received
//
// Example:
//
//	snapshots, err := snapshot.Open(snapshot.Options{Dir: storage.SnapshotDir(dir)})
//
// # File format
//
// Chunks on the wire carry the bytes of the file. The name field holds the snapshot metadata. Integers are
// little-endian, and uv is an unsigned varint:
//
//	header   magic 8 B | version 1 B | name length 4 B | name | crc32c 4 B of the above
//	block    length 4 B | crc32c 4 B | data              repeated; only the last may be short
//	...
//	trailer  0, 4 B | crc32c 4 B | data length 8 B | crc32c 4 B of header and blocks
//
//	name     last term uv | last index uv | configuration index uv | length uv | configuration
//
// A full block has 64 KiB. A block's checksum also covers its number, and the trailer counts as a block whose data is
// its last 12 bytes. Nothing follows the trailer. Flipped bits, truncation and misplaced blocks are thus detected
// before any byte of the affected block is used.
//
// # Durability
//
// Store syncs and renames a received snapshot, and then syncs the directory, so a crash leaves it complete or absent. A
// created snapshot can be recreated and is not synced. Open removes it, and any partly received one.
//
// # Streaming
//
// [Folder.Encode] produces the same bytes as a stream, so a leader needs no file. With Options.Stager, Store verifies
// each block and passes its data to the state machine, which builds the new state next to its current one. When that
// state is durable, received.snap is written with version 2: its data is a receipt, a small record with which the state
// machine identifies the staged state. The staged state is removed only after received.snap was durably removed.
//
// # Requirements for the caller
//
//  1. Hold the claim on the data directory (storage.Claim).
//  2. Use a Folder from one goroutine at a time. A reader from Received may be used concurrently.
//  3. Close that reader.
//
// # Invariants
//
//  1. received.snap was fully verified and synced before it was renamed into place.
//  2. A failed Create keeps the previous created snapshot. A failed Store keeps the previous received one, or either
//     complete one if the directory sync failed. With a Stager, a failed Store may leave none.
//  3. No file exceeds Options.BytesMax. There are at most two complete and two temporary files.
//  4. A failed call removes its temporary files, unless the disk failed. Open removes everything except received.snap.
//
// # Limitations
//
// The state is opaque and is not compressed. The first I/O error, even on a read, is sticky, and nothing reaches the
// disk after it. Corruption is not sticky.
package snapshot
