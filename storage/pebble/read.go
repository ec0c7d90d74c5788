package pebble

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
)

// read implements Read, but does not make errors sticky.
func (l *Log) read(after, upto raft.Index, bytesMax int) (span raft.Span, err error) {
	iter, first, err := l.startRead(after, upto)
	if err != nil {
		return raft.Span{}, fmt.Errorf("read log (%d, %d]: %w", after, upto, err)
	}
	defer l.readers.Done()

	err, _ = l.failure.Guard(func() (err error) {
		defer func() { err = errors.Join(err, iter.Close()) }()
		span, err = l.collect(iter, after, upto, bytesMax)
		return err
	})
	if err != nil {
		return raft.Span{}, fmt.Errorf("read log (%d, %d]: %w", after, upto, markCorrupt(err))
	}

	if after == first.Index && span.Prev != first {
		return raft.Span{}, fmt.Errorf("read log (%d, %d]: %w", after, upto,
			corrupt("log begins after %v, its first run after %v", first, span.Prev))
	}
	return span, nil
}

// startRead checks the range, increments l.readers, and returns an iterator over the current log.
func (l *Log) startRead(after, upto raft.Index) (*pebble.Iterator, raft.EntryID, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()

	if err := l.usable(); err != nil {
		return nil, raft.EntryID{}, err
	}
	if after < l.state.First.Index {
		return nil, raft.EntryID{}, fmt.Errorf("log begins after %v: %w", l.state.First, raft.ErrCompacted)
	}
	if upto > l.state.Last.Index || after >= upto {
		return nil, raft.EntryID{}, fmt.Errorf("log ends at %v: %w", l.state.Last, raft.ErrOutOfRange)
	}

	iter, err := l.runs()
	if err != nil {
		return nil, raft.EntryID{}, err
	}

	l.readers.Add(1)
	return iter, l.state.First, nil
}

// runs returns an iterator over all runs. A run is a group of consecutive entries stored under one key.
func (l *Log) runs() (*pebble.Iterator, error) {
	return l.db.NewIter(&pebble.IterOptions{LowerBound: []byte{prefixRun}, UpperBound: runsEnd()})
}

// collect reads the entries (after, upto], or as many as fit in bytesMax.
func (l *Log) collect(iter *pebble.Iterator, after, upto raft.Index, bytesMax int) (raft.Span, error) {
	r := runs.NewReading(after, upto, bytesMax)
	for valid := iter.SeekLT(runKey(after + 2)); valid; valid = iter.Next() {
		h, entries, err := decodeRun(iter)
		if err != nil {
			return raft.Span{}, err
		}
		if r.Next() < h.first || r.Next() > h.last() {
			break
		}
		if done, err := r.Add(h.prev(), entries); done || err != nil {
			return r.Span(), err
		}
	}

	missing := corrupt("no run holds entry %d", r.Next())
	if uint64(r.Next()) < l.filter.below.Load() {
		missing = fmt.Errorf("entry %d was dropped during the read: %w", r.Next(), raft.ErrCompacted)
	}
	return raft.Span{}, cmp.Or(iter.Error(), missing)
}

// decodeRun verifies and decodes the run at iter. The result does not alias iter's memory.
func decodeRun(iter *pebble.Iterator) (runHeader, []raft.Entry, error) {
	value, err := iter.ValueAndErr()
	if err != nil {
		return runHeader{}, nil, err
	}

	h, encoded, err := openRun(iter.Key(), value)
	if err != nil {
		return runHeader{}, nil, err
	}

	entries, err := decodeEntries(h, bytes.Clone(encoded))
	return h, entries, err
}

// decodeEntries decodes the entries of a run. They alias encoded.
func decodeEntries(h runHeader, encoded []byte) ([]raft.Entry, error) {
	entries, err := raft.DecodeEntries(encoded, h.count)
	if err != nil {
		return nil, corrupt("run at %d: %v", h.first, err)
	}
	if got := entries[len(entries)-1].Term; got != h.lastTerm {
		return nil, corrupt("run at %d: last term %d, header says %d", h.first, got, h.lastTerm)
	}
	return entries, nil
}

// visitRun verifies the run that holds the entry at index, which must be in the log, and passes it to visit. encoded is
// valid only during that call. mu must be held.
func (l *Log) visitRun(index raft.Index, visit func(h runHeader, encoded []byte) error) (err error) {
	iter, err := l.runs()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, iter.Close()) }()
	if !iter.SeekLT(runKey(index + 1)) {
		return cmp.Or(iter.Error(), corrupt("no run holds entry %d", index))
	}

	value, err := iter.ValueAndErr()
	if err != nil {
		return err
	}
	h, encoded, err := openRun(iter.Key(), value)
	if err != nil {
		return err
	}
	if index < h.first || index > h.last() {
		return corrupt("found run (%d, %d], want entry %d", h.first-1, h.last(), index)
	}
	return visit(h, encoded)
}

// Read implements replica.Log. An I/O error or corruption is sticky, like a write error, because an unreadable log may
// not survive a restart.
func (l *Log) Read(after, upto raft.Index, bytesMax int) (raft.Span, error) {
	span, err := l.read(after, upto, bytesMax)
	if err != nil && !isCallerError(err) {
		_ = l.failure.Set(err)
	}
	return span, err
}

// isCallerError reports whether err is caused by the request and not by the disk.
func isCallerError(err error) bool {
	return errors.Is(err, raft.ErrCompacted) || errors.Is(err, raft.ErrOutOfRange) || errors.Is(err, raft.ErrClosed)
}
