package kv

import "github.com/raftmark/raftmark/raft"

// Limits of commands and replies. They affect the replicated state, so they are constants: all nodes must agree.
const (
	// KeyBytesMax bounds a key.
	KeyBytesMax = 64 << 10
	// ValueBytesMax bounds a value, so that it fits in one entry with the largest key: as a SET, or as a CAS with a
	// short old value.
	ValueBytesMax = raft.EntryDataBytesMax - KeyBytesMax - commandOverheadBytes
	// KeysMax bounds the keys of one command.
	KeysMax = 64 << 10
	// ReplyBytesMax bounds the encoding of one reply; a larger one becomes an Error reply.
	ReplyBytesMax = 16 << 20

	// SessionsMax bounds the number of sessions. Opening another one evicts the least recently used, in log order.
	SessionsMax = 4096
	// SessionRepliesMax bounds the number of replies that one session keeps, and therefore the number of commands that a
	// client can have in flight. A further command gets an Error reply and is not executed.
	SessionRepliesMax = 128
	// SessionReplyBytesMax and SessionsBytesMax bound the size of the stored replies, per session and in total. If a reply
	// would exceed either limit, the session records only that the command was executed.
	SessionReplyBytesMax = 64 << 10
	SessionsBytesMax     = 64 << 20

	// commandOverheadBytes is the maximum size of a command, excluding one key and one value.
	commandOverheadBytes = 64
)

// Compile-time check that a stream record can hold any reply that a session keeps.
const _ = uint(ValueBytesMax - SessionReplyBytesMax)

// Compile-time check that a Bulk reply can hold the largest value.
const _ = uint(ReplyBytesMax - ValueBytesMax - 16)
