// Package backup implements the backup file, its download from a node, and the read-only copy of a stopped node's data
// directory. Package server writes backups and restores them.
//
//	raft.View ──► Writer ──► POST /backup ──► Download ──► file ──► Reader ──► Machine.Restore
//
// # File
//
// Integers are little-endian. A file is the magic bytes, a version and a sequence of frames:
//
//	+------------+---------+--------------+------------------+-------------+
//	| "rmbackup" | version | header frame | state frames ... | empty frame |
//	| 8 B        | 1 B     | JSON         |                  |             |
//	+------------+---------+--------------+------------------+-------------+
//
//	frame:  | length, 4 B, at most 1 MiB | data | CRC32C, 4 B |
//
// Each checksum covers all preceding bytes except the earlier checksums, so a missing, repeated or reordered frame is
// detected. A Reader returns only verified bytes. The state is the output of raft.View.Stream, and is opaque to this
// package.
//
// # Limitations
//
// Backups are not compressed, encrypted or authenticated.
package backup
