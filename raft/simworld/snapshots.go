package simworld

import (
	"encoding/binary"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// Store holds a server's snapshots: one created locally, which a crash loses, and one received from a leader, which
// survives a crash once it is complete.
type Store struct {
	Made      raft.Snapshot
	madeBytes []byte // nil if there is none
	incoming  []byte // partly received; lost in a crash
	Received  *Received
}

// Received is a complete and durable snapshot.
type Received struct {
	Name  raft.Snapshot
	state []byte
}

func (s *Store) crash() { *s = Store{Received: s.Received} }

// add stores a chunk. After the last chunk, it verifies the snapshot and makes it durable.
func (s *Store) add(c *raft.Chunk) error {
	if c.Offset == 0 {
		s.incoming = []byte{}
	}
	if s.incoming == nil || c.Offset != uint64(len(s.incoming)) {
		return fmt.Errorf("chunk at %d after %d bytes: %w", c.Offset, len(s.incoming), raft.ErrOutOfRange)
	}

	s.incoming = append(s.incoming, c.Data...)
	if !c.Done {
		return nil
	}

	whole := s.incoming
	s.incoming = nil
	end := len(whole) - 8
	if end < 0 || binary.LittleEndian.Uint64(whole[end:]) != sumBytes(whole[:end]) {
		return fmt.Errorf("snapshot of %d bytes is corrupt", len(whole))
	}
	s.Received = &Received{Name: c.Snapshot, state: whole[:end]}
	return nil
}

// Fail simulates a disk error that loses the chunk just stored, and therefore the whole incoming snapshot.
func (s *Store) Fail(c *raft.Chunk) {
	s.incoming = nil
	if c.Done {
		s.Received = nil
	}
}

// Serves reports whether the locally created snapshot can serve a chunk request.
func (s *Store) Serves(c *raft.ReadChunk) bool {
	return s.madeBytes != nil && (c.Of == s.Made.Last || (c.Of == raft.EntryID{} && s.Made.Last.Index >= c.NotBelow))
}

// chunk returns a chunk of the locally created snapshot.
func (s *Store) chunk(c *raft.ReadChunk) (raft.Chunk, error) {
	if !s.Serves(c) || c.Offset > uint64(len(s.madeBytes)) {
		return raft.Chunk{}, fmt.Errorf("snapshot of %v from %d: %w", c.Of, c.Offset, raft.ErrOutOfRange)
	}
	end := min(int(c.Offset)+c.BytesMax, len(s.madeBytes))
	return raft.Chunk{
		Snapshot: s.Made,
		Offset:   c.Offset,
		Data:     s.madeBytes[c.Offset:end:end],
		Done:     end == len(s.madeBytes),
	}, nil
}

// ReadChunk completes a request to read a snapshot chunk, or fails it if err is not nil. For the first chunk, it
// creates a snapshot if there is no suitable one or if the argument anew is true. It reports whether it created one.
func (w *World) ReadChunk(n *Node, c raft.ReadChunk, anew bool, err error) (made bool) {
	var chunk raft.Chunk
	if err == nil {
		made = (c.Of == raft.EntryID{}) && (anew || !n.Store.Serves(&c)) && w.makeSnapshot(n)
		chunk, err = n.Store.chunk(&c)
	}
	if err != nil {
		w.Tracef("%d  cannot read the snapshot for %d: %v", n.ID, c.To, err)
	} else if w.Trace != nil {
		w.Tracef("%d  read %s for %d", n.ID, describeChunk(&chunk), c.To)
	}
	n.Core.ChunkRead(c, chunk, err)
	return made
}

// StoreChunk stores a snapshot chunk, or simulates a failure if err is not nil. It does not notify the core.
func (w *World) StoreChunk(n *Node, c *raft.Chunk, err error) error {
	if err == nil {
		err = n.Store.add(c) // an out-of-order chunk belongs to an abandoned transfer
	}
	if err != nil {
		w.Tracef("%d  cannot store %s: %v", n.ID, describeChunk(c), err)
	} else if w.Trace != nil {
		w.Tracef("%d  stores %s", n.ID, describeChunk(c))
	}
	return err
}

// makeSnapshot creates a snapshot of the current state with a trailing checksum, and reports whether it succeeded.
func (w *World) makeSnapshot(n *Node) bool {
	if !n.Log.Reaches(n.Applied) {
		return false // a snapshot is being installed
	}
	s, can := n.Core.SnapshotOf(n.Log.ID(n.Applied))
	if !can {
		return false
	}
	w.Check.checkSnapshot(n, s)
	state := w.stateOf(n)
	n.Store.Made = s
	n.Store.madeBytes = binary.LittleEndian.AppendUint64(state[:len(state):len(state)], sumBytes(state))
	w.Tracef("%d  makes a snapshot of %v with %v", n.ID, s.Last, s.Configuration)
	return true
}

func (w *World) stateOf(n *Node) []byte {
	state, err := n.Machine.State()
	if err != nil {
		w.Check.Breach(RuleMachine, "server %d: %v", n.ID, err)
	}
	return state
}

// MakeDurable persists the state machine, unless the durable log is still behind it. It reports whether the durable
// state has changed.
func (w *World) MakeDurable(n *Node) bool {
	if n.Durable.Index == n.Applied || n.Applied > n.Disk.Log.LastIndex() {
		return false
	}
	n.Durable = State{Index: n.Applied, Bytes: w.stateOf(n)}
	return true
}

// beginInstall replaces a server's log with a received snapshot, and queues the restore of its state machine.
func (w *World) beginInstall(n *Node, s raft.Snapshot) {
	sum := w.Check.installs(n, s)
	n.Log.begin(s, sum)
	n.Disk.Writes = append(n.Disk.Writes, Write{Begin: &s, sum: sum})
	n.Jobs = append(n.Jobs, Job{Restore: &s})
}

// CanRestore reports whether the state machine's next job is a restore whose log reset is already durable.
func (n *Node) CanRestore() bool {
	return len(n.Jobs) > 0 && n.Jobs[0].Restore != nil && n.Disk.Log.First.Index >= n.Jobs[0].Restore.Last.Index
}

// Restore durably restores the state machine from the received snapshot. It does not discard the snapshot.
func (w *World) Restore(n *Node, s *raft.Snapshot) *Received {
	got := n.Store.Received
	if got == nil || got.Name.Last != s.Last {
		w.Check.Breach(RuleCore, "server %d restores %v, which was not received", n.ID, s.Last)
		return nil
	}
	w.load(n, State{Index: s.Last.Index, Bytes: got.state})
	w.Tracef("%d  restores its state machine as of %v", n.ID, s.Last)
	return got
}

// load durably replaces the state machine's state.
func (w *World) load(n *Node, s State) {
	if err := n.Machine.Restore(s.Index, s.Bytes); err != nil {
		w.Check.Breach(RuleMachine, "server %d: restore: %v", n.ID, err)
		return
	}
	n.Applied = s.Index
	n.Durable = s
	w.Check.SameState(n)
}

// finishInstall completes an interrupted snapshot installation at startup, which makes installation atomic.
func (w *World) finishInstall(n *Node) {
	got := n.Store.Received
	if got == nil {
		return
	}

	last := got.Name.Last
	if n.Disk.Log.First.Index < last.Index {
		sum, _ := w.Check.committedSum(n, last)
		n.Disk.Log.begin(got.Name, sum)
		w.Tracef("%d  begins its log after %v", n.ID, last)
	}
	if n.Applied < last.Index {
		w.load(n, State{Index: last.Index, Bytes: got.state})
		w.Tracef("%d  restores its state machine as of %v", n.ID, last)
	}

	n.Store.Received = nil
}

// Compact compacts a server's log up to an index that its state machine holds durably. It reports whether anything was
// compacted.
func (w *World) Compact(n *Node, upto raft.Index) bool {
	s, can := n.Core.Compact(n.Log.ID(upto))
	if !can {
		return false
	}
	w.Tracef("%d  compacts its log up to %v", n.ID, s.Last)
	w.Check.compacts(n, s)
	sum, _ := n.Log.sum(s.Last.Index)
	n.Log.begin(s, sum)
	n.Disk.Writes = append(n.Disk.Writes, Write{Begin: &s, sum: sum})
	return true
}
