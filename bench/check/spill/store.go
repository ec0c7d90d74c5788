package spill

import (
	"errors"
	"fmt"
	"os"
	"sync"
)

// MemoryBytes is the usual amount that a Store keeps in memory.
const MemoryBytes = 32 << 20

// queuedMax is the number of blocks that may wait for the disk before Put blocks.
const queuedMax = 1024

// ErrWrite marks a failure to write the file. No block is lost, but all further blocks stay in memory.
var ErrWrite = errors.New("store the operations")

var errRead = errors.New("read the stored operations")

// Store holds blocks until it is closed. It is safe for concurrent use.
type Store struct {
	dir    string
	failed func(error)

	putting sync.Mutex // guards the next three fields, and is held while the queue is full
	free    int        // bytes that may still stay in memory
	queue   chan *block
	closed  bool
	written sync.WaitGroup

	mu   sync.Mutex // guards the blocks too
	file *os.File
	err  error
}

type block struct {
	data   []byte // nil once it is in the file
	offset int64
}

// New returns a store that keeps memoryBytes in memory, and creates its file in dir when it needs one. It calls failed,
// unless that is nil, with its first write error and its first read error.
func New(dir string, memoryBytes int, failed func(error)) *Store {
	return &Store{dir: dir, free: memoryBytes, failed: failed}
}

// Put takes ownership of data. The returned function reads it, and returns nil if that fails.
func (s *Store) Put(data []byte) (get func() []byte) {
	s.putting.Lock()
	defer s.putting.Unlock()
	b := &block{data: data}
	size := len(data)
	s.free -= cap(data)
	if s.free < 0 && !s.closed {
		if s.queue == nil {
			s.queue = make(chan *block, queuedMax)
			s.written.Go(s.writeLoop)
		}
		s.queue <- b
	}
	return func() []byte { return s.read(b, size) }
}

// Probe returns an error if a store cannot create its file in dir.
func Probe(dir string) error {
	file, err := create(dir)
	if file == nil {
		return err
	}
	return errors.Join(err, file.Close())
}

func create(dir string) (*os.File, error) {
	file, err := os.CreateTemp(dir, ".raftmark-operations-*")
	if err != nil {
		return nil, err
	}
	return file, os.Remove(file.Name()) // the space is freed even after SIGKILL
}

func (s *Store) writeLoop() {
	file, err := create(s.dir)
	s.mu.Lock()
	s.file = file
	s.mu.Unlock()

	s.fail(ErrWrite, err)
	var offset int64
	page := int64(os.Getpagesize())
	for b := range s.queue {
		if err != nil {
			continue
		}
		size := int64(len(b.data))
		if _, err = file.WriteAt(b.data, offset); err != nil {
			s.fail(ErrWrite, err)
			continue
		}
		startWriteback(file, offset, size)
		s.mu.Lock()
		b.data = nil
		b.offset = offset
		s.mu.Unlock()
		offset += (size + page - 1) / page * page // no page is written twice
	}
}

func (s *Store) read(b *block, size int) []byte {
	s.mu.Lock()
	data := b.data
	offset := b.offset
	file := s.file
	s.mu.Unlock()
	if data != nil {
		return data
	}
	data = make([]byte, size)
	if _, err := file.ReadAt(data, offset); err != nil {
		s.fail(errRead, err)
		return nil
	}
	return data
}

// fail records the first error of each kind.
func (s *Store) fail(kind, err error) {
	s.mu.Lock()
	first := err != nil && !errors.Is(s.err, kind)
	if first {
		err = fmt.Errorf("%w in %s: %w", kind, s.dir, err)
		s.err = errors.Join(s.err, err)
	}
	s.mu.Unlock()
	if first && s.failed != nil {
		s.failed(err)
	}
}

// Close frees the file, and returns the errors that the store has reported. Call it once.
func (s *Store) Close() error {
	s.putting.Lock()
	s.closed = true
	if s.queue != nil {
		close(s.queue)
	}
	s.putting.Unlock()
	s.written.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file == nil {
		return s.err
	}
	return errors.Join(s.err, s.file.Close())
}
