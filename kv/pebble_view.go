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

// pebbleView is a view of a machine on Pebble: a snapshot of the engine. An open snapshot costs the disk
// space of what was overwritten since; an open iterator keeps the tables in memory of its time too, so
// there is none before Stream.
type pebbleView struct {
	machine *Pebble
	index   raft.Index
	ending  atomic.Bool // the machine closes

	mu      sync.Mutex // one call at a time
	closed  bool
	written int

	// engineMu is held to make and to close what follows; it is taken after the machine's mu.
	engineMu sync.Mutex
	snapshot *pebble.Snapshot // nil when closed
	pinned   *pebble.Iterator // nil until a Restore; set while the machine's mu is held for writing
}

// Snapshot implements replica.Machine. It copies nothing.
func (m *Pebble) Snapshot() (raft.View, error) {
	if err := m.enter(); err != nil {
		return nil, err
	}
	defer m.mu.RUnlock()
	v := &pebbleView{machine: m, index: raft.Index(m.applied.Load()), snapshot: m.db.NewSnapshot()}
	m.viewsMu.Lock()
	defer m.viewsMu.Unlock()
	m.views = append(m.views, v)
	return v, nil
}

// Index implements raft.View.
func (v *pebbleView) Index() raft.Index { return v.index }

// Persist implements raft.View: it has the engine write what is in memory to tables. Apply goes on meanwhile.
func (v *pebbleView) Persist() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	m := v.machine
	if err := m.enter(); err != nil {
		return err
	}
	defer m.mu.RUnlock()
	if raft.Index(m.durable.Load()) >= v.index {
		return nil
	}
	// Whatever was applied by now is in the tables that are written.
	applied := m.applied.Load()
	if err := m.engine(m.db.Flush); err != nil {
		return fmt.Errorf("persist state machine at %d: %w", v.index, err)
	}
	m.durable.Store(max(m.durable.Load(), applied))
	v.written = int(m.flushed.Swap(0))
	return nil
}

// Written implements raft.View: it is what was written to tables, but not what merging them costs.
func (v *pebbleView) Written() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.written
}

// Stream implements raft.View.
func (v *pebbleView) Stream(write func([]byte) error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return raft.ErrClosed
	}
	w := newStreamWriter(v.index, write)
	for from := []byte{prefixData}; from != nil; {
		var err error
		if from, err = v.streamBatch(w, from); err != nil {
			return err
		}
	}
	return w.finish()
}

// streamBatchBytes is how much Stream reads from one iterator. An iterator keeps every table that existed when it was
// opened on the disk, and a stream lasts as long as a follower takes to receive it.
const streamBatchBytes = 16 << 20

// streamBatch writes about streamBatchBytes of records, starting at the key from. It returns the next key, or nil at
// the end.
func (v *pebbleView) streamBatch(w *streamWriter, from []byte) (next []byte, err error) {
	m := v.machine
	if err := m.enter(); err != nil {
		return nil, err
	}
	iter, pinned := v.pinned, v.pinned != nil
	if !pinned {
		iter, err = v.newIter()
	}
	m.mu.RUnlock()
	if err != nil {
		return nil, err
	}
	var stopped error // by the reader of the stream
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
			if stopped = raft.ErrClosed; !v.ending.Load() {
				stopped = w.record(iter.Key(), value)
			}
		}
		return iter.Error()
	})
	return next, errors.Join(stopped, err)
}

func (v *pebbleView) newIter() (iter *pebble.Iterator, err error) {
	err = v.machine.engine(func() (err error) {
		iter, err = v.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{prefixData}, UpperBound: []byte{prefixEnd}})
		return err
	})
	return iter, err
}

// pin opens an iterator that outlasts a Restore, which the engine's snapshot does not. The caller holds the machine's
// mu for writing.
func (v *pebbleView) pin() (err error) {
	v.engineMu.Lock()
	defer v.engineMu.Unlock()
	if v.snapshot != nil && v.pinned == nil {
		v.pinned, err = v.newIter()
	}
	return err
}

// EstimateStreamBytes implements replica.StreamableView. It adds up the tables that have no table below them, so it
// counts no key twice and tends to be too low.
func (v *pebbleView) EstimateStreamBytes() uint64 {
	levels, err := v.machine.levels()
	if err != nil {
		return 0 // Stream reports the error
	}
	var size uint64
	var counted []tableSpan
	for _, level := range slices.Backward(levels) {
		for _, t := range level {
			if !slices.ContainsFunc(counted, t.overlaps) {
				counted, size = append(counted, t), size+t.bytes
			}
		}
	}
	return size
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
	if m.panicked.Load() {
		return nil
	}
	err, _ := m.failure.Guard(func() (err error) {
		if v.pinned != nil {
			err = v.pinned.Close()
		}
		return errors.Join(err, v.snapshot.Close())
	})
	v.snapshot, v.pinned = nil, nil
	return err
}
