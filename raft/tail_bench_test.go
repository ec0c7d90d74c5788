package raft

import (
	"fmt"
	"testing"
)

// BenchmarkTail measures the cost per entry of appending to a full in-memory log tail and evicting the oldest entries.
func BenchmarkTail(b *testing.B) {
	for _, entriesMax := range []int{1024, 65536} {
		b.Run(fmt.Sprintf("kept=%d", entriesMax), func(b *testing.B) {
			const batch = 64
			entries := make([]Entry, batch)
			data := make([]byte, 128)
			for i := range entries {
				entries[i] = Entry{Term: 1, Kind: EntryCommand, Data: data}
			}
			var t tail
			b.ReportAllocs()
			for appended := 0; appended < b.N; appended += batch {
				t.append(Span{Prev: t.last(), Entries: entries})
				t.forget(t.last().Index, entriesMax, 1<<30, 0, 0)
			}
		})
	}
}
