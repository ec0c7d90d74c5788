package replica

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/raftmark/raftmark/raft"
)

// snapshotSender reads the chunks that a leader sends. It belongs to the snapshot goroutine.
type snapshotSender struct {
	*Replica
	encode encodeFunc // if nil, every snapshot is written to a file first
	window int        // bytes retained for retransmission

	// sources maps each follower that is receiving a snapshot to its stream, or to nil if it is served from the snapshot
	// file.
	sources   map[raft.NodeID]*snapshotStream
	fileBytes uint64 // size of the state in the snapshot file
}

func newSnapshotSender(r *Replica, o Options) *snapshotSender {
	return &snapshotSender{
		Replica: r,
		encode:  o.EncodeSnapshot,
		window:  o.Core.SnapshotInflightBytes + o.Core.SnapshotChunkBytes,
		sources: map[raft.NodeID]*snapshotStream{},
	}
}

// read returns a chunk, and the estimated size of its snapshot.
func (s *snapshotSender) read(want *raft.ReadChunk) (chunk raft.Chunk, estimate uint64, err error) {
	of := want.Of
	if of == (raft.EntryID{}) {
		name, err := s.begin(want)
		if err != nil {
			return raft.Chunk{}, 0, fmt.Errorf("create a snapshot: %w", err)
		}
		of = name.Last
	}

	if stream := s.sources[want.To]; stream != nil && stream.name.Last == of {
		chunk, err = stream.read(want.Offset, want.BytesMax)
		return chunk, stream.estimate, err
	}

	s.snapshots.mu.Lock()
	defer s.snapshots.mu.Unlock()

	chunk, err = s.snapshots.port.Read(of, want.Offset, want.BytesMax)
	return chunk, s.fileBytes, err
}

// begin selects the snapshot to send to a follower. It reuses the follower's interrupted stream or the existing
// snapshot file, if the log still has the entries that follow that snapshot. Otherwise it takes a new snapshot view of
// the state machine.
func (s *snapshotSender) begin(want *raft.ReadChunk) (raft.Snapshot, error) {
	if stream := s.sources[want.To]; stream != nil && stream.err == nil && stream.name.Last.Index >= want.NotBelow {
		return stream.name, nil
	}

	s.closeStream(want.To)
	s.sources[want.To] = nil
	s.snapshots.mu.Lock()
	created, ok := s.snapshots.port.Created()
	s.snapshots.mu.Unlock()

	if ok && created.Last.Index >= want.NotBelow {
		return created, nil
	}
	if !s.stillWanted(want) {
		return raft.Snapshot{}, errNotWanted
	}
	if why := s.CheckSpace(); why != nil && s.encode == nil {
		return raft.Snapshot{}, why
	}

	view, name, err := s.viewForSnapshot()
	if err != nil {
		return raft.Snapshot{}, err
	}

	if streamable, ok := view.(StreamableView); ok && s.encode != nil {
		s.sources[want.To] = newSnapshotStream(streamable, name, s.encode, s.window)
	} else if err := cmp.Or(s.createFile(view, name), view.Close()); err != nil {
		return raft.Snapshot{}, err
	}

	s.meter.snapshotsCreated.Add(1)
	return name, nil
}

// createFile writes view to the snapshot file. It fails if the file would use the disk's reserved space.
func (s *snapshotSender) createFile(view raft.View, name raft.Snapshot) error {
	const measureEvery = 256 << 10
	var written, measured uint64 // bytes written, and bytes for which free space has been checked
	s.snapshots.mu.Lock()
	defer s.snapshots.mu.Unlock()

	err := s.snapshots.port.Create(name, func(write func([]byte) error) error {
		return view.Stream(func(piece []byte) error {
			if s.stopping() || s.snapshots.stores.Load() > 0 {
				return errNotWanted
			}
			if why := s.CheckSpace(); why != nil {
				return why
			}

			written += uint64(len(piece))
			if written > measured {
				spare := s.spareBytes()
				if spare < uint64(len(piece)) {
					return fmt.Errorf("%w: no space for a snapshot file of more than %d bytes", ErrDiskFull, written)
				}
				measured = written + min(measureEvery, spare-uint64(len(piece)))
			}
			return write(piece)
		})
	})
	if err == nil {
		s.fileBytes = written
	}

	return err
}

// release frees the snapshot resources of a follower, and removes the snapshot file once no follower needs it.
func (s *snapshotSender) release(follower raft.NodeID) {
	s.closeStream(follower)
	delete(s.sources, follower)
	if len(s.sources) == 0 {
		s.snapshots.mu.Lock()
		defer s.snapshots.mu.Unlock()
		if err := s.snapshots.port.DropCreated(); err != nil {
			s.logger.Warn("cannot remove the snapshot file", "err", err)
		}
	}
}

func (s *snapshotSender) closeStream(follower raft.NodeID) {
	if stream := s.sources[follower]; stream != nil {
		if err := stream.close(); err != nil {
			s.logger.Warn("cannot close the view of a snapshot", "peer", follower, "err", err)
		}
	}
}

// errNoSpaceAtFollower is the result of a chunk read for a follower that has no space to store the chunk.
var errNoSpaceAtFollower = errors.New("the follower has no disk space")

// errNotWanted means that a snapshot is no longer needed, because this server lost leadership or is stopping.
var errNotWanted = fmt.Errorf("snapshot is no longer needed: %w", raft.ErrNotLeader)

// stillWanted reports whether this server is still the leader in the request's term. The check avoids creating an
// expensive snapshot needlessly.
func (r *Replica) stillWanted(want *raft.ReadChunk) bool {
	leads := false
	err := r.command(func(l *loop) { leads = l.core.Role() == raft.Leader && l.core.Term() == want.Term })
	return err == nil && leads
}

// viewForSnapshot returns a view of the state machine and its snapshot metadata.
func (r *Replica) viewForSnapshot() (raft.View, raft.Snapshot, error) {
	type taken struct {
		view raft.View
		last raft.EntryID
		err  error
	}

	answer := make(chan taken, 1)
	r.enqueueApply(applyTask{view: func(view raft.View, last raft.EntryID, err error) {
		answer <- taken{view, last, err}
	}})
	t := <-answer // the applier or the shutdown path always replies
	if t.err != nil {
		return nil, raft.Snapshot{}, fmt.Errorf("view the state machine: %w", t.err)
	}

	var name raft.Snapshot
	known := false
	if r.command(func(l *loop) { name, known = l.core.SnapshotOf(t.last) }) == nil && known {
		return t.view, name, nil
	}

	_ = t.view.Close() // the view has written nothing, so the error is irrelevant
	return nil, raft.Snapshot{}, errNotWanted
}
