package replica

import (
	"fmt"
	"math"
	"time"

	"github.com/raftmark/raftmark/raft"
)

const (
	// incomingTimeout is how long a follower keeps a partly received snapshot without getting another chunk.
	incomingTimeout = time.Minute
	// shortageRetry is the minimum time before a follower that rejected a snapshot for lack of space accepts another
	// attempt. The retry is useful even if no space was freed, because the leader's state may have shrunk.
	shortageRetry = 30 * time.Second
	// shortageRetryFactor makes the retry delay at least this multiple of the failed transfer's duration.
	shortageRetryFactor = 10
	// reviewEvery is how often a follower checks these timeouts, and whether space was freed.
	reviewEvery = time.Second
)

// shortage records that a follower refused a snapshot for lack of disk space. It is immutable.
type shortage struct {
	err     error
	need    uint64        // disk space required, in bytes
	commit  raft.Index    // the follower's commit index when it rejected the snapshot
	retryAt time.Duration // earliest retry, on the replica's clock
}

// snapshotReceiver stores the chunks that a follower receives. It belongs to the snapshot goroutine.
type snapshotReceiver struct {
	*Replica
	staging bool // the store builds the new state directly, so installing needs no second copy

	partial          bool // the store holds a partly received snapshot
	began, lastChunk time.Duration
}

func newSnapshotReceiver(r *Replica) *snapshotReceiver {
	return &snapshotReceiver{Replica: r, staging: r.snapshots.port.Staging()}
}

// spareBytes returns how many bytes a snapshot may still write to the disk.
func (r *Replica) spareBytes() uint64 {
	if r.measureSpare == nil {
		return math.MaxUint64
	}
	return r.measureSpare()
}

// store stores a chunk, if the rest of its snapshot fits on the disk.
func (s *snapshotReceiver) store(t *snapshotTask) error {
	defer s.snapshots.stores.Add(-1)
	chunk := t.store.Chunk
	s.lastChunk = s.clock()
	if chunk.Offset == 0 {
		s.dropPartial()
		s.began = s.lastChunk
	}
	if err := s.checkSpace(t); err != nil {
		s.dropPartial()
		return err
	}

	s.snapshots.mu.Lock()
	err := s.snapshots.port.Store(chunk)
	s.snapshots.mu.Unlock()

	s.partial = err != nil || !chunk.Done
	s.meter.snapshotBytesReceived.Add(uint64(len(chunk.Data)))
	switch {
	case err != nil:
		s.meter.snapshotsAborted.Add(1)
		s.logger.Warn("cannot store a snapshot", "peer", t.store.From, "err", err)
	case chunk.Done:
		s.meter.snapshotsReceived.Add(1)
	}

	s.needsReview.Store(s.partial)
	return err
}

// checkSpace returns an error, and records a shortage, if receiving and installing the rest of a snapshot would reach
// the disk's reserve. It runs for each chunk, because the leader's estimate may be low or missing.
func (s *snapshotReceiver) checkSpace(t *snapshotTask) error {
	chunk := &t.store.Chunk
	if known := s.shortage.Load(); known != nil && (chunk.Offset > 0 || s.clock() < known.retryAt) {
		return known.err // the chunk was already in flight, or the leader ignores this server's disk-full status
	}

	need := chunk.Offset + uint64(len(chunk.Data))
	if !chunk.Done {
		need = max(need, min(t.estimate, math.MaxInt64/2))
	}
	if !s.staging {
		need *= 2 // space for both the file and the state restored from it
	}

	spare := s.spareBytes()
	if need-chunk.Offset <= spare {
		s.shortage.Store(nil)
		return nil
	}

	err := fmt.Errorf("%w: the leader's snapshot needs at least %d bytes of disk space, and %d are available above the "+
		"reserve; free space or enlarge the disk", ErrDiskFull, need, spare+chunk.Offset)
	if chunk.Offset > 0 {
		need += need / 4 // the true size is unknown; the margin keeps deleting the partial file from clearing the shortage
	}

	s.shortage.Store(&shortage{
		err:     err,
		need:    need,
		commit:  t.commit,
		retryAt: s.clock() + max(shortageRetry, shortageRetryFactor*(s.clock()-s.began)),
	})

	s.needsReview.Store(true)
	s.meter.snapshotsAborted.Add(1)
	s.logger.Warn("cannot catch up: not enough disk space for a snapshot", "peer", t.store.From, "err", err)
	return err
}

// dropPartial removes a partly received snapshot, if there is one.
func (s *snapshotReceiver) dropPartial() {
	if s.partial {
		s.snapshots.mu.Lock()
		defer s.snapshots.mu.Unlock()
		if err := s.snapshots.port.DropIncoming(); err != nil {
			s.logger.Warn("cannot remove a partly received snapshot", "err", err)
		}
	}
	s.partial = false
}

// review drops a transfer that cannot continue. It also clears the shortage if space was freed or the follower's commit
// index has advanced.
func (s *snapshotReceiver) review(commit raft.Index) {
	if s.noSpace.Load() != nil || s.clock()-s.lastChunk >= incomingTimeout {
		s.dropPartial()
	}
	if known := s.shortage.Load(); known != nil && (commit > known.commit || s.spareBytes() >= known.need) {
		s.shortage.Store(nil)
		s.logger.Info("no longer waiting for disk space for a snapshot")
	}
	s.needsReview.Store(s.partial || s.shortage.Load() != nil)
}

// tickReceiver periodically queues a call of snapshotReceiver.review. At most one call is queued at a time.
func (l *loop) tickReceiver() {
	if l.turnStart >= l.reviewAt && l.needsReview.CompareAndSwap(true, false) {
		l.reviewAt = l.turnStart + reviewEvery
		l.snapshotTasks.put(snapshotTask{review: true, commit: l.core.CommitIndex()})
	}
}

// refusesSnapshots reports whether this follower would refuse a snapshot for lack of space.
func (l *loop) refusesSnapshots() bool {
	known := l.shortage.Load()
	return known != nil && l.turnStart < known.retryAt
}
