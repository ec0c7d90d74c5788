package pebble

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// Load implements replica.Log. If Open found the log to be invalid, Load returns that error.
func (l *Log) Load() (raft.LogState, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		return raft.LogState{}, fmt.Errorf("raft log: %w", raft.ErrClosed)
	}
	if err := l.failure.Get(); err != nil {
		return raft.LogState{}, err
	}
	if l.loaded {
		return l.state, nil
	}

	err := l.guard(func() error {
		if err := l.confirm(); err != nil {
			return err
		}
		if err := l.loadWatermark(); err != nil {
			return err
		}
		return l.noteCreated()
	})

	if err = errors.Join(err, l.failure.Get()); err != nil {
		return raft.LogState{}, l.failure.Set(fmt.Errorf("load log: %w", markCorrupt(err)))
	}

	l.loaded = true
	l.inMemory, l.walsSeen = l.state.Last.Index+1, l.filter.wals.Load() // Pebble has flushed the recovered data
	return l.state, nil
}

// load reads the whole log. It verifies all checksums, and checks that the runs (groups of entries stored under one
// key) are contiguous.
func (l *Log) load() (state raft.LogState, err error) {
	err = errors.Join(
		l.get(firstKey(), func(v []byte) error { return loadFirst(&state, v) }),
		l.get(hardStateKey(), func(v []byte) (err error) { state.HardState, err = openHardState(v); return err }),
		l.get(endKey(), func(v []byte) (err error) { l.end, err = openEnd(v); return err }))
	if err != nil {
		return raft.LogState{}, err
	}

	iter, err := l.runs()
	if err != nil {
		return raft.LogState{}, err
	}
	defer func() { err = errors.Join(err, iter.Close()) }()

	state.Last = state.First
	l.lowest = state.First.Index + 1
	if iter.First() {
		if l.lowest, err = parseRunKey(iter.Key()); err != nil {
			return raft.LogState{}, err
		}
	}

	valid, err := seekRun(iter, state.First)
	for ; valid && err == nil; valid = iter.Next() {
		var h runHeader
		h, err = checkRun(iter, state)
		state.Last = h.lastID()
	}

	if err = errors.Join(err, iter.Error()); err != nil {
		return raft.LogState{}, err
	}
	if l.end.Last != state.Last {
		return raft.LogState{}, corrupt("log ends at %v, its end record says %v", state.Last, l.end.Last)
	}
	if state.HardState.Commit > state.Last.Index {
		return raft.LogState{}, corrupt("log ends at %v, its hard state commits %d", state.Last, state.HardState.Commit)
	}
	return state, nil
}

// seekRun positions iter at the run that holds the first entry of the log. The argument first is the last compacted
// entry. Compacted runs that are not yet dropped may precede that run, and the last of them must end with the last
// compacted entry.
func seekRun(iter *pebble.Iterator, first raft.EntryID) (valid bool, err error) {
	if !iter.SeekLT(runKey(first.Index + 1)) {
		return iter.First(), iter.Error()
	}

	value, err := iter.ValueAndErr()
	if err != nil {
		return false, err
	}

	h, _, err := openRun(iter.Key(), value)
	switch {
	case err != nil:
		return false, err
	case h.last() > first.Index:
		return true, nil
	case h.lastID() != first:
		return false, corrupt("log begins after %v, the run before ends in %v", first, h.lastID())
	}
	return iter.Next(), iter.Error()
}

func loadFirst(state *raft.LogState, value []byte) error {
	first, err := openFirst(value)
	state.First = first.Last
	state.Configuration = first.Configuration
	state.ConfigurationIndex = first.ConfigurationIndex
	return err
}

// get calls open with the value of key, if it exists.
func (l *Log) get(key []byte, open func(value []byte) error) error {
	value, closer, err := l.db.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(open(value), closer.Close())
}

// checkRun verifies the run at iter, and checks that it directly follows state.Last.
func checkRun(iter *pebble.Iterator, state raft.LogState) (runHeader, error) {
	value, err := iter.ValueAndErr()
	if err != nil {
		return runHeader{}, err
	}

	h, _, err := openRun(iter.Key(), value)
	if err != nil {
		return runHeader{}, err
	}

	if h.lastTerm < h.prevTerm {
		return runHeader{}, corrupt("run at %d: term falls from %d to %d", h.first, h.prevTerm, h.lastTerm)
	}
	if h.prev() == state.Last {
		return h, nil
	}

	// Only the first run may start before state.Last, and only if the compacted prefix ends inside that run.
	if state.Last != state.First || h.first > state.First.Index || h.last() <= state.First.Index {
		return runHeader{}, corrupt("run after %v follows entry %v", h.prev(), state.Last)
	}

	_, entries, err := decodeRun(iter)
	if err != nil {
		return runHeader{}, err
	}
	if got := entries[state.First.Index-h.first].Term; got != state.First.Term {
		return runHeader{}, corrupt("log begins after %v, which has term %d", state.First, got)
	}
	return h, nil
}

// loadWatermark compares the loaded log with its watermark, the file that records how far the log was durable. All
// loaded data is durable, because Pebble has flushed the replayed WALs to tables.
func (l *Log) loadWatermark() (err error) {
	if l.tuning.watermarkOff {
		return nil
	}
	l.watermark, err = watermark.Open(watermark.Options{
		Log:     l.options,
		FS:      l.fs,
		Failure: l.failure,
		Created: l.created(),
		Lose:    l.lose,
	}, l.end, l.state.HardState)
	return err
}

// lose durably writes hs after the log has lost its tail. The sequence numbers of the lost batches are not reused.
func (l *Log) lose(hs raft.HardState, after watermark.End) (watermark.End, error) {
	l.state.HardState = hs
	b := builder{batch: l.db.NewBatch(), end: after}
	err := b.setHardState(hs)
	e, endErr := b.finish(l.state.Last)
	if err = errors.Join(err, endErr); err != nil {
		return watermark.End{}, errors.Join(err, b.batch.Close())
	}
	err = l.db.Apply(b.batch, pebble.Sync)
	if err = errors.Join(err, b.batch.Close(), l.failure.Get()); err != nil {
		return watermark.End{}, err
	}
	l.end = e
	return e, nil
}
