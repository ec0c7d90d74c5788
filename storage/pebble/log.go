package pebble

import (
	"errors"
	"fmt"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/runs"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// Log is a raft log on Pebble. It implements replica.Log. It stores entries in runs, which are groups of consecutive
// entries under one key.
type Log struct {
	options storage.Options
	tuning  tuning
	claim   *storage.Claim // nil if opened with OpenFS
	failure *storage.Failure
	fs      vfs.FS // a FailStopFS, which reports write errors only to failure
	readers sync.WaitGroup

	closing       chan struct{}
	priming       sync.WaitGroup
	primePanicked bool // valid only after priming.Wait returns

	// mu serializes writes and guards the fields below.
	mu        sync.RWMutex
	db        *pebble.DB
	closed    bool
	panicked  bool // Pebble panicked and may still hold its locks, so it must not be called again
	loaded    bool
	unprimed  bool // the WAL prefill is pending, and starts with the first appended entry
	state     raft.LogState
	end       watermark.End // end of the last batch
	lowest    raft.Index    // lower bound on the first index of any run. Invariant: lowest <= state.First.Index+1
	forgotten raft.Index    // Log.forget has deleted the memtable-only runs below this index; initially 0
	inMemory  raft.Index    // runs from this index on are only in the active memtable

	filter      flushFilter
	walsSeen    uint64    // value of filter.wals at the last noteMemtable
	compactedAt [3]uint64 // its values at the most recent compactions, oldest first

	watermark *watermark.Watermark // set by Load

	// Buffers that Append reuses.
	spans  []raft.Span
	cutter runs.Cutter
}

// Failure returns the storage.Failure that records the first error in a write, a read or Pebble's background work.
func (l *Log) Failure() *storage.Failure { return l.failure }

// Incarnation returns the number of times that the data directory has been opened, including this time. It is 0 with
// OpenFS.
func (l *Log) Incarnation() uint64 {
	if l.claim == nil {
		return 0
	}
	return l.claim.Incarnation()
}

// Claim returns the exclusive claim on the data directory, which Close releases. It is nil with OpenFS.
func (l *Log) Claim() *storage.Claim { return l.claim }

// usable returns an error if Pebble must not be called. mu must be held.
func (l *Log) usable() error {
	invariant.Check(l.loaded || l.closed, "raft log used before Load")
	switch {
	case l.closed:
		return fmt.Errorf("raft log: %w", raft.ErrClosed)
	case l.panicked:
		return l.failure.Get()
	}
	return nil
}

// writable is like usable, but also returns the sticky error. mu must be held.
func (l *Log) writable() error {
	if err := l.usable(); err != nil {
		return err
	}
	return l.failure.Get()
}

// guard calls Pebble and records a panic; see storage.Failure.Guard. mu must be held.
func (l *Log) guard(call func() error) error {
	err, panicked := l.failure.Guard(call)
	l.panicked = l.panicked || panicked
	return err
}

// Append implements replica.Log.
func (l *Log) Append(hs *raft.HardState, spans []raft.Span) (wait func() error, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, err
	}

	p, err := runs.NewPlan(l.state, hs, spans, l.spans)
	if err != nil {
		return nil, fmt.Errorf("append to log: %w", err)
	}
	l.spans = p.Spans
	defer clear(p.Spans)

	if hs == nil && len(p.Spans) == 0 {
		return func() error { return nil }, nil
	}

	filtered := len(p.Spans) > 0 && l.compactsOften()
	batch, e, err := l.build(hs, p, filtered)
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("append to log: %w", err))
	}

	next := l.state.HardState
	if hs != nil {
		next = *hs
	}

	if filtered {
		l.filter.appending.Store(uint64(p.Spans[0].Prev.Index + 1))
		defer l.filter.appending.Store(0)
	}
	wait, err = l.commit(batch, l.options.Sync == storage.SyncFsync, watermark.NewMark(e, next))
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("append to log: %w", err))
	}

	l.noteMemtable(p)
	if len(p.Spans) > 0 {
		l.primeLater()
	}

	l.state.Last = p.Last
	l.state.HardState = next
	return wait, nil
}

// commit applies batch. m describes the log after the batch. If synced is set, the returned wait function blocks until
// the WAL is synced and, if the vote changed, until the watermark file is synced. mu must be held.
//
// Pebble marks ApplyNoSyncWait as experimental. The alternative is to call Apply with Sync inside the wait function,
// which costs one sync per batch: a batch would be neither ordered nor visible until that function is called, and a
// second batch could not enter the WAL while the first syncs.
//
// The watermark may run ahead of an earlier batch's pending wait: with one WAL, everything below it is durable.
func (l *Log) commit(batch *pebble.Batch, synced bool, m watermark.Mark) (wait func() error, err error) {
	var otherWait func() error
	err = l.guard(func() (err error) {
		switch {
		case !synced:
			return l.db.Apply(batch, pebble.NoSync)
		case l.tuning.submit != nil:
			otherWait, err = l.tuning.submit(l.db, batch)
			return err
		}
		return l.db.ApplyNoSyncWait(batch, pebble.Sync)
	})

	// Pebble reports WAL errors only to its logger.
	if err = errors.Join(err, l.failure.Get()); err != nil {
		return nil, err
	}

	urgent := m.HardState() != watermark.NewMark(m.End, l.state.HardState).HardState()
	l.end = m.End
	if !synced {
		return func() error { return nil }, batch.Close()
	}

	w := l.watermark
	if otherWait != nil {
		return func() error { return errors.Join(otherWait(), w.Note(m, urgent)) }, nil
	}

	return func() error {
		if err := batch.SyncWait(); err != nil {
			return l.failure.Set(fmt.Errorf("sync log: %w", err))
		}
		if err := batch.Close(); err != nil {
			return l.failure.Set(fmt.Errorf("release log batch: %w", err))
		}
		// An earlier failure may have left a hole before this batch.
		if err := l.failure.Get(); err != nil {
			return err
		}
		return w.Note(m, urgent)
	}, nil
}

// Close implements replica.Log.
func (l *Log) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return fmt.Errorf("raft log: %w", raft.ErrClosed)
	}

	l.closed = true
	panicked := l.panicked
	l.mu.Unlock()

	close(l.closing)
	l.filter.resume()
	l.readers.Wait()
	if !panicked {
		l.priming.Wait()
		panicked = l.primePanicked
	}

	var err error
	if !panicked {
		err, _ = l.failure.Guard(l.db.Close) // syncs all appends
	}

	err = errors.Join(err, l.closeWatermark(err == nil && !panicked))
	if err == nil {
		err = l.failure.Get() // FailStopFS hides write errors from Pebble, so its Close does not return them
	}

	if l.claim != nil {
		err = errors.Join(err, l.claim.Close())
	}
	if err != nil {
		return fmt.Errorf("close raft log: %w", err)
	}
	return nil
}

// closeWatermark closes the watermark. synced means that Pebble has made all appends durable.
func (l *Log) closeWatermark(synced bool) error {
	if l.watermark == nil {
		return nil
	}
	var last *watermark.Mark
	if synced && l.failure.Get() == nil {
		m := watermark.NewMark(l.end, l.state.HardState)
		last = &m
	}
	return l.watermark.Close(last)
}
