package segments

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/runs"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// Log is a raft log stored in segment files. It implements replica.Log.
type Log struct {
	options storage.Options
	claim   *storage.Claim // nil if opened with OpenFS
	failure *storage.Failure
	fs      vfs.FS // a pebble.FailStopFS, which reports write errors only to failure
	base    vfs.FS // the file system that fs wraps

	// reading is read-locked by each read. Taking the write lock waits until reads have released their files.
	reading sync.RWMutex

	// mu serializes writes and guards the fields below.
	mu        sync.RWMutex
	closed    bool
	loaded    bool
	contents  contents
	segments  []*segment // in ascending order; the last is active
	writes    []writing  // files that may have unsynced records; the last is active
	allocator allocator
	batch     batch // reused between appends
	spans     []raft.Span
	cutter    runs.Cutter

	watermark *watermark.Watermark // set by Load

	// syncing serializes the fsyncs that the wait functions of appends perform.
	syncing sync.Mutex
	durable atomic.Uint64 // the sequence number up to which everything is synced
}

// Failure returns the storage.Failure that records the log's first error.
func (l *Log) Failure() *storage.Failure { return l.failure }

// Claim returns the exclusive claim on the data directory, which Close releases. It is nil with OpenFS.
func (l *Log) Claim() *storage.Claim { return l.claim }

// Incarnation returns the number of times that the data directory has been opened, including this time. It is 0 with
// OpenFS.
func (l *Log) Incarnation() uint64 {
	if l.claim == nil {
		return 0
	}
	return l.claim.Incarnation()
}

// usable returns an error if the log is closed. mu must be held.
func (l *Log) usable() error {
	invariant.Check(l.loaded || l.closed, "raft log used before Load")
	if l.closed {
		return fmt.Errorf("raft log: %w", raft.ErrClosed)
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

// Append implements replica.Log.
func (l *Log) Append(hs *raft.HardState, spans []raft.Span) (wait func() error, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, err
	}

	p, err := runs.NewPlan(l.contents.state, hs, spans, l.spans)
	if err != nil {
		return nil, fmt.Errorf("append to log: %w", err)
	}
	l.spans = p.Spans
	defer clear(p.Spans)

	if hs == nil && len(p.Spans) == 0 {
		return func() error { return nil }, nil
	}

	come := l.cutter.Cut(p.Spans)
	defer l.cutter.Clear()

	size := 0
	for _, r := range come {
		size += headerBytes + r.Bytes
	}

	l.begin(size)
	if hs != nil {
		l.batch.add(header{kind: kindHardState, last: l.contents.state.Last}, func(dst []byte) []byte {
			return appendHardState(dst, *hs)
		})
	}

	for _, r := range come {
		l.batch.add(header{kind: kindEntries, prev: r.Prev, last: r.Last}, r.AppendTo)
	}
	wait, err = l.write(l.options.Sync == storage.SyncFsync)
	if err != nil {
		return nil, l.failure.Set(fmt.Errorf("append to log: %w", err))
	}
	return wait, nil
}

// Close implements replica.Log.
func (l *Log) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return fmt.Errorf("raft log: %w", raft.ErrClosed)
	}

	l.closed = true
	l.mu.Unlock()

	l.allocator.end()
	err := l.sync(l.contents.end.Seq)
	l.reading.Lock() // wait for reads in progress
	defer l.reading.Unlock()

	var last *watermark.Mark
	if err == nil {
		m := watermark.NewMark(l.contents.end, l.contents.state.HardState)
		last = &m
	}

	if l.watermark != nil {
		err = errors.Join(err, l.watermark.Close(last))
	}

	for _, w := range l.writes {
		err = errors.Join(err, w.file.Close())
	}
	if err == nil {
		err = l.failure.Get()
	}

	if l.claim != nil {
		err = errors.Join(err, l.claim.Close())
	}
	if err != nil {
		return fmt.Errorf("close raft log: %w", err)
	}
	return nil
}
