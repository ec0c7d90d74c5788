package kv

import (
	"fmt"
	"io"

	"github.com/raftmark/raftmark/raft"
)

// Mem is the in-memory state machine. With a directory, it starts from the state that it last persisted. Without one,
// it starts empty and persists nothing.
type Mem struct {
	resident
	execute executor
	state   *memState
}

// memState is the in-memory state: client data and session records.
type memState struct{ data, records *layered }

func newMemState() *memState { return &memState{data: newLayered(), records: newLayered()} }

// get implements state.
func (s *memState) get(key []byte) (value []byte, found bool, err error) {
	value, found = s.data.get(key)
	return value, found, nil
}

func (s *memState) size(key []byte) (valueBytes int, found bool, err error) {
	value, found := s.data.get(key)
	return len(value), found, nil
}

// set implements state.
func (s *memState) set(key, value []byte) error {
	s.data.set(key, owned(value))
	return nil
}

// owned copies a value. Without the copy, the value would keep its whole log entry in memory.
func owned(value []byte) []byte { return append([]byte{}, value...) }

// del implements state.
func (s *memState) del(key []byte, _ int) error {
	s.data.del(key)
	return nil
}

// setRecord implements state. It retains value.
func (s *memState) setRecord(key, value []byte) error {
	s.records.set(key, value)
	return nil
}

// delRecord implements state.
func (s *memState) delRecord(key []byte) error {
	s.records.del(key)
	return nil
}

// NewMem returns an empty in-memory state machine that persists nothing.
func NewMem() *Mem {
	m := &Mem{}
	m.replace(newMemState(), newSessionTable(), 0)
	return m
}

// OpenMem opens an in-memory state machine with the state last persisted in o.Dir, if there is one.
func OpenMem(o MemOptions) (*Mem, error) {
	o = o.WithDefaults()
	if err := o.open(); err != nil {
		return nil, err
	}
	m := NewMem()
	file, err := o.openState(m.load)
	if err != nil {
		return nil, fmt.Errorf("open state machine: %w", err)
	}
	m.file = file
	return m, nil
}

// load replaces the state with the stream in r.
func (m *Mem) load(r io.Reader) (raft.Index, error) {
	s, sessions, index, err := readMemState(r)
	if err == nil {
		m.replace(s, sessions, index)
	}
	return index, err
}

func readMemState(r io.Reader) (*memState, *sessionTable, raft.Index, error) {
	s := newMemState()
	index, sessions, err := readStream(r, func(key, value []byte) error {
		if key[0] == prefixData {
			s.data.set(key[1:], owned(value))
		} else {
			s.records.set(key, owned(value))
		}
		return nil
	})
	return s, sessions, index, err
}

func (m *Mem) replace(s *memState, sessions *sessionTable, index raft.Index) {
	m.state = s
	m.applied = index
	m.execute.state = s
	m.execute.sessions = sessions
}

// Apply implements replica.Machine. If results is nil, it builds no replies and skips read-only commands.
func (m *Mem) Apply(span raft.Span, results [][]byte) error {
	checkResults(span, results)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.advance(span); err != nil {
		return err
	}
	return m.execute.run(span, results)
}

// Read executes a command for which [ReadOnly] is true. It sees one consistent state that includes every Apply that has
// returned. It may be called concurrently with Apply, which it blocks.
func (m *Mem) Read(command []byte) ([]byte, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if err := m.usable(); err != nil {
		return nil, err
	}
	return read(m.state, command)
}

// Snapshot implements replica.Machine by returning a point-in-time view of the state. It copies nothing, unless an
// earlier view is still open and the state has changed since; then it copies the key table, but not the values. While a
// view is open, changes go to an overlay. Closing the last view merges the overlay in small steps, concurrently with
// Apply.
func (m *Mem) Snapshot() (raft.View, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.usable(); err != nil {
		return nil, err
	}
	v := &memView{machine: m, state: m.state, index: m.applied}
	v.data, v.dataEra = m.state.data.freeze()
	v.records, v.recordsEra = m.state.records.freeze()
	return v, nil
}

// Restore implements replica.Machine. With a directory, the new state is durable when it returns.
func (m *Mem) Restore(index raft.Index, r io.Reader) error {
	s, sessions, got, err := readMemState(r)
	if want := streamIndex(index, r); err == nil && got != want {
		err = malformed("state of %d, want %d", got, want)
	}
	if err == nil {
		err = m.keep(index, func(write func([]byte) error) error {
			return streamMaps(index, s.data.base, s.records.base, write)
		})
	}
	if err != nil {
		return fmt.Errorf("restore state machine: %w", err)
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	m.replace(s, sessions, index)
	return nil
}

// Dump calls yield for every client key in order, and returns the applied index of that state. yield must not retain
// key or value. Dump blocks Apply.
func (m *Mem) Dump(yield func(key, value []byte) error) (raft.Index, error) {
	return m.records(dataOnly(yield))
}

func (m *Mem) records(yield func(key, value []byte) error) (raft.Index, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.usable(); err != nil {
		return 0, err
	}
	err := sorted(m.state.data.all(), []byte{prefixData}, yield)
	if err == nil {
		err = sorted(m.state.records.all(), nil, yield)
	}
	if err != nil {
		return 0, err
	}
	return m.applied, nil
}

// Hash returns the hash of all records and their applied index.
func (m *Mem) Hash() (raft.Index, Hash, error) { return hash(m.records) }
