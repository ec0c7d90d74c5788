// Package watermark records, in a separate file, how far a raft log was durable. Without it, a log would mistake
// corruption near its end for a torn write and silently drop the rest.
//
// DIR/WATERMARK has three slots, 4 KiB apart:
//
//	+------------+---------+-----+----------+-------+------------+------+------+---------------+-------+---------+
//	| "raftmark" | version | 0   | sequence | chain | last term, | term | vote | recover term, | 0     | crc32c  |
//	| 8 B        | 1 B     | 7 B | 8 B      | 8 B   | index 16 B | 8 B  | 8 B  | index 16 B    | 428 B | 4 B     |
//	+------------+---------+-----+----------+-------+------------+------+------+---------------+-------+---------+
//
// After each fsync, the log records its last batch (one atomic write) in a slot, without waiting for the slot to be
// durable. A goroutine syncs the file at most once per Options.WatermarkSyncInterval, and one synced slot is always
// left untouched. A batch that changes the term, the vote or Recover also waits for the watermark's fsync. [Open]
// compares the log's last batch r with the newest intact slot D, and advances the watermark to r:
//
//	r > D                    normal: the watermark lags
//	r = D, same chain        normal
//	r = D, different chain   storage.ErrCorrupt: the files belong to different histories
//	r < D                    the log lost its tail: the newer term and vote are kept, and HardState.Recover
//	                         durably records the old last entry before Open returns
//	no file, no intact slot  storage.ErrCorrupt, except that a missing file is created for a new log
//
// A log calls [Verify] before it modifies a file. Verify makes the same comparison read-only, and for r < D saves the
// files that recovery discards: the records after a corrupt one may be intact, and may be the only copy.
//
// Corruption is not detected in batches that were not yet acknowledged, or in writes from the last interval before a
// power loss (except votes). With storage.SyncNone, the watermark advances only in Open and Close, so only the data
// that was durable then is checked.
package watermark
