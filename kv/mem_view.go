package kv

import (
	"sync"

	"github.com/raftmark/raftmark/raft"
)

// memView is a point-in-time snapshot view of a [Mem].
type memView struct {
	machine             *Mem
	state               *memState
	index               raft.Index
	data, records       map[string][]byte // immutable while the view is open
	dataEra, recordsEra int

	mu      sync.Mutex // serializes calls
	closed  bool
	written int
}

// Index implements raft.View.
func (v *memView) Index() raft.Index { return v.index }

// Persist implements raft.View. Without a directory it writes nothing.
func (v *memView) Persist() error {
	if err := v.machine.log.wait(v.index); err != nil || v.machine.file == nil {
		return err
	}
	return v.machine.file.Save(v.index, func(write func([]byte) error) error {
		written := 0
		err := v.Stream(func(piece []byte) error {
			written += len(piece)
			return write(piece)
		})
		v.mu.Lock()
		v.written = written
		v.mu.Unlock()
		return err
	})
}

// Written implements raft.View. It returns the size of the whole state.
func (v *memView) Written() int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.written
}

// Stream implements raft.View.
func (v *memView) Stream(write func([]byte) error) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return raft.ErrClosed
	}
	return streamMaps(v.index, v.data, v.records, write)
}

// EstimateStreamBytes implements replica.StreamableView.
func (v *memView) EstimateStreamBytes() uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	var size uint64
	for key, value := range v.data {
		size += uint64(len(key) + len(value))
	}
	return size
}

func streamMaps(index raft.Index, data, records map[string][]byte, write func([]byte) error) error {
	w := newStreamWriter(index, write)
	if err := sorted(data, []byte{prefixData}, w.record); err != nil {
		return err
	}
	if err := sorted(records, nil, w.record); err != nil {
		return err
	}
	return w.finish()
}

// settleEntries is how many of the changes made while a view was open are merged into the base map per lock
// acquisition. It bounds how long Apply blocks.
const settleEntries = 1024

// Close implements raft.View.
func (v *memView) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()

	if v.closed {
		return raft.ErrClosed
	}

	v.closed = true
	v.data = nil
	v.records = nil
	v.machine.mu.Lock()
	v.state.data.release(v.dataEra)
	v.state.records.release(v.recordsEra)
	v.machine.mu.Unlock()

	for more := true; more; {
		v.machine.mu.Lock()
		more = v.state.data.settle(settleEntries) || v.state.records.settle(settleEntries)
		v.machine.mu.Unlock()
	}
	return nil
}
