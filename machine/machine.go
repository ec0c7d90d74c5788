package machine

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/statefile"
)

// State is the application state to replicate. A [Machine] never calls its methods concurrently.
type State interface {
	// Apply executes a command and returns the result for the proposer. Neither slice may be modified afterwards.
	Apply(command []byte) (result []byte)
	// Save serializes the whole state.
	Save() ([]byte, error)
	// Load replaces the state with one that Save returned.
	Load(saved []byte) error
}

// KindReporter is a [State] or a replica.Machine that names its kind. Nodes of package server refuse peers of a
// different kind.
type KindReporter interface {
	// Kind returns the name of the program and the version of its commands, as in "counter/1".
	Kind() string
}

var _ KindReporter = (*Machine)(nil)

// Machine adapts a [State] to replica.Machine. Create it with [Open].
type Machine struct {
	mu      sync.Mutex
	state   State
	applied raft.Index
	closed  bool
	file    *statefile.File
}

// Open returns a state machine that persists s in dir, and loads any state that is already there. It creates dir if
// needed. The directory must not be shared.
func Open(dir string, s State) (*Machine, error) {
	if dir == "" || s == nil {
		return nil, fmt.Errorf("open state machine: dir = %q, state = %v: want both", dir, s)
	}
	if err := storage.MakeDir(dir); err != nil {
		return nil, fmt.Errorf("open state machine: %w", err)
	}
	m := &Machine{state: s}
	var err error
	if m.file, err = statefile.Open(datafiles.New(pebble.SystemFS(), dir), dir, m.load); err != nil {
		return nil, fmt.Errorf("open state machine: %w", err)
	}
	return m, nil
}

// Failure returns the storage.Failure that records the first persistence error.
func (m *Machine) Failure() *storage.Failure { return m.file.Failure() }

// Kind returns the kind of the State, or "" if the State is not a [KindReporter].
func (m *Machine) Kind() string {
	if named, ok := m.state.(KindReporter); ok {
		return named.Kind()
	}
	return ""
}

// Read calls the given function while no command is being applied. The function may read the state, but must not retain
// references into it. The read is linearizable if the caller has first waited for replica.Replica.ReadIndex.
func (m *Machine) Read(look func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	look()
}

func (m *Machine) usable() error {
	if m.closed {
		return fmt.Errorf("state machine: %w", raft.ErrClosed)
	}
	return nil
}

// Applied implements replica.Machine.
func (m *Machine) Applied() (raft.Index, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.applied, m.usable()
}

// Apply implements replica.Machine.
func (m *Machine) Apply(span raft.Span, results [][]byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()

	if err := m.usable(); err != nil {
		return err
	}

	invariant.Check(span.Prev.Index == m.applied, "span after %v applied at %d", span.Prev, m.applied)
	for i := range span.Entries {
		if span.Entries[i].Kind != raft.EntryCommand {
			continue
		}
		if result := m.state.Apply(span.Entries[i].Data); results != nil {
			results[i] = result
		}
	}

	m.applied = span.LastIndex()
	return nil
}

// Snapshot implements replica.Machine. It serializes the whole state in memory.
func (m *Machine) Snapshot() (raft.View, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.usable(); err != nil {
		return nil, err
	}
	saved, err := m.save()
	if err != nil {
		return nil, err
	}
	return &view{machine: m, index: m.applied, saved: saved}, nil
}

// save returns a copy of the serialized state, because Save may return memory that later commands modify.
func (m *Machine) save() ([]byte, error) {
	saved, err := m.state.Save()
	if err != nil {
		return nil, fmt.Errorf("save the state: %w", err)
	}
	return bytes.Clone(saved), nil
}

// Restore implements replica.Machine: the new state is durable when it returns.
func (m *Machine) Restore(index raft.Index, r io.Reader) error {
	saved, err := io.ReadAll(r)
	if err != nil {
		return fmt.Errorf("restore state machine: %w", err)
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	if err := m.usable(); err != nil {
		return err
	}

	before, err := m.save()
	if err != nil {
		return err
	}
	if err = m.state.Load(saved); err == nil {
		err = m.file.Replace(index, (&view{index: index, saved: saved}).file)
	}
	if err != nil {
		return fmt.Errorf("restore state machine: %w", errors.Join(err, m.state.Load(before)))
	}

	m.applied = index
	return nil
}

// Close implements replica.Machine.
func (m *Machine) Close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	err := m.usable()
	m.closed = true
	return err
}

// view implements raft.View. It holds a serialized copy of the state.
type view struct {
	machine *Machine
	index   raft.Index
	saved   []byte
}

// Index implements raft.View.
func (v *view) Index() raft.Index { return v.index }

// Persist implements raft.View.
func (v *view) Persist() error { return v.machine.file.Save(v.index, v.file) }

// Written implements raft.View.
func (v *view) Written() int { return len(v.saved) }

// Stream implements raft.View.
func (v *view) Stream(write func([]byte) error) error { return write(v.saved) }

// EstimateStreamBytes implements replica.StreamableView.
func (v *view) EstimateStreamBytes() uint64 { return uint64(len(v.saved)) }

// Close implements raft.View.
func (v *view) Close() error { return nil }

// The format of the file.
const (
	magic       = "rmstate"
	version     = 1
	headerBytes = len(magic) + 1 + 8
)

func castagnoli() *crc32.Table { return crc32.MakeTable(crc32.Castagnoli) }

// file passes the contents of the state file to the given write function.
func (v *view) file(write func([]byte) error) error {
	header := binary.LittleEndian.AppendUint64(append([]byte(magic), version), uint64(v.index))
	sum := crc32.Update(crc32.Checksum(header, castagnoli()), castagnoli(), v.saved)
	for _, piece := range [][]byte{header, v.saved, binary.LittleEndian.AppendUint32(nil, sum)} {
		if err := write(piece); err != nil {
			return err
		}
	}
	return nil
}

// load verifies a state file and loads its state.
func (m *Machine) load(r io.Reader) (raft.Index, error) {
	text, err := io.ReadAll(r)
	if err != nil {
		return 0, err
	}
	if err := checkVersion("state", text); err != nil {
		return 0, err
	}
	end := len(text) - 4
	if end < headerBytes || !bytes.HasPrefix(text, []byte(magic)) ||
		binary.LittleEndian.Uint32(text[end:]) != crc32.Checksum(text[:end], castagnoli()) {
		return 0, fmt.Errorf("%w: invalid header or checksum in a state file of %d bytes", storage.ErrCorrupt, len(text))
	}
	m.applied = raft.Index(binary.LittleEndian.Uint64(text[headerBytes-8:]))
	return m.applied, m.state.Load(text[headerBytes:end:end])
}

// CheckFormat returns an error that wraps storage.ErrFormat if the state in dir has an unknown format version. It
// writes nothing. [Open] handles a missing or corrupt file.
func CheckFormat(dir string) error {
	path := filepath.Join(dir, statefile.Name)
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }()
	head, _ := io.ReadAll(io.LimitReader(file, int64(headerBytes)))
	return checkVersion("state in "+path, head)
}

func checkVersion(what string, text []byte) error {
	if rest, ok := bytes.CutPrefix(text, []byte(magic)); ok && len(rest) > 0 && rest[0] != version {
		return &storage.FormatError{What: what, Found: int(rest[0]), Known: version}
	}
	return nil
}
