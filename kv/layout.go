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

// sectionEnd returns the key before which a table that starts at first must end, or nil. Clients' keys share no table
// with the records before and after them, which every flush changes. A shared table would overlap all older or newer
// keys, and its compaction would rewrite them even if clients write keys in order.
func sectionEnd(first []byte) []byte {
	switch {
	case len(first) == 0 || first[0] < prefixData:
		return []byte{prefixData}
	case first[0] == prefixData:
		return []byte{prefixSession}
	default:
		return nil
	}
}
