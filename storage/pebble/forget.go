package pebble

import (
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
)

// forget adds a range deletion to a log compaction's batch. It covers the compacted runs (groups of entries stored
// under one key) that exist only in the memtable. A flush omits keys that the same memtable deletes, so entries that
// are compacted before the flush are written only once, to the WAL.
//
// Runs that are already in tables are removed later by Log.drop. Deleting them here would make tables overlap and
// trigger Pebble compactions. end is the first index of the run that contains the last compacted entry. That run is
// kept, so that Load can find the start of the log. mu must be held.
func (l *Log) forget(b *builder, end raft.Index) error {
	from := max(l.lowest, l.forgotten, l.inMemory)
	if from >= end || l.tuning.forgetOff {
		return nil
	}

	l.forgotten = end
	return b.removeRuns(from, end)
}

// noteMemtable records the first log index in a new memtable. Call it after committing p and before updating l.state.
// An inexact index affects only write volume, because Log.forget deletes only compacted runs. mu must be held.
func (l *Log) noteMemtable(p runs.Plan) {
	wals := l.filter.wals.Load()
	if wals == l.walsSeen {
		return
	}
	l.walsSeen = wals
	l.inMemory = p.Last.Index + 1
	if len(p.Spans) > 0 {
		l.inMemory = p.Spans[0].Prev.Index + 1
	}
}
