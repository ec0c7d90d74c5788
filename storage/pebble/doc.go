// Package pebble implements replica.Log on a dedicated Pebble instance.
//
//	Append         merged spans ──► one batch ──► WAL buffer and memtable
//	wait function  one fsync of the WAL, shared by all prior appends
//	background     full memtable ──► table, which is never compacted again
//
// Example:
//
//	log, err := pebble.Open(storage.Options{Dir: dir, Cluster: "demo", Node: 1})
//
// # Layout
//
// The keys are listed below in sort order. Integers are big-endian in keys, so that they sort, and little-endian in
// values:
//
//	01 01               start of the log, see below
//	01 02               hard state   version 1 B | term | vote | commit | recover term, index: 8 B each | crc32c 4 B
//	01 03               end record   version 1 B | sequence | chain | last term, index: 8 B each | crc32c 4 B
//	01 ff               guard        version 1 B; it only separates the tables, see placeGuard
//	02 | first index    run of entries:
//
//	+---------+-----------+-----------+----------+----------+---------------------------+
//	| version | prev term | last term |  count   |  crc32c  | entries, in the standard  |
//	| 1 B     | 8 B       | 8 B       |  4 B     |  4 B     | encoding (AppendEntries)  |
//	+---------+-----------+-----------+----------+----------+---------------------------+
//
// A run holds entries from one Append, up to about 1 MiB or a single larger entry. The checksum covers the key's index
// and the rest of the value, so it also detects a run under the wrong key. Runs are contiguous, and each prev term
// equals the previous run's last term.
//
// Each batch updates the end record: a sequence number that always grows by one, the log's last entry, and a hash chain
// over the checksums of all batches.
//
// A conflicting suffix is removed with one range deletion. A partly removed run is rewritten in the same batch.
//
// # Compaction
//
// One record holds the last compacted entry and its configuration, so that they change atomically:
//
//	+---------+------+-------+---------------------+---------------+--------+
//	| version | term | index | configuration index | configuration | crc32c |
//	| 1 B     | 8 B  | 8 B   | 8 B                 | (AppendTo)    | 4 B    |
//	+---------+------+-------+---------------------+---------------+--------+
//
// A compaction writes and syncs this record, in every durability class. Runs below the compacted index are unreachable
// from then on. Those still in the memtable are deleted in the same batch. The others are dropped later, a whole table
// at a time, with Excise, which rewrites nothing but delays appends by one manifest sync. The run that contains the
// log's start stays whole. At most about one table and one memtable of compacted runs remain.
//
// While compactions are frequent, a full memtable waits for them before it is flushed, and the flush omits the
// compacted runs: see flushFilter. Such runs are stored as merge operands, and reach only the WAL.
//
// If the log does not contain the snapshot's last entry, one atomic batch writes the new record and deletes all runs.
//
// # Durability
//
// An Append is one atomic Pebble batch. One write-ahead log (WAL) holds the batches in order, so a crash leaves a
// prefix of them. Append returns a wait function, which returns after the WAL's fsync, and appends made during an fsync
// share the next one. With storage.SyncNone, the wait function returns immediately.
//
// Pebble writes a new store's first WAL in its oldest format, in which corruption looks like the end of the file. A new
// store is therefore closed and reopened before use. A few WALs are also prefilled (Options.WALPrimeBytes), because
// overwriting a file syncs faster than extending it, and Pebble recycles only WALs that it created since it opened.
// Open prefills a new store. After a restart, prefilling runs in the background and starts with the first appended
// entry. It then writes 32 MiB, in a tenth of the disk's time.
//
// # Tuning
//
// The log does not share the state machine's instance, because only the log needs a WAL. That costs memory and file
// descriptors. One key per run makes the overhead per batch instead of per entry, but a read decodes the whole run.
// Memtables of 16 MiB mean fewer WAL switches and flushes, which delay syncs; they cost up to 48 MiB of memory, and as
// much to replay. Files are preallocated. Tables are written once and rarely read, so they are not compressed.
//
// These features of Pebble v2.1.7 and Linux are not used:
//
//   - WALMinSyncInterval: batches already form during a sync, and a lone write would pay the whole delay.
//   - sync_file_range instead of fdatasync: it flushes neither the device cache nor metadata.
//   - Direct I/O for the WAL: Pebble does not support it, and each batch would need padding to a block.
//   - WAL failover to a second disk: it hides stalls and errors that the node must act on.
//   - DisableAutomaticCompactions: few run anyway, and the hard state's tables would accumulate.
//
// # Watermark
//
// Pebble treats corruption in the last 32 KiB block of a WAL as a torn write, and silently drops the rest of the WAL.
// Earlier blocks rely on each chunk's synced offset, in which v2.1.7 counts only partial blocks. With appends of 48 KiB
// or more, most corrupt logs therefore open without an error, only shorter. Load compares the end record with a
// separate watermark to detect this: see storage/internal/watermark.
//
// Opening Pebble for writing deletes the WALs that it replayed and the tables that its manifest does not list. So Open
// first reads the whole log read-only. A corrupt log stays unmodified, and the files of a log that lost its tail are
// saved before recovery.
//
// # Disk errors
//
// The first failed write, sync, create or remove is sticky, even in background work. Every later call returns it, and
// nothing more reaches the disk: see [FailStopFS]. A restart finds the same state as after a crash.
//
// # Requirements for the caller
//
//  1. Call Load before the first Append, and stop if it fails.
//  2. Call Append from one goroutine at a time, and call each returned wait function once, in order. Append blocks
//     if more than 511 are outstanding.
//  3. Stop at the first error. The state on disk is unknown until the log is reopened.
//
// # Invariants
//
//  1. first.Index <= last.Index, and each index in (first.Index, last.Index] is in exactly one run. Some compacted runs
//     may remain; the last of them contains first.Index.
//  2. HardState is never newer than the entries, because both are in one batch.
//  3. Corruption and gaps cause storage.ErrCorrupt or, at the end of the log, HardState.Recover. They are never
//     skipped.
//  4. A batch is durable in the log before the watermark records it.
//
// # Limitations
//
// Layouts before version 3 were never released, and cause storage.ErrFormat. A rollback of both log and watermark is
// detected by package storage, not here.
package pebble
