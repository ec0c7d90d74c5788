package replica_test

// This file implements the log, transport, state machine and snapshot store as a user would, from the comments of the
// interfaces alone. Each implementation fails the test if the replica violates the documented contract.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// userDisk is the state that survives a node's restart.
type userDisk struct {
	mu      sync.Mutex
	log     raft.LogState
	entries []raft.Entry // the entries that follow log.First
	state   userState
	// received is the last snapshot that arrived from the leader.
	received *userSnapshot
	// restores counts the calls of userMachine.Restore.
	restores int
}

type userLog struct {
	t                *testing.T
	disk             *userDisk
	appended, closed bool
}

func (l *userLog) Load() (raft.LogState, error) {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	if l.appended {
		l.t.Error("Log.Load was called after Append")
	}
	return l.disk.log, nil
}

func (l *userLog) Append(hs *raft.HardState, spans []raft.Span) (func() error, error) {
	d := l.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if l.closed {
		return nil, raft.ErrClosed
	}

	l.appended = true
	for _, span := range spans {
		if span.Prev.Index > d.log.Last.Index {
			l.t.Errorf("Log.Append after %v, but the log ends at %v", span.Prev, d.log.Last)
			return nil, raft.ErrOutOfRange
		}
		if len(span.Entries) > 0 {
			d.entries = append(d.entries[:span.Prev.Index-d.log.First.Index], span.Entries...)
			d.log.Last = span.Last()
		}
	}

	if hs != nil {
		d.log.HardState = *hs
	}
	return func() error { return nil }, nil
}

func (d *userDisk) entryID(index raft.Index) raft.EntryID {
	if index == d.log.First.Index {
		return d.log.First
	}
	return raft.EntryID{Term: d.entries[index-d.log.First.Index-1].Term, Index: index}
}

func (l *userLog) Read(after, upto raft.Index, bytesMax int) (raft.Span, error) {
	d := l.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case l.closed:
		return raft.Span{}, raft.ErrClosed
	case after < d.log.First.Index:
		return raft.Span{}, fmt.Errorf("read after %d: %w", after, raft.ErrCompacted)
	case upto > d.log.Last.Index:
		return raft.Span{}, fmt.Errorf("read up to %d: %w", upto, raft.ErrOutOfRange)
	}

	span := raft.Span{Prev: d.entryID(after)}
	for _, e := range d.entries[after-d.log.First.Index : upto-d.log.First.Index] {
		bytesMax -= e.Size()
		if bytesMax < 0 && len(span.Entries) > 0 {
			break
		}
		span.Entries = append(span.Entries, e)
	}
	return span, nil
}

func (l *userLog) Compact(upto raft.Snapshot) error {
	d := l.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	switch index := upto.Last.Index; {
	case l.closed:
		return raft.ErrClosed
	case index <= d.log.First.Index: // the contract makes this case a no-op
		return nil
	case index <= d.log.Last.Index && d.entryID(index) == upto.Last:
		d.entries = slices.Clone(d.entries[index-d.log.First.Index:])
	default:
		d.entries = nil
		d.log.Last = upto.Last
	}
	d.log.First = upto.Last
	d.log.ConfigurationIndex = upto.ConfigurationIndex
	d.log.Configuration = upto.Configuration
	return nil
}

func (l *userLog) Close() error {
	l.disk.mu.Lock()
	defer l.disk.mu.Unlock()
	l.closed = true
	return nil
}

// userNetwork connects the transports of one test.
type userNetwork struct{ inboxes sync.Map } // maps raft.NodeID to chan []byte

// userTransport is an in-memory transport that serializes every message. It never calls the callback for connection
// changes, because the contract makes those calls optional.
type userTransport struct {
	t       *testing.T
	network *userNetwork
	id      raft.NodeID
	stop    chan struct{}
	running sync.WaitGroup
}

func (u *userTransport) Start(deliver func(raft.Message), _ func(raft.NodeID, bool)) error {
	inbox := make(chan []byte, 1024)
	u.network.inboxes.Store(u.id, inbox)
	u.running.Go(func() {
		for {
			select {
			case <-u.stop:
				return
			case encoded := <-inbox:
				var m raft.Message
				if err := json.Unmarshal(encoded, &m); err != nil {
					u.t.Errorf("decode a message: %v", err)
					return
				}
				deliver(m)
			}
		}
	})
	return nil
}

func (u *userTransport) Send(m raft.Message) bool {
	inbox, ok := u.network.inboxes.Load(m.To)
	if !ok {
		return false
	}
	m.Span.Encoded = nil // this field only caches the encoded entries
	encoded, err := json.Marshal(m)
	if err != nil {
		u.t.Errorf("encode a message: %v", err)
		return false
	}
	select {
	case inbox.(chan []byte) <- encoded:
		return true
	default:
		return false
	}
}

func (u *userTransport) Close() error {
	u.network.inboxes.Delete(u.id)
	close(u.stop)
	u.running.Wait()
	return nil
}

// userState lists all applied commands, and the last applied index.
type userState struct {
	Index    raft.Index
	Commands []string
}

// userMachine is a state machine. After a restart, it has only the state that userView.Persist or Restore saved.
type userMachine struct {
	t     *testing.T
	disk  *userDisk
	mu    sync.Mutex
	state userState
}

// now returns a copy of the current state.
func (m *userMachine) now() userState {
	m.mu.Lock()
	defer m.mu.Unlock()
	return userState{m.state.Index, slices.Clone(m.state.Commands)}
}

func (m *userMachine) Applied() (raft.Index, error) { return m.now().Index, nil }

func (m *userMachine) Apply(span raft.Span, results [][]byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if span.Prev.Index != m.state.Index {
		m.t.Errorf("Machine.Apply after %v, but the state is at %d", span.Prev, m.state.Index)
	}
	for i, e := range span.Entries {
		if e.Kind != raft.EntryCommand {
			continue
		}
		m.state.Commands = append(m.state.Commands, string(e.Data))
		if results != nil {
			results[i] = e.Data
		}
	}
	m.state.Index = span.LastIndex()
	return nil
}

func (m *userMachine) Snapshot() (raft.View, error) { return userView{m.disk, m.now()}, nil }

// Restore accepts only the exact bytes that Stream wrote, without any added header or trailer.
func (m *userMachine) Restore(index raft.Index, r io.Reader) error {
	encoded, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	var state userState
	if err := json.Unmarshal(encoded, &state); err != nil || state.Index != index {
		m.t.Errorf("Machine.Restore at %d got %q", index, encoded)
		return io.ErrUnexpectedEOF
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.disk.mu.Lock()
	defer m.disk.mu.Unlock()
	m.state, m.disk.state = state, userState{state.Index, slices.Clone(state.Commands)}
	m.disk.restores++
	return nil
}

func (m *userMachine) Close() error { return nil }

// userView is a point-in-time view of the state machine.
type userView struct {
	disk  *userDisk
	state userState
}

func (v userView) Index() raft.Index { return v.state.Index }
func (v userView) Written() int      { return 0 }
func (v userView) Close() error      { return nil }

func (v userView) Persist() error {
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	if v.state.Index > v.disk.state.Index {
		v.disk.state = v.state
	}
	return nil
}

func (v userView) Stream(write func([]byte) error) error {
	encoded, err := json.Marshal(v.state)
	if err != nil {
		return err
	}
	for piece := range slices.Chunk(encoded, 50) {
		if err := write(piece); err != nil {
			return err
		}
	}
	return nil
}

// userSnapshot is a snapshot's metadata (name) and content (data).
type userSnapshot struct {
	name raft.Snapshot
	data []byte
}

// userSnapshots is a snapshot store with a custom format that is opaque to the replica: the data begins with
// userMarker.
type userSnapshots struct {
	disk     *userDisk
	created  *userSnapshot
	incoming []byte
}

const userMarker = "user:"

func (s *userSnapshots) Create(name raft.Snapshot, stream func(write func([]byte) error) error) error {
	data := []byte(userMarker)
	if err := stream(func(piece []byte) error { data = append(data, piece...); return nil }); err != nil {
		return err
	}
	s.created = &userSnapshot{name, data}
	return nil
}

func (s *userSnapshots) Created() (raft.Snapshot, bool) {
	if s.created == nil {
		return raft.Snapshot{}, false
	}
	return s.created.name, true
}

// Read returns a chunk of the created snapshot. The argument of is the ID of the snapshot's last entry.
func (s *userSnapshots) Read(of raft.EntryID, offset uint64, bytesMax int) (raft.Chunk, error) {
	if s.created == nil || s.created.name.Last != of || offset > uint64(len(s.created.data)) {
		return raft.Chunk{}, raft.ErrOutOfRange
	}
	rest := s.created.data[offset:]
	n := min(bytesMax, len(rest))
	return raft.Chunk{Snapshot: s.created.name, Offset: offset, Data: rest[:n:n], Done: n == len(rest)}, nil
}

func (s *userSnapshots) Store(c raft.Chunk) error {
	if c.Offset == 0 {
		s.incoming = nil
	}
	if c.Offset != uint64(len(s.incoming)) {
		return raft.ErrOutOfRange
	}

	s.incoming = append(s.incoming, c.Data...)
	if !c.Done {
		return nil
	}

	state, ok := bytes.CutPrefix(s.incoming, []byte(userMarker))
	s.incoming = nil
	if !ok {
		return io.ErrUnexpectedEOF
	}

	s.disk.mu.Lock()
	defer s.disk.mu.Unlock()
	s.disk.received = &userSnapshot{c.Snapshot, state}
	return nil
}

func (s *userSnapshots) Received() (raft.Snapshot, io.ReadCloser, bool, error) {
	s.disk.mu.Lock()
	defer s.disk.mu.Unlock()
	if r := s.disk.received; r != nil {
		return r.name, io.NopCloser(bytes.NewReader(r.data)), true, nil
	}
	return raft.Snapshot{}, nil, false, nil
}

func (s *userSnapshots) Discard() error {
	s.disk.mu.Lock()
	defer s.disk.mu.Unlock()
	s.disk.received = nil
	return nil
}

func (s *userSnapshots) DropCreated() error {
	s.created = nil
	return nil
}

func (s *userSnapshots) DropIncoming() error {
	s.incoming = nil
	return nil
}

func (s *userSnapshots) Staging() bool { return false }

func (s *userSnapshots) Close() error { return nil }
