package pebble

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/runs"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// Log is a raft log on Pebble. It implements replica.Log.
type Log struct {
	options storage.Options
	tuning  tuning
	claim   *storage.Claim // nil on a file system given by a test
	failure *storage.Failure
	fs      vfs.FS // FailStopFS
	readers sync.WaitGroup

	closing       chan struct{}
	priming       sync.WaitGroup
	primePanicked bool // read after priming.Wait

	// mu orders writes, and keeps the fields below.
	mu        sync.RWMutex
	db        *pebble.DB
	closed    bool
	panicked  bool // the engine may hold its locks for ever; do not call it
	loaded    bool
	unprimed  bool // the WALs are prefilled from the first entry on
	state     raft.LogState
	end       watermark.End // of the last batch
	lowest    raft.Index    // no run has a lower first index. Invariant: lowest <= state.First.Index+1
	forgotten raft.Index    // runs below it that were in memory only are deleted; 0 for none in this life
	inMemory  raft.Index    // runs from it on are in the memtable that is being filled, and in no table

	wals     *atomic.Uint64 // begun, each with a memtable of its own
	walsSeen uint64         // by noteMemtable

	watermark *watermark.Watermark // set by Load

	// Buffers of Append, reused.
	spans  []raft.Span
	cutter runs.Cutter
}

// Failure returns what keeps the first error of the log: of a write, of a read, or of the engine's own work.
func (l *Log) Failure() *storage.Failure { return l.failure }

// Incarnation returns how often the data folder has been opened, this time included. It is 0 on a file
// system given by a test.
func (l *Log) Incarnation() uint64 { return l.Life().Incarnation }

// Disk returns the id of the data folder, see storage.Claim. It is 0 on a file system given by a test.
func (l *Log) Disk() uint64 { return l.Life().Disk }

// Life returns what peers are told of this opening, see storage.Claim. It is zero on a file system given by a test.
func (l *Log) Life() storage.Life {
	if l.claim == nil {
		return storage.Life{}
	}
	return l.claim.Life()
}

// Claim returns the claim on the data folder, which the log closes; nil on a file system given by a test.
func (l *Log) Claim() *storage.Claim { return l.claim }

// Adoptions returns how often the data folder was claimed as a copy, see storage.Claim.
func (l *Log) Adoptions() uint64 {
	if l.claim == nil {
		return 0
	}
	return l.claim.Adoptions()
}

// usable returns why the engine must not be called, or nil. It needs mu.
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

// writable is usable, and no write has failed. It needs mu.
func (l *Log) writable() error {
	if err := l.usable(); err != nil {
		return err
	}
	return l.failure.Get()
}

// guard runs a call of the engine, see storage.Failure.Guard. It needs mu.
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
	batch, e, err := l.build(hs, p)
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("append to log: %w", err))
	}
	next := l.state.HardState
	if hs != nil {
		next = *hs
	}
	wait, err = l.commit(batch, l.options.Sync == storage.SyncFsync, watermark.NewMark(e, next))
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("append to log: %w", err))
	}
	l.noteMemtable(p)
	if len(p.Spans) > 0 {
		l.primeLater()
	}
	l.state.Last, l.state.HardState = p.Last, next
	return wait, nil
}

// commit hands batch to the engine, after which the log is as m says. With synced the returned wait ends when the WAL
// that carries it is synced, and, when the vote changed, the watermark. It needs mu.
//
// Note: ApplyNoSyncWait is marked experimental. The other way, Apply with Sync inside wait, gives one batch
// a sync: nothing is ordered or visible before the wait, and a second batch cannot enter the WAL during the
// sync of the first.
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
	// The engine reports an error of the WAL to its logger only.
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
	l.readers.Wait()
	if !panicked {
		l.priming.Wait()
		panicked = l.primePanicked
	}
	var err error
	if !panicked {
		err, _ = l.failure.Guard(l.db.Close) // it syncs what was appended
	}
	err = errors.Join(err, l.closeWatermark(err == nil && !panicked))
	if err == nil {
		err = l.failure.Get() // the engine tells of no failure while it closes, either
	}
	if l.claim != nil {
		err = errors.Join(err, l.claim.Close())
	}
	if err != nil {
		return fmt.Errorf("close raft log: %w", err)
	}
	return nil
}

// closeWatermark ends the watermark. With synced the engine has made durable all that was appended.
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
