package kv

import (
	"errors"
	"fmt"
	"io"

	"github.com/raftmark/raftmark/raft"
)

// Null is a state machine that discards every command and replies OK. Benchmarks compare against it to measure the cost
// of applying commands. Its only state is the applied index, which it persists if it has a directory.
type Null struct{ resident }

// NewNull returns a null state machine that persists nothing.
func NewNull() *Null { return &Null{} }

// OpenNull opens a null state machine in o.Dir.
func OpenNull(o MemOptions) (*Null, error) {
	o = o.WithDefaults()
	if err := o.open(); err != nil {
		return nil, err
	}

	m := NewNull()
	file, err := o.openState(func(r io.Reader) (raft.Index, error) {
		index, err := readNullState(r)
		m.applied = index
		return index, err
	})
	if err != nil {
		return nil, fmt.Errorf("open state machine: %w", err)
	}
	m.file = file
	return m, nil
}

// readNullState reads the stream of any kind of state machine, and returns only its index.
func readNullState(r io.Reader) (raft.Index, error) {
	index, _, err := readStream(r, func([]byte, []byte) error { return nil })
	if errors.Is(err, errNullState) {
		err = nil
	}
	return index, err
}

// Apply implements replica.Machine. If results is nil, it builds no replies.
func (m *Null) Apply(span raft.Span, results [][]byte) error {
	checkResults(span, results)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.advance(span); err != nil || results == nil {
		return err
	}
	replies := make([]byte, len(span.Entries))
	for i := range span.Entries {
		results[i] = nil
		if span.Entries[i].Kind == raft.EntryCommand {
			results[i] = appendOK(replies[i : i : i+1])
		}
	}
	return nil
}

// Read replies OK, as Apply does.
func (m *Null) Read([]byte) ([]byte, error) {
	if _, err := m.Applied(); err != nil {
		return nil, err
	}
	return appendOK(nil), nil
}

// Snapshot implements replica.Machine.
func (m *Null) Snapshot() (raft.View, error) {
	index, err := m.Applied()
	if err != nil {
		return nil, err
	}
	return nullView{machine: m, index: index}, nil
}

// nullView is a snapshot view of a [Null]. It holds only the applied index.
type nullView struct {
	machine *Null
	index   raft.Index
}

// Index implements raft.View.
func (v nullView) Index() raft.Index { return v.index }

// Persist implements raft.View. Without a directory it writes nothing.
func (v nullView) Persist() error {
	if err := v.machine.log.wait(v.index); err != nil || v.machine.file == nil {
		return err
	}
	return v.machine.file.Save(v.index, v.Stream)
}

// Written implements raft.View. It returns 0, because the file holds only an index.
func (v nullView) Written() int { return 0 }

// Stream implements raft.View. It writes an empty state, marked so that the other state machines reject it.
func (v nullView) Stream(write func([]byte) error) error {
	return newStreamWriter(v.index, write).end([]byte(nullCount))
}

// Close implements raft.View.
func (v nullView) Close() error { return nil }

// Restore implements replica.Machine. It reads the whole state, and keeps its index.
func (m *Null) Restore(index raft.Index, r io.Reader) error {
	got, err := readNullState(r)
	if err == nil && got != index {
		err = malformed("state of %d, want %d", got, index)
	}
	if err == nil {
		err = m.keep(index, nullView{index: index}.Stream)
	}
	if err != nil {
		return fmt.Errorf("restore state machine: %w", err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.applied = index
	return nil
}

// Dump never calls yield, because there are no keys.
func (m *Null) Dump(func(key, value []byte) error) (raft.Index, error) { return m.Applied() }

// Hash returns the hash of an empty state.
func (m *Null) Hash() (raft.Index, Hash, error) { return hash(m.Dump) }
