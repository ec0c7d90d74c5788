package kv

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/raftmark/raftmark/raft"
)

// pebbleView is a point-in-time view of a [Pebble] state machine. It is a snapshot of the Pebble engine, taken once the
// cache is flushed up to the view's index. An open snapshot retains overwritten values on disk. An open iterator also
// retains whole tables, so the view opens no iterator until it needs one.
type pebbleView struct {
	machine *Pebble
	flush   *flush
	closing atomic.Bool // the state machine is closing

	mu      sync.Mutex // serializes calls
	closed  bool
	written int

	// engineMu guards creating and closing the fields below. It is acquired after Pebble.mu.
	engineMu sync.Mutex
	released bool
	snapshot *pebble.Snapshot // nil until the flush has succeeded, and after Close
	pinned   *pebble.Iterator // set by Restore, with Pebble.mu write-locked; otherwise nil
}

// Snapshot implements replica.Machine. It copies nothing, and starts a flush.
func (m *Pebble) Snapshot() (raft.View, error) {
	v, err := m.view()
	if err != nil {
		return nil, err
	}
	return v, nil
}

func (m *Pebble) view() (*pebbleView, error) {
	if err := m.enter(); err != nil {
		return nil, err
	}
	defer m.mu.RUnlock()

	m.cacheMu.Lock()
	v := &pebbleView{machine: m, flush: m.startFlush()}
	if len(m.flushes) == 0 {
		v.attach()
	} else {
		v.flush.views = append(v.flush.views, v)
	}
	m.cacheMu.Unlock()

	m.viewsMu.Lock()
	defer m.viewsMu.Unlock()

	m.views = append(m.views, v)
	return v, nil
}

// attach takes the engine snapshot. The engine's state must be at the view's index.
func (v *pebbleView) attach() {
	v.engineMu.Lock()
	defer v.engineMu.Unlock()
	if !v.released {
		v.snapshot = v.machine.db.NewSnapshot()
	}
}

// Index implements raft.View.
func (v *pebbleView) Index() raft.Index { return v.flush.index }

// Persist implements raft.View. It waits for the view's flush, without blocking Apply.
func (v *pebbleView) Persist() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	m := v.machine
	if err := m.enter(); err != nil {
		return err
	}
	m.mu.RUnlock()
	if err := m.await(v.flush); err != nil {
		return fmt.Errorf("persist state machine at %d: %w", v.Index(), err)
	}
	v.written = int(m.flushed.Swap(0))
	return nil
}

// Written implements raft.View. It counts the bytes flushed to tables, but not compactions.
func (v *pebbleView) Written() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.written
}

// Stream implements raft.View.
func (v *pebbleView) Stream(write func([]byte) error) error {
	w := newStreamWriter(v.Index(), write)
	if err := v.records(w.record); err != nil {
		return err
	}
	return w.finish()
}

// records calls yield for every record, in order.
func (v *pebbleView) records(yield func(key, value []byte) error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return raft.ErrClosed
	}
	v.machine.procs.Borrow()
	defer v.machine.procs.Return()
	done := v.machine.backlog.suspendPacing()
	err := v.machine.await(v.flush)
	done()
	for from := []byte{prefixData}; err == nil && from != nil; {
		from, err = v.streamBatch(yield, from)
	}
	return err
}

// streamBatchBytes is how much Stream reads before it opens a new iterator. An iterator prevents the deletion of all
// tables that existed when it was opened, and sending a stream to a follower can take a long time.
const streamBatchBytes = 16 << 20

// streamBatch yields about streamBatchBytes of records, starting at the given key. It returns the next key, or nil at
// the end.
func (v *pebbleView) streamBatch(yield func(key, value []byte) error, from []byte) (next []byte, err error) {
	m := v.machine
	if err := m.enter(); err != nil {
		return nil, err
	}

	iter := v.pinned
	pinned := v.pinned != nil
	if !pinned {
		iter, err = v.newIter()
	}
	m.mu.RUnlock()
	if err != nil {
		return nil, err
	}

	var stopped error // error that stops the stream
	err = m.engine(func() (err error) {
		if !pinned {
			defer func() { err = errors.Join(err, iter.Close()) }()
		}

		for valid, size := iter.SeekGE(from), 0; valid && stopped == nil; valid = iter.Next() {
			if size >= streamBatchBytes {
				next = slices.Clone(iter.Key())
				break
			}
			value, err := iter.ValueAndErr()
			if err != nil {
				return err
			}
			size += len(iter.Key()) + len(value)
			stopped = raft.ErrClosed
			if !v.closing.Load() {
				stopped = yield(iter.Key(), value)
			}
		}

		return iter.Error()
	})

	return next, errors.Join(stopped, err)
}

// newIter does no I/O. It bypasses Pebble.engine, which can return a background error although the iterator is open.
func (v *pebbleView) newIter() (*pebble.Iterator, error) {
	return v.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{prefixData}, UpperBound: []byte{prefixEnd}})
}

// pin opens an iterator to preserve the view across a Restore, which an engine snapshot does not survive. Pebble.mu
// must be write-locked.
func (v *pebbleView) pin() (err error) {
	v.engineMu.Lock()
	defer v.engineMu.Unlock()
	if v.snapshot != nil && v.pinned == nil {
		v.pinned, err = v.newIter()
	}
	return err
}

// EstimateStreamBytes implements replica.StreamableView. It sums the sizes of tables that do not overlap each other,
// starting at the bottom level, and their share of the level's values in blob files. No key is counted twice, so the
// estimate tends to be low.
func (v *pebbleView) EstimateStreamBytes() uint64 {
	defer v.machine.backlog.suspendPacing()()
	_ = v.flush.wait() // Stream reports the error
	levels, err := v.machine.levels()
	if err != nil {
		return 0 // Stream reports the error
	}

	separated := v.machine.separatedPerTableByte()
	var size float64
	var counted []tableSpan
	for i, level := range slices.Backward(levels) {
		for _, t := range level {
			if !slices.ContainsFunc(counted, t.overlaps) {
				counted = append(counted, t)
				size += float64(t.bytes) * (1 + separated[i])
			}
		}
	}

	return uint64(size)
}

// separatedPerTableByte returns, for each level, the size of its values in blob files divided by that of its tables.
func (m *Pebble) separatedPerTableByte() (ratios [tableLevel + 1]float64) {
	if m.enter() != nil {
		return ratios
	}
	defer m.mu.RUnlock()

	_ = m.engine(func() error { // the error is sticky
		levels := &m.db.Metrics().Levels
		for i := range ratios {
			ratios[i] = float64(levels[i].EstimatedReferencesSize) / float64(max(1, levels[i].TablesSize))
		}
		return nil
	})
	return ratios
}

// Close implements raft.View.
func (v *pebbleView) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.closed {
		return raft.ErrClosed
	}

	v.closed = true
	m := v.machine
	m.viewsMu.Lock()
	m.views = slices.DeleteFunc(m.views, func(other *pebbleView) bool { return other == v })
	m.viewsMu.Unlock()

	v.engineMu.Lock()
	defer v.engineMu.Unlock()

	v.released = true
	if m.panicked.Load() || v.snapshot == nil {
		return nil
	}

	err, _ := m.failure.Guard(func() (err error) {
		if v.pinned != nil {
			err = v.pinned.Close()
		}
		return errors.Join(err, v.snapshot.Close())
	})

	v.snapshot = nil
	v.pinned = nil
	return err
}
