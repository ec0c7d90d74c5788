package watermark

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// FuzzMark decodes arbitrary bytes as a Mark (one slot of the watermark file), both unchanged and with a corrected
// checksum. An accepted slot must re-encode to the same bytes, ignoring padding.
func FuzzMark(f *testing.F) {
	slot := make([]byte, markBytes)
	Mark{Seq: 1, Chain: 2, Last: raft.EntryID{Term: 3, Index: 4}, Term: 5, Vote: 6}.put(slot)
	f.Add(slot)
	f.Add(make([]byte, markBytes))
	f.Fuzz(func(t *testing.T, raw []byte) {
		src := make([]byte, markBytes)
		copy(src, raw)
		for range 2 {
			if m, err := openMark(src); err == nil {
				reencoded := bytes.Clone(src)
				m.put(reencoded)
				if !bytes.Equal(reencoded, src) {
					t.Errorf("%+v was decoded from % x, but encodes to % x", m, src, reencoded)
				}
			}
			binary.LittleEndian.PutUint32(src[markCRCOffset:], crc32.Checksum(src[:markCRCOffset], castagnoli))
		}
	})
}
