package kv

import (
	"fmt"
	"sync"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/statefile"
)

// resident holds the fields and methods that the in-memory state machines, Mem and Null, share.
type resident struct {
	// mu guards the state. Reads take the read lock.
	mu      sync.RWMutex
	applied raft.Index
	closed  bool

	file *statefile.File // nil if the state machine has no directory
	log  logGate
}

// AwaitLog implements replica.WriteBackMachine.
func (m *resident) AwaitLog(await func(raft.Index) error) { m.log.await.Store(&await) }

func (m *resident) usable() error {
	if m.closed {
		return fmt.Errorf("state machine: %w", raft.ErrClosed)
	}
	return nil
}

// Applied implements replica.Machine.
func (m *resident) Applied() (raft.Index, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.applied, m.usable()
}

// Failure returns the storage.Failure that records the first persistence error, or nil if there is no directory.
func (m *resident) Failure() *storage.Failure { return m.file.Failure() }

// advance records that the entries of span are applied. The caller holds the lock.
func (m *resident) advance(span raft.Span) error {
	if err := m.usable(); err != nil {
		return err
	}
	invariant.Check(span.Prev.Index == m.applied, "span after %v applied at %d", span.Prev, m.applied)
	m.applied = span.LastIndex()
	return nil
}

// keep durably replaces the state file, if there is one.
func (m *resident) keep(index raft.Index, stream func(write func([]byte) error) error) error {
	if _, err := m.Applied(); err != nil || m.file == nil {
		return err
	}
	return m.file.Replace(index, stream)
}

// Close implements replica.Machine. It persists nothing.
func (m *resident) Close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.usable(); err != nil {
		return err
	}
	m.closed = true
	return nil
}
