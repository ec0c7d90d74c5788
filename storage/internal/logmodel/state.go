package logmodel

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// State is the contents of a raft log. Its slices are never modified in place, so copies remain valid.
type State struct {
	HardState raft.HardState
	Begin     raft.Snapshot // the snapshot that precedes the first entry
	Entries   []raft.Entry
}

// First returns the ID of the last compacted entry.
func (s State) First() raft.EntryID { return s.Begin.Last }

// Last returns the last entry.
func (s State) Last() raft.EntryID { return raft.Span{Prev: s.First(), Entries: s.Entries}.Last() }

// Term returns the term of the entry at index, which must be in the log.
func (s State) Term(index raft.Index) raft.Term {
	if index == s.First().Index {
		return s.First().Term
	}
	return s.Entries[index-s.First().Index-1].Term
}

// String describes the state for failure messages.
func (s State) String() string {
	return fmt.Sprintf("log (%v, %v] with %+v", s.First(), s.Last(), s.HardState)
}

// Loaded returns the result that replica.Log.Load must return for a log in this state.
func (s State) Loaded() raft.LogState {
	return raft.LogState{
		HardState:          s.HardState,
		First:              s.First(),
		Last:               s.Last(),
		Configuration:      s.Begin.Configuration,
		ConfigurationIndex: s.Begin.ConfigurationIndex,
	}
}

// Is reports whether the loaded log state matches s.
func (s State) Is(got raft.LogState) bool {
	return got.HardState == s.HardState && got.First == s.First() && got.Last == s.Last() &&
		got.ConfigurationIndex == s.Begin.ConfigurationIndex && got.Configuration.Equal(s.Begin.Configuration)
}

// Append returns the state after an append.
func (s State) Append(hs *raft.HardState, spans []raft.Span) State {
	for _, span := range spans {
		if len(span.Entries) > 0 {
			s.Entries = slices.Concat(s.Entries[:span.Prev.Index-s.First().Index], span.Entries)
		}
	}
	if hs != nil {
		s.HardState = *hs
	}
	return s
}

// Compact returns the state after a compaction.
func (s State) Compact(upto raft.Snapshot) State {
	index := upto.Last.Index
	switch {
	case !s.Loaded().Changes(upto):
		return s
	case index >= s.First().Index && index <= s.Last().Index && s.Term(index) == upto.Last.Term:
		s.Entries = s.Entries[index-s.First().Index:]
	default:
		s.Entries = nil
	}
	s.Begin = upto
	return s
}

// Snapshot returns the metadata of a snapshot up to index, which must be in the log.
func (s State) Snapshot(index raft.Index) raft.Snapshot {
	return SnapshotOf(raft.EntryID{Term: s.Term(index), Index: index})
}

// SnapshotOf returns the metadata of a snapshot up to id, with a configuration derived from id.
func SnapshotOf(id raft.EntryID) raft.Snapshot {
	n := raft.NodeID(id.Index)
	configuration := raft.NewConfiguration(n+1, n+3, n+raft.NodeID(id.Term)+4)
	configuration.LastID += n
	for i := range configuration.Members {
		configuration.Members[i].Priority = uint8(id.Term)
		configuration.Members[i].Address = fmt.Sprintf("host-%v-%d:7000", id, i)
	}
	return raft.Snapshot{Last: id, Configuration: configuration, ConfigurationIndex: id.Index / 2}
}

// Reader is a log that can be read.
type Reader interface {
	Read(after, upto raft.Index, bytesMax int) (raft.Span, error)
}

// Difference is an error that describes how a log's entries differ from the model's.
type Difference struct{ error }

// Holds checks that log holds the entries of s, reading at most bytesMax at a time. It returns a [Difference], a read
// error, or nil.
func (s State) Holds(log Reader, bytesMax int) error {
	for at := s.First(); at.Index < s.Last().Index; {
		span, err := log.Read(at.Index, s.Last().Index, bytesMax)
		if err != nil {
			return err
		}
		if span.Prev != at || len(span.Entries) == 0 {
			return Difference{fmt.Errorf("read %d entries after %v, want some after %v", len(span.Entries), span.Prev, at)}
		}
		from := at.Index - s.First().Index
		if err := SameEntries(span.Entries, s.Entries[from:][:min(len(span.Entries), len(s.Entries)-int(from))]); err != nil {
			return Difference{fmt.Errorf("after %v: %w", at, err)}
		}
		at = span.Last()
	}

	return nil
}

// SameEntries returns an error if got differs from want.
func SameEntries(got, want []raft.Entry) error {
	if len(got) != len(want) {
		return fmt.Errorf("%d entries, want %d", len(got), len(want))
	}
	for i := range got {
		if got[i].Term != want[i].Term || got[i].Kind != want[i].Kind || !bytes.Equal(got[i].Data, want[i].Data) {
			return fmt.Errorf("entry %d of %d is %v of term %d with %d bytes %.20q, want %v of term %d with %d bytes %.20q",
				i, len(got), got[i].Kind, got[i].Term, len(got[i].Data), got[i].Data,
				want[i].Kind, want[i].Term, len(want[i].Data), want[i].Data)
		}
	}
	return nil
}
