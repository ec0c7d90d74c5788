package storagetest

import (
	"bytes"
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
)

// readBytesMax is the read size used to compare a log with the model.
const readBytesMax = 1 << 20

// spanOf returns a span of count entries in the given term. They follow the entry at index after, which must be in m.
// Each entry's data encodes its term and index.
func spanOf(m logmodel.State, after raft.Index, term raft.Term, count, dataBytes int) raft.Span {
	s := raft.Span{Prev: raft.EntryID{Term: m.Term(after), Index: after}}
	for i := range count {
		label := fmt.Sprintf("%d.%d:", term, int(after)+1+i)
		data := append([]byte(label), bytes.Repeat([]byte{byte(i)}, max(0, dataBytes-len(label)))...)
		kind := raft.EntryCommand
		if dataBytes == 0 {
			data = nil
			kind = raft.EntryNoop
		}
		s.Entries = append(s.Entries, raft.Entry{Term: term, Kind: kind, Data: data})
	}
	return s
}
