// Package kv is the replicated key-value store: a map of byte strings and a table of client sessions. [Pebble], [Mem]
// and [Null] each implement replica.Machine.
//
//	client ─► AppendSet(...) ─► raft log ─► Apply(span) ─► cache ─► tables: data + sessions + applied index
//	client ◄─ DecodeReply    ◄─ results  ◄─────┘
//	client ─► AppendGet(...) ─► ReadIndex ─► Read(command) ─► reply      Snapshot() ─► View ─► Restore
//
// # Commands
//
// A command starts with a version byte and an operation byte. Byte strings follow as a uvarint length and the bytes:
//
//	Get     key                     Bulk or Nil
//	Set     flags (1 B) key value   OK, or Nil if NX or XX prevents it; with GET, the old value or Nil
//	Del     count key ...           Int: keys deleted
//	Exists  count key ...           Int: keys that exist, counting repeats
//	Incr    key                     Int: the new value
//	MGet    count key ...           Array of Bulk or Nil
//	CAS     key old new             Int: 1 if the value was replaced, else 0
//	OpenSession                     Int: the session ID, which is the index of this entry
//	Session id seq ack command      the reply of the command; id, seq and ack are uvarints
//
// # Replies
//
//	Nil 1 | OK 2 | Int 3, varint | Bulk 4, length, bytes | Array 5, count, elements (Nil or Bulk) | Error 6, length, text
//
// A command that is malformed, exceeds a limit or does not fit the stored value gets an Error reply and changes
// nothing. Replies depend only on the log, so they are the same on every node.
//
// Gets of the same large value in one span (the batch of entries passed to Apply) share one result. If no client waits,
// as on a follower, pass nil results: Apply then builds no replies and skips read-only commands.
//
// # Sessions
//
// A session executes each sequence number at most once, however often it appears in the log (thesis §6.3). It keeps
// the reply for retries until the client acknowledges it. Commands may arrive in any order. Read-only commands keep no
// reply, so a retry reads again. The prefix of an Error reply gives the outcome: see [SessionExpired], [SessionStale],
// [SessionFull] and [SessionReplyLost]. At [SessionsMax], the least recently used session is evicted, by log order and
// never by a clock.
//
// # Records and streams
//
// A state is a list of records in key order, the same for every implementation. A stream encodes one whole state:
//
//	+--------------+---------+--------+----------------------------+-----+---------+--------+
//	| magic (8 B)  | version | index  | key length, key,           | 0   | records | CRC32C |
//	| "raftmark"   | 1 B     | 8 B LE | value length, value  × n   | 1 B | uvarint | 4 B LE |
//	+--------------+---------+--------+----------------------------+-----+---------+--------+
//
// Lengths are uvarints. The checksum covers everything before it, and nothing may follow it. An in-memory state
// machine with a directory keeps one stream in the file STATE, which it replaces atomically. [Null] writes its record
// count as 0x80 0x00, so that the other implementations refuse its state.
//
// Records on Pebble have format version 1, unless a file VERSION in the directory names a later one, as in
// "raftmark-machine 2". [CheckFormats] reads that file before anything is written. Version 2 has the same records, but
// can keep values of 512 B or more in Pebble's blob files. A directory gets that version with its first blob file.
//
// # Durability
//
// The Raft log is the redo log. [Pebble] applies commands to a bounded write-back cache, and each flush of that cache
// includes the applied index. After a crash, the state reflects a prefix of the log, [Pebble.Applied] returns the last
// index of that prefix, and the replica replays the rest. After [Pebble.AwaitLog], that prefix is never longer than the
// durable log.
//
// A view is a point-in-time snapshot of the state, and its Persist method makes that state durable. Pebble starts a
// flush, which runs concurrently with Apply, for every view and every call of Dump or Hash. Mem and Null write the
// STATE file. Without a directory they persist nothing, so they need a log that is also in memory.
//
// Restore builds the new state separately and switches to it atomically, by one edit of Pebble's manifest or by a
// rename. [Pebble.Stage] builds it in advance, while a snapshot arrives.
//
// The first disk error is sticky, including one in a read or in Pebble's background work. The Failure method reports it
// immediately, every later call returns it, and nothing more is written.
//
// # Caller requirements
//
//  1. Call Apply, Snapshot and Restore from one goroutine. Pass Apply consecutive spans, starting after Applied.
//  2. Pass Read only commands for which ReadOnly is true. A Read is linearizable once Applied has reached the read
//     index.
//  3. Do not modify a result.
//  4. Close views. An open view retains overwritten values: on disk with Pebble, in memory with Mem.
//
// # Invariants
//
//  1. Data, sessions and the applied index change atomically.
//  2. State machines that applied the same commands have the same Hash, regardless of implementation, span boundaries
//     and restores.
//  3. A session command changes the data at most once per sequence number.
//  4. If a stream is malformed anywhere, Restore fails and leaves the state unchanged.
//
// # Limits
//
// A command outside a session is applied twice if it is proposed twice. Sessions are not authenticated: any client
// that knows the ID can use one. There is no key expiry, and values are only byte strings. Streams are neither
// compressed nor incremental.
package kv
