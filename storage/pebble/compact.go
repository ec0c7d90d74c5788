package pebble

import (
	"context"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// Compact implements replica.Log. It reads at most one run (a group of entries stored under one key), writes one
// record, and waits for a WAL sync, which concurrent appends share. It then drops the tables that hold only compacted
// runs, which costs one synced manifest record and rewrites nothing. A snapshot that replaces the whole log also costs
// a range deletion.
func (l *Log) Compact(upto raft.Snapshot) error {
	wait, run, err := l.startCompact(upto)
	if err != nil || wait == nil {
		return err
	}
	if err := wait(); err != nil {
		return fmt.Errorf("compact log: %w", err)
	}

	l.filter.compacted(run.first)
	if run.first == 0 || run.last() == upto.Last.Index {
		return l.drop(upto.Last.Index + 1)
	}
	return l.drop(run.first)
}

// startCompact writes the new start of the log. It returns a nil wait function if there is nothing to do. run is
// the run that holds the last compacted entry, or zero if the log does not contain that entry.
func (l *Log) startCompact(upto raft.Snapshot) (wait func() error, run runHeader, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, run, err
	}
	if !l.state.Changes(upto) {
		return nil, run, nil
	}

	begins := upto.Last == raft.EntryID{}
	matches := begins
	err = l.guard(func() (err error) {
		if !begins {
			run, matches, err = l.find(upto.Last)
		}
		return err
	})
	if err != nil {
		return nil, run, l.failure.Set(fmt.Errorf("compact log: %w", err))
	}
	if err := runs.CheckCompact(l.state, upto, matches); err != nil {
		return nil, run, fmt.Errorf("compact log: %w", err)
	}

	last := l.state.Last
	if !matches {
		last = upto.Last
	}

	b := builder{batch: l.db.NewBatch(), end: l.end}
	err = b.setFirst(upto)
	switch {
	case begins:
	case matches:
		err = errors.Join(err, l.forget(&b, run.first))
	default:
		err = errors.Join(err, b.removeRuns(l.lowest, l.state.Last.Index+1))
	}

	e, endErr := b.finish(last)
	if err = errors.Join(err, endErr); err != nil {
		return nil, run, l.failure.Set(fmt.Errorf("compact log: %w", errors.Join(err, b.batch.Close())))
	}

	wait, err = l.commit(b.batch, true, watermark.NewMark(e, l.state.HardState))
	if err != nil {
		return nil, run, l.failure.Set(fmt.Errorf("compact log: %w", err))
	}

	l.state.First = upto.Last
	l.state.Configuration = upto.Configuration
	l.state.ConfigurationIndex = upto.ConfigurationIndex
	l.state.Last = last
	l.compactedAt = [...]uint64{l.compactedAt[1], l.compactedAt[2], l.filter.wals.Load()}
	return wait, run, nil
}

// find returns the header of the run that holds id, and false if the log does not contain id. id must be above
// state.First. mu must be held.
func (l *Log) find(id raft.EntryID) (run runHeader, found bool, err error) {
	if id.Index > l.state.Last.Index {
		return runHeader{}, false, nil
	}
	err = l.visitRun(id.Index, func(h runHeader, encoded []byte) error {
		term := h.lastTerm
		if h.prevTerm != h.lastTerm {
			entries, err := decodeEntries(h, encoded)
			if err != nil {
				return err
			}
			term = entries[id.Index-h.first].Term
		}
		if term == id.Term {
			run, found = h, true
		}
		return nil
	})
	return run, found, err
}

// drop durably removes the tables that hold only runs below index kept. Remaining compacted runs are dropped by a later
// call, and skipped at the next open.
func (l *Log) drop(kept raft.Index) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		return nil
	}
	if err := l.writable(); err != nil {
		return err
	}

	err := l.guard(func() error {
		end, err := l.droppable(kept)
		if err != nil || end <= l.lowest {
			return err
		}
		err = l.db.Excise(context.Background(), pebble.KeyRange{Start: runKey(l.lowest), End: runKey(end)})
		l.lowest = end
		return err
	})

	if err = errors.Join(err, l.failure.Get()); err != nil {
		return l.failure.Set(fmt.Errorf("drop compacted log: %w", err))
	}
	return nil
}

// droppable returns the index below which whole tables hold only runs below index kept. It ignores memtables, because
// Pebble would have to flush them first. mu must be held.
func (l *Log) droppable(kept raft.Index) (end raft.Index, err error) {
	if l.db.Metrics().MemTable.Count >= memTablesMax {
		return 0, nil // Excise might block on a flush; defer the work to the next call
	}

	levels, err := l.db.SSTables()
	if err != nil {
		return 0, err
	}

	for _, tables := range levels {
		for _, t := range tables {
			if last, err := parseRunKey(t.Largest.UserKey); err == nil && last < kept {
				end = max(end, last+1)
			}
		}
	}
	return end, nil
}
