// Package segments implements replica.Log on append-only segment files, which are deleted whole.
//
//	Append         runs.Plan ──► records ──► one write to the last segment
//	wait function  one fdatasync, shared by all prior appends
//	segment full   switch to the next, preallocated segment
//
// Example:
//
//	log, err := segments.Open(storage.Options{Dir: dir, Cluster: "demo", Node: 1})
//
// Unlike the default log (storage/pebble), this log writes each entry only once. See
// docs/adr/0017-a-second-log-in-segments.md.
//
// # Layout
//
// DIR/log holds consecutively numbered files NUMBER.segment of about Options.MemTableBytes each. A segment is a
// sequence of records, with little-endian integers:
//
//	+---------+------+---+--------+----------+-------+------------+------------+------+--------+---------+
//	| version | kind | 0 | length | sequence | chain | prev term, | last term, | salt | crc32c | payload |
//	| 1 B     | 1 B  | 2 | 4 B    | 8 B      | 8 B   | index 16 B | index 16 B | 4 B  | 4 B    |         |
//	+---------+------+---+--------+----------+-------+------------+------------+------+--------+---------+
//
//	kind           payload                                         prev                  last
//	1  entries     the entries after prev, in raft's encoding      the preceding entry   the new last entry
//	2  hard state  term, vote, commit, recover term and index      0                     the last entry
//	3  begin       hard state, configuration index, configuration  last compacted entry  the new last entry
//
// A record of kind "entries" replaces all entries after its prev field. It holds up to about 1 MiB, or a single larger
// entry. An append consists of one or more records, and is atomic: its last record has the high bit of kind set. Each
// segment starts with a record of kind "begin", so that all earlier segments can be deleted.
//
// The chain is a hash over the checksums of all earlier records, and sequence numbers increase. A stale record from an
// earlier incarnation or a recycled file therefore never looks like the next one. The log ends before the first record
// that does not continue it. Corruption in the last segment is detected by storage/internal/watermark and causes
// HardState.Recover. Corruption in an earlier segment causes storage.ErrCorrupt.
//
// Load compares chain and sequence number before it interprets any other field. The salt of a segment's first record is
// random, and enters the chain through the checksum. The salt is chosen after the old contents of a recycled file were
// written, so a client cannot craft a value that would later be mistaken for the next record. Readers ignore the salt.
//
// Load modifies nothing until the log has passed all checks. If the log has lost its tail, Load first saves the corrupt
// segment and all later ones; see watermark.Verify.
//
// Load replaces the last segment with a copy. After a failed fsync, the page cache may still show data that never
// reached the disk and that the kernel will not write again.
//
// # Reads
//
// An in-memory index records a file offset for every 64 KiB of the log and for every truncation. A read opens the file
// and scans from there. Recent writes come from the page cache.
//
// # Preallocation
//
// An fsync is faster when it overwrites a file than when it extends one, so a goroutine prepares the next segment in
// advance. It recycles a compacted file or, unless Options.WALPrimeBytes is storage.WALPrimeOff, fills a new one with
// zeros. If the next segment is not ready, the current one grows. Spare files are kept up to WALPrimeBytes; the others
// are deleted at a rate of four files per second.
//
// # Requirements for the caller
//
//  1. Call Load before the first Append, and stop if it fails.
//  2. Call Append from one goroutine at a time, and call each returned wait function once, in order.
//  3. Stop at the first error. It is sticky, and nothing reaches the disk after it.
//
// # Invariants
//
//  1. Each index in (First, Last] is in exactly one range of the in-memory index, and its segment exists.
//  2. A segment is written only after its name and all earlier records are durable. It is deleted only after the record
//     that compacts it is durable.
//  3. A batch is durable in the log before the watermark records it.
package segments
