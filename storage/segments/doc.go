// Package segments is a raft log that is nothing but a log: it implements replica.Log on files that are written from
// front to back and dropped whole.
//
//	Append ──► runs.Plan ──► records ──► one write to the last segment ──► return
//	                                                │
//	wait   ◄── one fdatasync for all appends before ┘        segment full ──► the next one, which is ready
//
// The smallest use:
//
//	log, err := segments.Open(storage.Options{Dir: dir, Cluster: "demo", Node: 1})
//
// storage/pebble, the default, writes an entry to its write-ahead log, and to a table when its memory is full. A raft
// log is read from its tail and cut at its head, and needs no table: see docs/adr/0017-a-second-log-in-segments.md.
//
// # Layout
//
// DIR/log has files NUMBER.segment, numbered without a hole, of about Options.MemTableBytes each. A
// segment is records, one after the other; integers are little-endian:
//
//	+---------+------+---+--------+----------+-------+------------+------------+------+--------+---------+
//	| version | kind | 0 | length | sequence | chain | prev term, | last term, | salt | crc32c | payload |
//	| 1 B     | 1 B  | 2 | 4 B    | 8 B      | 8 B   | index 16 B | index 16 B | 4 B  | 4 B    |         |
//	+---------+------+---+--------+----------+-------+------------+------------+------+--------+---------+
//
//	kind           payload                                       prev                     last
//	1  entries     those after prev, in raft's encoding          what they follow         where the log ends then
//	2  hard state  term, vote, commit, recover term, index       0                        where the log ends
//	3  begin       hard state | configuration index | its bytes  what the log begins after  where the log ends then
//
// Entries whose prev is not the last one remove what is above prev. An append is one record or more, of which the last
// has the kind's highest bit set: it counts whole or not at all. A run of entries has about 1 MiB at most, or a single
// larger entry. A segment begins with a begin record, so that all segments before it can go.
//
// The chain is a hash over the checksums of all records before, and sequence numbers grow: so a record that an earlier
// life left behind, or an earlier use of the file, is not taken for the next one. The log ends before the first
// record that does not continue it. Whether it ended there before is for the watermark to say, see
// storage/internal/watermark: damage in the last segment is HardState.Recover, and damage with later segments behind it
// is storage.ErrCorrupt.
//
// Load compares chain and sequence number before it interprets any other field. The salt of a segment's first record is
// random, and enters the chain through the checksum. It is drawn after the old contents of a recycled file were
// written, so a client cannot store a value that continues the chain later. Readers ignore the salt.
//
// Load modifies nothing until the log has passed all checks. If the log lost its end, Load first saves the segments
// from the corrupt one on, see watermark.Verify.
//
// Load puts a copy of the last segment in its place: when a sync failed before the node ended, the system still shows
// what never reached the disk, and would not write it again.
//
// # Where an entry is
//
// In memory is an index of where every 64 KiB of the log begins, and where it was cut. A read opens the file, and takes
// the runs from there on; what was written lately is in the system's cache.
//
// # Segments to write to
//
// A sync that overwrites a file is faster than one that makes it longer. So the next segment is prepared before the
// one in use is full, on a goroutine: a file that compaction has emptied gets its number, or a new one is filled with
// zeros, unless Options.WALPrimeBytes is storage.WALPrimeOff. When the next one is not ready, the one in use grows.
// Of emptied files as many stay as fit in WALPrimeBytes; the others are removed, one in a quarter of a second.
//
// # Obligations of the caller
//
//  1. Call Load before the first Append; refuse to go on when it fails.
//  2. Call Append from one goroutine at a time, and each wait once, in order.
//  3. Stop at the first error: it is sticky, and nothing more reaches the disk after it.
//
// # Invariants
//
//  1. Every index of (First, Last] is in exactly one extent of the index, and its segment is there.
//  2. Nothing is written to a segment before its name and all records before it are durable, and no segment goes before
//     the record is durable that the log begins after it.
//  3. What the watermark says is durable in the log first.
package segments
