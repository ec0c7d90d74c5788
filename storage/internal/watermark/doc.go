// Package watermark keeps, beside a raft log and apart from it, how far the log was durable: a log takes damage at its
// end for the tail that a crash cuts short, and drops what follows in silence.
//
// It is the file DIR/WATERMARK, three slots 4 KiB apart:
//
//	+------------+---------+-----+----------+-------+------------+------+------+---------------+-------+---------+
//	| "raftmark" | version | 0   | sequence | chain | last term, | term | vote | recover term, | 0     | crc32c  |
//	| 8 B        | 1 B     | 7 B | 8 B      | 8 B   | index 16 B | 8 B  | 8 B  | index 16 B    | 428 B | 4 B     |
//	+------------+---------+-----+----------+-------+------------+------+------+---------------+-------+---------+
//
// After its sync, each wait of the log notes in a slot that its batch is durable, and does not wait for that. The file
// is synced by a goroutine, at most once in Options.WatermarkSyncInterval; one slot is always synced and let alone. A
// wait whose batch changed term, vote or Recover waits for the watermark too. [Open] compares the log's end r with the
// newest whole slot D, and brings the watermark up to r:
//
//	r > D                   normal: the watermark lags
//	r = D, one chain        normal
//	r = D, two chains       storage.ErrCorrupt: one of them is of another history
//	r < D                   the log lost its end: term and vote are the newer of both, and HardState.Recover
//	                        says what it ended in, durable in the log before Open returns
//	no file or whole slot   storage.ErrCorrupt, unless the log has no batch: it is created then
//
// A log calls [Verify] before it modifies a file. Verify makes the same comparison read-only, and for r < D saves the
// files that recovery discards: the records after a corrupt one may be intact, and may be the only copy.
//
// Not found is damage to what was written within the last interval before a power loss (votes excepted), and to a
// batch whose wait had not returned. With storage.SyncNone the watermark moves only in Open and in Close, when all is
// durable: what was durable then is checked whatever the class is, and between there is no promise to check.
package watermark
