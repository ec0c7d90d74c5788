package replica

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"github.com/raftmark/raftmark/raft"
)

// StreamableView is a snapshot view of the state machine that a leader may send to a follower directly, without a file
// (see Options.EncodeSnapshot). The view then stays open for the whole transfer, and the write function passed to
// Stream blocks while the follower is slow. The state machine must keep applying entries and creating other views
// during that time.
type StreamableView interface {
	raft.View
	// EstimateStreamBytes returns the approximate size of the stream. A follower with less disk space refuses the
	// snapshot, so the estimate should err on the low side. Zero means unknown.
	EstimateStreamBytes() uint64
}

// snapshotStream encodes a view for one follower, as a coroutine that advances when the core asks for a chunk. It
// retains the most recent bytes, to retransmit lost chunks. It also retains the first bytes, because the core restarts
// an interrupted transfer at offset 0 until the follower reports how much it has stored.
type snapshotStream struct {
	name     raft.Snapshot
	estimate uint64
	view     raft.View // nil once closed
	next     func() ([]byte, bool)
	stop     func()
	err      error // set if the stream cannot continue

	head   []byte // the first s.keep bytes of the stream
	window []byte // the most recent bytes; append-only, because chunks alias it
	start  uint64 // offset of window[0]
	keep   uint64 // how many bytes to retain before the last offset read
}

// yieldWriter passes each write to the consumer of a coroutine.
type yieldWriter func([]byte) bool

// Write implements io.Writer.
func (yield yieldWriter) Write(p []byte) (int, error) {
	if !yield(p) {
		return 0, errNotWanted
	}
	return len(p), nil
}

// encodeFunc is the type of Options.EncodeSnapshot.
type encodeFunc = func(out io.Writer, s raft.Snapshot, stream func(write func([]byte) error) error) error

func newSnapshotStream(view StreamableView, name raft.Snapshot, encode encodeFunc, keep int) *snapshotStream {
	s := &snapshotStream{name: name, estimate: view.EstimateStreamBytes(), view: view, keep: uint64(keep)}
	s.next, s.stop = iter.Pull(func(yield func([]byte) bool) {
		s.err = encode(yieldWriter(yield), name, view.Stream)
	})
	return s
}

func (s *snapshotStream) end() uint64 { return s.start + uint64(len(s.window)) }

// read returns the chunk at offset. The error wraps raft.ErrOutOfRange if the bytes are no longer kept.
func (s *snapshotStream) read(offset uint64, bytesMax int) (raft.Chunk, error) {
	upto := offset + uint64(max(1, bytesMax))
	for s.view != nil && s.end() <= upto { // read past the chunk to learn whether it is the last one
		piece, more := s.next()
		if !more {
			s.err = cmp.Or(s.err, s.close())
			break
		}
		if len(piece) > cap(s.window)-len(s.window) {
			s.window = slices.Grow(s.window, len(s.window)+len(piece))
		}
		s.window = append(s.window, piece...)
		s.head = append(s.head, piece[:min(len(piece), int(s.keep)-len(s.head))]...)
		if from := min(offset-min(offset, s.keep), s.end()); from > s.start {
			s.window = s.window[from-s.start:]
			s.start = from
		}
	}

	kept := s.window
	start := s.start
	if offset < start {
		kept = s.head
		start = 0
	}
	if s.err == nil && offset >= start+uint64(len(kept)) {
		s.err = fmt.Errorf("the follower asks for byte %d, and the stream is at %d: %w", offset, s.end(), raft.ErrOutOfRange)
	}
	if s.err != nil {
		return raft.Chunk{}, fmt.Errorf("stream snapshot %v: %w", s.name.Last, s.err)
	}

	upto = min(upto, start+uint64(len(kept)))
	data := slices.Clip(kept[offset-start : upto-start])
	return raft.Chunk{Snapshot: s.name, Offset: offset, Data: data, Done: s.view == nil && upto == s.end()}, nil
}

// close stops the encoding and closes the view.
func (s *snapshotStream) close() error {
	view := s.view
	if view == nil {
		return nil
	}
	s.view = nil
	s.stop()
	if err := view.Close(); err != nil && !errors.Is(err, raft.ErrClosed) {
		return err
	}
	return nil
}
