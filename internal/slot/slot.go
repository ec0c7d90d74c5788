package slot

import "bytes"

// Count is the number of hash slots.
const Count = 1 << 14

// Of returns the slot of key. If the text between the first '{' and the next '}' is not empty, only that is hashed.
func Of(key []byte) int {
	if open := bytes.IndexByte(key, '{'); open >= 0 {
		if length := bytes.IndexByte(key[open+1:], '}'); length > 0 {
			key = key[open+1 : open+1+length]
		}
	}
	// Compute CRC-16/XMODEM (polynomial 0x1021). The loop handles one byte per iteration without branches, because its run
	// time adds to the load generator's send lag.
	crc := uint16(0)
	for _, b := range key {
		x := crc>>8 ^ uint16(b)
		x ^= x >> 4
		crc = crc<<8 ^ x<<12 ^ x<<5 ^ x
	}
	return int(crc) % Count
}
