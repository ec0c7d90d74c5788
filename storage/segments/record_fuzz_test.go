package segments

import (
	"bytes"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
)

// FuzzSegment loads arbitrary bytes as a segment file, both unchanged and with the first record's checksum corrected.
// Loading must not panic, and must allocate memory proportional to the input. The resulting in-memory index of entry
// locations must not extend past the last entry.
func FuzzSegment(f *testing.F) {
	b := batch{}
	state := raft.LogState{Configuration: raft.NewConfiguration(1, 2, 3)}
	b.add(header{kind: kindBegin}, func(dst []byte) []byte { return appendBegin(dst, state) })
	entries := []raft.Entry{{Term: 3, Kind: raft.EntryNoop}, {Term: 4, Kind: raft.EntryCommand, Data: []byte("x")}}
	b.add(header{kind: kindEntries, last: raft.EntryID{Term: 4, Index: 2}}, func(dst []byte) []byte {
		return raft.AppendEntries(dst, entries)
	})
	b.seal(contents{}.end)
	f.Add(b.bytes)
	f.Add(b.bytes[:b.records[1].at])
	f.Add(make([]byte, headerBytes))
	f.Fuzz(func(t *testing.T, raw []byte) {
		checkSegmentLoad(t, raw)
		if len(raw) < headerBytes {
			return
		}
		if h, ok := openHeader(raw); ok && headerBytes+h.bytes <= len(raw) {
			withValidChecksum := bytes.Clone(raw)
			withValidChecksum[0] = formatVersion
			putChecksum(withValidChecksum[:headerBytes+h.bytes])
			checkSegmentLoad(t, withValidChecksum)
		}
	})
}

// checkSegmentLoad loads raw as a segment, and checks the allocations and the resulting index.
func checkSegmentLoad(t *testing.T, raw []byte) {
	var c contents
	s := &segment{}
	allocation.AtMost(t, 8*len(raw)+loadBytes+allocation.Slack, func() {
		if err := c.load(bytes.NewReader(raw), s, true); err != nil {
			return
		}
	})
	if s.used > int64(len(raw)) {
		t.Errorf("the segment reports %d used bytes, but the input has only %d bytes", s.used, len(raw))
	}
	if extents := c.index.extents; len(extents) > 0 && extents[len(extents)-1].first > c.state.Last.Index+1 {
		t.Errorf("the last index extent starts at entry %d, beyond the end of the log at %v", extents[len(extents)-1].first,
			c.state.Last)
	}
}
