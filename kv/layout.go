package kv

// The state machine's state consists of these records in key order, both in Pebble and in snapshot streams:
//
//	key                               value
//	00                                applied index (8 B, little-endian); in Pebble only
//	01 | client's key                 client's value
//	02 | session (8 B)                index of the session's last entry, acknowledged sequence number (uvarints)
//	03 | session (8 B) | seq (8 B)    reply; empty if it was too large to keep
//
// Numbers in keys are big-endian.
const (
	prefixApplied = 0x00
	prefixData    = 0x01
	prefixSession = 0x02
	prefixReply   = 0x03
	prefixEnd     = 0x04
)

func appliedKey() []byte { return []byte{prefixApplied} }
