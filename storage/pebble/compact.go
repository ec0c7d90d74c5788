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
	wait, err := l.startCompact(upto)
	if err != nil || wait == nil {
		return err
	}
	if err := wait(); err != nil {
		return fmt.Errorf("compact log: %w", err)
	}
	return l.drop()
}

// startCompact writes the new start of the log. It returns a nil wait function if there is nothing to do.
func (l *Log) startCompact(upto raft.Snapshot) (wait func() error, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, err
	}
	if !l.state.Changes(upto) {
		return nil, nil
	}

	begins := upto.Last == raft.EntryID{}
	matches := begins
	err = l.guard(func() (err error) {
		if !begins {
			matches, err = l.has(upto.Last)
		}
		return err
	})
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("compact log: %w", err))
	}
	if err := runs.CheckCompact(l.state, upto, matches); err != nil {
		return nil, fmt.Errorf("compact log: %w", err)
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
		err = errors.Join(err, l.forget(&b, upto.Last.Index))
	default:
		err = errors.Join(err, b.removeRuns(l.lowest, l.state.Last.Index+1))
	}

	e, endErr := b.finish(last)
	if err = errors.Join(err, endErr); err != nil {
		return nil, l.failure.Set(fmt.Errorf("compact log: %w", errors.Join(err, b.batch.Close())))
	}

	wait, err = l.commit(b.batch, true, watermark.NewMark(e, l.state.HardState))
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("compact log: %w", err))
	}

	l.state.First = upto.Last
	l.state.Configuration = upto.Configuration
	l.state.ConfigurationIndex = upto.ConfigurationIndex
	l.state.Last = last
	return wait, nil
}

// has reports whether the log contains id, which must be above state.First. mu must be held.
func (l *Log) has(id raft.EntryID) (bool, error) {
	if id.Index >= l.state.Last.Index {
		return id == l.state.Last, nil
	}
	h, entries, err := l.runOf(id.Index)
	if err != nil {
		return false, err
	}
	return entries[id.Index-h.first].Term == id.Term, nil
}

// drop durably removes the tables that hold only compacted runs. Remaining compacted runs are dropped by a later call,
// and skipped at the next open.
func (l *Log) drop() error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		return nil
	}
	if err := l.writable(); err != nil {
		return err
	}

	err := l.guard(func() error {
		end, err := l.droppable()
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

// droppable returns the index below which whole tables hold only compacted runs. It ignores memtables, because Pebble
// would have to flush them first. mu must be held.
func (l *Log) droppable() (end raft.Index, err error) {
	if l.db.Metrics().MemTable.Count >= memTablesMax {
		return 0, nil // Excise might block on a flush; defer the work to the next call
	}

	keep := l.state.First.Index + 1
	if l.state.First != l.state.Last {
		h, _, err := l.runOf(keep)
		if err != nil {
			return 0, err
		}
		keep = h.first
	}

	levels, err := l.db.SSTables()
	if err != nil {
		return 0, err
	}

	for _, tables := range levels {
		for _, t := range tables {
			if last, err := parseRunKey(t.Largest.UserKey); err == nil && last < keep {
				end = max(end, last+1)
			}
		}
	}
	return end, nil
}
