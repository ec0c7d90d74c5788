package pebble

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
)

const (
	// flushCategory is the write category that Pebble uses for the output of flushes.
	flushCategory vfs.DiskWriteCategory = "pebble-memtable-flush"
	// flushDelayMax bounds how long a flush waits for log compactions. A log that fills its memtables more slowly gains
	// little by waiting, and would have two WALs to replay after a crash.
	flushDelayMax = 2 * time.Second
)

// flushFilter keeps runs out of the tables if they are compacted soon after their memtable became full. It delays the
// flush until then, and drops those runs from its output. A range deletion cannot do that, because it would be in the
// next memtable.
//
// Pebble has no compaction filter, but a merge operator may delete its key. A run that should pass the filter is
// therefore written as a merge operand. It is the only operand of its key, so Pebble's default operator reads it as a
// plain value.
type flushFilter struct {
	wals  atomic.Uint64 // number of WALs created, each with its own memtable
	below atomic.Uint64 // runs that start below this index are durably compacted
	// appending is the first index of the batch that is being committed, or 0 if the batch should delay no flush.
	appending atomic.Uint64

	mu      sync.Mutex
	until   raft.Index      // first index after the memtable whose flush is delayed
	delayed <-chan struct{} // closed at the end of that delay; nil unless a flush is delayed
	cancel  context.CancelFunc
	resumed time.Time // when a flush last stopped waiting
}

// rotated is called for each new WAL. It ends the current delay, so that at most one memtable waits. Only an append
// starts a new delay, and an explicit flush does not.
func (f *flushFilter) rotated() {
	f.wals.Add(1)
	f.resume()

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.until = raft.Index(f.appending.Load()); f.until != 0 {
		var ctx context.Context
		ctx, f.cancel = context.WithTimeout(context.Background(), flushDelayMax)
		f.delayed = ctx.Done()
	}
}

// compacted drops the runs that start below index from later flushes. Call it only when the log's new start is durable.
func (f *flushFilter) compacted(index raft.Index) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.below.Store(max(f.below.Load(), uint64(index)))
	if f.delayed != nil && index >= f.until {
		f.cancel()
	}
}

// resume ends the current delay.
func (f *flushFilter) resume() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.delayed != nil {
		f.cancel()
		f.delayed = nil
	}
}

// workBegan returns when a flush that Pebble started at the given time began to work.
func (f *flushFilter) workBegan(started time.Time) time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.resumed.After(started) {
		return f.resumed
	}
	return started
}

// merge implements pebble.Merge. Iterators call it too, so a compacted run can vanish during a read.
func (f *flushFilter) merge(key, value []byte) (pebble.ValueMerger, error) {
	if first, err := parseRunKey(key); err == nil && uint64(first) < f.below.Load() {
		return droppedRun{}, nil
	}
	return pebble.DefaultMerger.Merge(key, value)
}

// droppedRun is a pebble.DeletableValueMerger that deletes its key.
type droppedRun struct{}

func (droppedRun) MergeNewer([]byte) error                { return nil }
func (droppedRun) MergeOlder([]byte) error                { return nil }
func (droppedRun) Finish(bool) ([]byte, io.Closer, error) { return nil, nil, nil }

func (droppedRun) DeletableFinish(bool) (value []byte, deleted bool, closer io.Closer, err error) {
	return nil, true, nil, nil
}

// delayFS delays a flush when it creates a table. The first table holds the hard state, so no run has passed the filter
// by then, and Pebble holds no lock.
type delayFS struct {
	vfs.FS
	filter *flushFilter
	behind func(vfs.DiskWriteCategory) bool // more than one memtable awaits its flush
}

func (fs delayFS) Unwrap() vfs.FS { return fs.FS }

func (fs delayFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f := fs.filter
	f.mu.Lock()
	delayed := f.delayed
	f.mu.Unlock()

	if delayed != nil && category == flushCategory && !fs.behind(category) {
		<-delayed
		f.mu.Lock()
		if f.delayed == delayed {
			f.delayed = nil // the other tables of this flush are part of its work
		}
		f.resumed = time.Now()
		f.mu.Unlock()
	}
	return fs.FS.Create(name, category)
}

// compactsOften reports whether runs are likely to be compacted before the next memtable is full. Otherwise, a delay
// would only take the time that the flush needs for pacing. mu must be held.
func (l *Log) compactsOften() bool {
	const rotationsMax = 2 // since the oldest of the recent compactions
	oldest := l.compactedAt[0]
	return oldest != 0 && l.filter.wals.Load()-oldest <= rotationsMax && !l.tuning.filterOff
}
