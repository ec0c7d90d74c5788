package loadgen

import "sync"

// Buffer limits of a Stream, in chunks of traceChunk operations.
const (
	streamChunksMax  = traceEntriesMax / traceChunk // maximum backlog, 352 MiB
	streamChunksIdle = streamChunksMax / 2          // backlog above which writing starts
)

// Stream is a Recorder that passes all operations to a writer in chunks, so it supports runs of any length. It starts
// writing only when its buffer is half full, so that writing does not disturb a short run.
type Stream struct {
	run  uint64
	keep func([]Entry) error
	idle int
	done chan struct{}

	mu      sync.Mutex
	changed sync.Cond // signaled when s.full or s.closing changes
	chunk   []Entry
	full    [][]Entry
	closing bool
	dropped int64
	err     error
}

// NewStream returns a stream for the run with the given seed. The stream calls keep from a single goroutine to write
// each chunk. After keep returns an error, all further operations count as dropped.
func NewStream(seed uint64, keep func([]Entry) error) *Stream {
	return newStream(seed, keep, streamChunksIdle)
}

func newStream(seed uint64, keep func([]Entry) error, idle int) *Stream {
	s := &Stream{run: RunID(seed), keep: keep, idle: idle, done: make(chan struct{})}
	s.changed.L = &s.mu
	go s.writeLoop()
	return s
}

// Record implements Recorder.
func (s *Stream) Record(op *Op) {
	e := entryOf(op, s.run)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing || s.err != nil || len(s.full) == streamChunksMax {
		s.dropped++
		return
	}
	if s.chunk == nil {
		s.chunk = make([]Entry, 0, traceChunk)
	}

	s.chunk = append(s.chunk, e)
	if len(s.chunk) == traceChunk {
		s.full = append(s.full, s.chunk)
		s.chunk = nil
		s.changed.Signal()
	}
}

// writeLoop writes chunks while more than s.idle are buffered, and writes all remaining chunks on Close.
func (s *Stream) writeLoop() {
	defer close(s.done)
	s.mu.Lock()
	defer s.mu.Unlock()

	for {
		for len(s.full) <= s.idle && !s.closing {
			s.changed.Wait()
		}
		if len(s.full) == 0 {
			return
		}

		chunk := s.full[0]
		s.full[0] = nil
		s.full = s.full[1:]
		if s.err != nil {
			s.dropped += int64(len(chunk))
			continue
		}
		s.mu.Unlock()

		err := s.keep(chunk)
		s.mu.Lock()
		if err != nil {
			s.err = err
			s.dropped += int64(len(chunk))
		}
	}
}

// Close flushes the stream. It returns the number of operations that were dropped because the writer fell behind or
// failed.
func (s *Stream) Close() (dropped int64, err error) {
	s.mu.Lock()
	if !s.closing {
		s.closing = true
		if len(s.chunk) > 0 {
			s.full = append(s.full, s.chunk)
			s.chunk = nil
		}
		s.changed.Signal()
	}
	s.mu.Unlock()
	<-s.done
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.dropped, s.err
}
