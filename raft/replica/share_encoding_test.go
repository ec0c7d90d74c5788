package replica

import (
	"bytes"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

func TestMessagesShareTheEncodingOfTheirEntries(t *testing.T) {
	var entries []raft.Entry
	for i := range 8 {
		entries = append(entries, raft.Entry{Term: 1, Kind: raft.EntryCommand, Data: bytes.Repeat([]byte{byte(i)}, 50*i)})
	}
	span := func(from, to int) raft.Span {
		return raft.Span{Prev: raft.EntryID{Term: 1, Index: raft.Index(from)}, Entries: entries[from:to]}
	}
	whole := span(2, 6)
	whole.Encoded = raft.AppendEntries(nil, whole.Entries)

	for from := range entries {
		for to := from; to <= len(entries); to++ {
			var want []byte
			if from >= 2 && to <= 6 {
				want = raft.AppendEntries(nil, entries[from:to])
			}
			part := span(from, to)
			if shareEncoding(&whole, &part); !bytes.Equal(part.Encoded, want) {
				t.Errorf("(%d, %d]: got encoding %x, want %x", from, to, part.Encoded, want)
			}
		}
	}

	other := raft.Span{Prev: whole.Prev, Entries: []raft.Entry{{Term: 2, Kind: raft.EntryNoop}}}
	if shareEncoding(&whole, &other); other.Encoded != nil {
		t.Error("an entry of another term got the encoding")
	}
}
