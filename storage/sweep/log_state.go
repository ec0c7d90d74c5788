package sweep

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/logmodel"
	"github.com/raftmark/raftmark/storage/storagetest"
)

// sameEntries returns a [Violation] if the entries of log differ from those of s. It returns read errors unchanged.
func sameEntries(s logmodel.State, log storagetest.Log) error {
	err := s.Holds(log, 64<<10)
	if errors.As(err, new(logmodel.Difference)) {
		return Violation("%w", err)
	}
	return err
}

// drawSpan returns 1 to 4 random entries in the given term, following the entry at index after. If large is set, the
// entries are big enough to fill the memtable quickly.
func drawSpan(rng *rand.Rand, s logmodel.State, after raft.Index, term raft.Term, large bool) raft.Span {
	span := raft.Span{Prev: raft.EntryID{Term: s.Term(after), Index: after}}
	for i := range 1 + rng.IntN(4) {
		data := fmt.Appendf(nil, "%d.%d:", term, int(after)+1+i)
		size := rng.IntN(200)
		if large {
			size = 20<<10 + rng.IntN(60<<10)
		}
		data = append(data, bytes.Repeat([]byte{byte(rng.IntN(256))}, size)...)
		span.Entries = append(span.Entries, raft.Entry{Term: term, Kind: raft.EntryCommand, Data: data})
	}
	return span
}
