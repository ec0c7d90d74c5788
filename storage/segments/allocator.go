package segments

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
)

const (
	// zerosBytes is how much is written at once to a new segment. The pause after it is as long as the write took, up to
	// pauseMax: others with the same disk have somebody who waits.
	zerosBytes = 256 << 10
	pauseMax   = 10 * time.Millisecond
	// removePause keeps a disk that is told of removed blocks from making the syncs of everybody wait.
	removePause = 250 * time.Millisecond
)

// supply has the segment that is written to next, and the files that are not needed any more.
//
//	compaction ──► NUMBER.spare ──► wiped, with the next number ──► next ──► Append
//	                     └────► removed, when there are many          ▲
//	                            new, filled with zeros ───────────────┘
type allocator struct {
	procs   *procs.Limiter
	fs      vfs.FS
	failure *storage.Failure
	dir     string
	bytes   int64         // that a new segment is filled with
	large   int64         // segments that grew beyond it are not used again
	spares  int           // so many are kept
	reading *sync.RWMutex // see Log

	wake chan struct{}
	stop chan struct{}
	done chan struct{} // closed by the goroutine; nil when there is none

	mu     sync.Mutex
	next   writing
	ready  bool
	given  []*segment // to become spare, the lowest number first: numbers have no hole
	spare  []string   // paths
	number uint64     // of the next one to prepare
}

// start begins to prepare the segment of that number.
func (s *allocator) start(number uint64) {
	s.number = number
	s.wake, s.stop, s.done = make(chan struct{}, 1), make(chan struct{}), make(chan struct{})
	go s.run()
	s.signal()
}

func (s *allocator) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// take returns the next segment, unless it is not ready, and has one more prepared.
func (s *allocator) take() (writing, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.ready {
		return writing{}, false
	}
	s.ready = false
	s.number++
	s.signal()
	return s.next, true
}

// give takes over segments that nothing is looked up in any more, those with the lowest numbers of the log.
func (s *allocator) give(emptied []*segment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.given = append(s.given, emptied...)
	s.signal()
}

// end ends the goroutine, and lets go of the next segment.
func (s *allocator) end() {
	if s.done == nil {
		return
	}
	close(s.stop)
	<-s.done
	if s.ready {
		_ = s.next.file.Close() // it is empty
	}
}

func (s *allocator) run() {
	defer close(s.done)
	for {
		select {
		case <-s.wake:
		case <-s.stop:
			return
		}
		for s.work() {
		}
	}
}

// work does one thing that is to be done; false says that there is none, or that the log ends. Errors are sticky.
func (s *allocator) work() bool {
	s.mu.Lock()
	ready, number, emptied, spare := s.ready, s.number, s.given, s.spare
	s.mu.Unlock()
	var err error
	switch {
	case len(emptied) > 0:
		err = s.retire(emptied[0])
	case !ready:
		s.procs.Borrow()
		err = s.prepare(number, spare)
		s.procs.Return()
	case len(spare) > s.spares:
		if err = s.remove(spare[0]); err == nil {
			return s.pause(removePause)
		}
	default:
		return false
	}
	return !errors.Is(err, errStopped) && s.failure.Set(err) == nil
}

// errStopped says that the log was closed.
var errStopped = errors.New("stopped")

// pause waits, or until there is more to do; false says that the log ends.
func (s *allocator) pause(d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-s.wake:
	case <-s.stop:
		return false
	}
	return s.failure.Get() == nil
}

// retire makes a spare one of a segment, when all reads have ended that may look into it: they began before it was
// given.
func (s *allocator) retire(emptied *segment) error {
	s.awaitReaders()
	if emptied.used > s.large {
		if err := removed(s.fs, emptied.path); err != nil {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.given = s.given[1:]
		return nil
	}
	if err := renamed(s.fs, emptied.path, emptied.sparePath()); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.given, s.spare = s.given[1:], append(s.spare, emptied.sparePath())
	return nil
}

func (s *allocator) awaitReaders() {
	s.reading.Lock()
	defer s.reading.Unlock()
}

// remove removes the first of the spare files.
func (s *allocator) remove(path string) error {
	if err := s.fs.Remove(path); err != nil {
		return fmt.Errorf("remove spare segment: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spare = s.spare[1:]
	return nil
}

// prepare makes the segment of that number the next one, from the first of the spare files, if there is one.
func (s *allocator) prepare(number uint64, spare []string) error {
	next := writing{segment: newSegment(s.fs, s.dir, number)}
	var err error
	if len(spare) > 0 {
		next.file, err = reuse(s.fs, spare[0], next.path)
	} else {
		next.file, err = create(s.fs, next.path, s.bytes, s.pause)
	}
	if err = errors.Join(err, s.failure.Get()); err != nil {
		if next.file != nil {
			_ = next.file.Close() // the first error counts
		}
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next, s.ready = next, true
	if len(spare) > 0 {
		s.spare = s.spare[1:]
	}
	return nil
}

// reuse makes an empty segment of a file that was one. It begins with nothing, so that a log that ends before it is not
// taken for one that lost its middle.
func reuse(fs vfs.FS, from, path string) (vfs.File, error) {
	if err := renamed(fs, from, path); err != nil {
		return nil, err
	}
	file, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, fmt.Errorf("recycle segment: %w", err)
	}
	_, err = file.WriteAt(make([]byte, headerBytes), 0)
	return file, errors.Join(err, file.SyncData())
}

// create creates a segment with so many zeros, so that it and its name are durable. Pause, unless it is nil, is called
// between pieces, and ends the work when it is false.
func create(fs vfs.FS, path string, bytes int64, pause func(time.Duration) bool) (vfs.File, error) {
	file, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, fmt.Errorf("create segment: %w", err)
	}
	zeros := make([]byte, min(zerosBytes, bytes))
	for at := int64(0); at < bytes && err == nil; at += int64(len(zeros)) {
		began := time.Now()
		if _, err = file.WriteAt(zeros, at); err == nil {
			_, err = file.SyncTo(at + int64(len(zeros))) // else all of it goes to the disk at once
		}
		if err == nil && pause != nil && !pause(min(time.Since(began), pauseMax)) {
			err = errStopped
		}
	}
	if err == nil {
		err = errors.Join(file.SyncData(), pebble.SyncDir(fs, fs.PathDir(path)))
	}
	return file, err
}
