package exchange

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/filler"
	"github.com/raftmark/raftmark/raft"
)

// snapshots sends snapshots back to back. Like a leader, it sends them in chunks and limits the unacknowledged bytes in
// flight.
type snapshots struct {
	end    *end
	number uint64 // identifies this sender in the high 32 bits of Seq
	length uint64
	data   []byte
	idle   chan struct{} // closed when sending has stopped and no chunks are in flight

	mu      sync.Mutex
	name    raft.Snapshot
	sent    uint64 // bytes of the current snapshot sent so far
	stored  uint64
	began   time.Time
	took    []time.Duration
	moved   int64
	stopped bool
	ended   bool
}

func newSnapshots(e *end, number uint64, length int) *snapshots {
	data := make([]byte, snapshotChunkBytes)
	filler.Random(data, number)
	return &snapshots{
		end:    e,
		number: number,
		length: uint64(length),
		data:   data,
		idle:   make(chan struct{}),
		name: raft.Snapshot{
			Last:          raft.EntryID{Term: 1, Index: 1},
			Configuration: raft.NewConfiguration(driverNode, echoNode),
		},
	}
}

func (s *snapshots) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.began = time.Now()
	s.fill()
}

// fill sends chunks until the window is full. The caller must hold mu; Send does not block.
func (s *snapshots) fill() {
	for !s.stopped && s.sent < s.length && s.sent-s.stored < snapshotInflightBytes {
		n := min(snapshotChunkBytes, s.length-s.sent)
		chunk := &raft.Chunk{Snapshot: s.name, Offset: s.sent, Data: s.data[:n], Done: s.sent+n == s.length}
		if !s.end.send(raft.Message{Kind: raft.MsgSnapshot, Chunk: chunk, Seq: s.number << 32}) {
			s.stopped = true // send has already counted the dropped message
			break
		}
		s.sent += n
	}
	s.maybeEnd()
}

// maybeEnd closes idle once sending has stopped and all chunks are acknowledged. The caller must hold mu.
func (s *snapshots) maybeEnd() {
	if s.stopped && !s.ended && s.stored == s.sent {
		s.ended = true
		close(s.idle)
	}
}

func (s *snapshots) take(m *raft.Message) {
	if m.Kind != raft.MsgSnapshotReply || m.Seq>>32 != s.number {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.moved += int64(m.Chunk.Offset - s.stored)
	s.stored = m.Chunk.Offset
	if m.Chunk.Done {
		now := time.Now()
		s.took = append(s.took, now.Sub(s.began))
		s.began = now
		s.sent = 0
		s.stored = 0
		s.name.Last.Index++
	}

	s.fill()
}

func (s *snapshots) bytes() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.moved
}

func (s *snapshots) snapshots() []time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.took
}

func (s *snapshots) stop(ctx context.Context) error {
	s.mu.Lock()
	s.stopped = true
	s.maybeEnd()
	s.mu.Unlock()
	err := answered(ctx, s.idle, answerMax)
	if errors.Is(err, ErrLost) {
		return fmt.Errorf("a snapshot's chunks were not answered in %v: %w", answerMax, err)
	}
	return err
}
