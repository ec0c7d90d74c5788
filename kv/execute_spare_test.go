package kv

import (
	"bytes"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// A read barrier splits a span, so short spans are common. They share a buffer, but must not overwrite earlier replies.
func TestShortSpansShareAReplyBuffer(t *testing.T) {
	m := NewMem()
	command := AppendIncr(nil, []byte("n"))
	replies := make([][]byte, 300)
	copies := make([][]byte, 300)
	buffers := 0
	for i := range replies {
		before := cap(m.execute.spare)
		span := raft.Span{
			Prev:    raft.EntryID{Term: raft.Term(min(i, 1)), Index: raft.Index(i)},
			Entries: []raft.Entry{{Term: 1, Kind: raft.EntryCommand, Data: command}},
		}
		if err := m.Apply(span, replies[i:i+1]); err != nil {
			t.Fatal(err)
		}
		copies[i] = bytes.Clone(replies[i])
		if cap(m.execute.spare) != before-len(replies[i]) {
			buffers++
		}
	}

	for i := range replies {
		if !bytes.Equal(replies[i], copies[i]) {
			t.Fatalf("reply %d changed from %q to %q", i, copies[i], replies[i])
		}
	}
	if buffers > len(replies)/10 {
		t.Errorf("%d spans used %d buffers, want at most one per 10 spans", len(replies), buffers)
	}
}
