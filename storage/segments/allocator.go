package segments

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/pebble"
)

const (
	// zerosBytes is the size of each write that prefills a new segment. Each write is followed by an equally long pause,
	// up to pauseMax, so that other users of the disk are not starved.
	zerosBytes = 256 << 10
	pauseMax   = 10 * time.Millisecond
	// removePause paces file deletion, because discarding many blocks at once delays all fsyncs on the disk.
	removePause = 250 * time.Millisecond
)

// allocator prepares the next segment file in the background, and recycles or deletes compacted ones.
//
// A compacted segment is renamed to NUMBER.spare, and is deleted if there are too many spare files. To prepare the next
// segment, the allocator renames a spare file and zeroes its first header. If there is no spare file, it creates a new
// one and fills it with zeros. None of these files holds data, so it is not an error if a cleanup job has deleted one.
type allocator struct {
	procs   *procs.Limiter
	fs      vfs.FS
	failure *storage.Failure
	dir     string
	bytes   int64         // prefill size of a new segment
	large   int64         // segments larger than this are not recycled
	spares  int           // maximum number of spare files
	reading *sync.RWMutex // points to Log.reading

	wake chan struct{}
	stop chan struct{}
	done chan struct{} // closed by the goroutine; nil if it was never started

	mu     sync.Mutex
	next   writing
	ready  bool
	given  []*segment // segments to retire, in ascending order to avoid gaps
	spare  []string   // paths of the spare files
	number uint64     // number of the next segment to prepare
}

// start starts the goroutine, which first prepares the segment with the given number.
func (s *allocator) start(number uint64) {
	s.number = number
	s.wake = make(chan struct{}, 1)
	s.stop = make(chan struct{})
	s.done = make(chan struct{})
	go s.run()
	s.signal()
}

func (s *allocator) signal() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// take returns the next segment if it is ready, and triggers the preparation of another.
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

// give takes ownership of the log's oldest segments, which the index no longer refers to.
func (s *allocator) give(emptied []*segment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.given = append(s.given, emptied...)
	s.signal()
}

// end stops the goroutine and closes the prepared segment.
func (s *allocator) end() {
	if s.done == nil {
		return
	}
	close(s.stop)
	<-s.done
	if next, ready := s.take(); ready {
		_ = next.file.Close() // the segment is empty, so an error loses no data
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

// work performs one pending task. It returns false if there is none, or the log has closed or failed.
func (s *allocator) work() bool {
	s.mu.Lock()
	ready := s.ready
	number := s.number
	emptied := s.given
	spare := s.spare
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

// errStopped means that the log was closed.
var errStopped = errors.New("stopped")

// pause waits for d, or until there is new work. It returns false if the log has closed or failed.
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

// retire turns a segment into a spare, or deletes it if it is too large. It first waits for reads that started before
// the segment was released.
func (s *allocator) retire(emptied *segment) error {
	s.awaitReaders()
	if emptied.used > s.large {
		if err := removed(s.fs, emptied.path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.given = s.given[1:]
		return nil
	}

	if err := renamed(s.fs, emptied.path, emptied.sparePath()); err != nil && !errors.Is(err, os.ErrNotExist) {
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
	if err := s.fs.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("remove spare segment: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spare = s.spare[1:]
	return nil
}

// prepare makes the segment with the given number ready, by recycling the first spare file if there is one.
func (s *allocator) prepare(number uint64, spare []string) error {
	next := writing{segment: newSegment(s.fs, s.dir, number)}
	var err error
	if len(spare) > 0 {
		next.file, err = reuse(s.fs, spare[0], next.path)
	}
	if len(spare) == 0 || errors.Is(err, os.ErrNotExist) {
		next.file, err = create(s.fs, next.path, s.bytes, s.pause)
	}
	if err = errors.Join(err, s.failure.Get()); err != nil {
		if next.file != nil {
			_ = next.file.Close() // keep the earlier error
		}
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.next = next
	s.ready = true
	if len(spare) > 0 {
		s.spare = s.spare[1:]
	}
	return nil
}

// reuse recycles a spare file as an empty segment. It zeroes the first header, so that Load does not mistake old
// records for evidence of a gap in the log.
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

// create durably creates a segment and prefills it with the given number of zero bytes. If pause is not nil, it is
// called between writes, and aborts the prefill by returning false.
func create(fs vfs.FS, path string, bytes int64, pause func(time.Duration) bool) (vfs.File, error) {
	file, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, fmt.Errorf("create segment: %w", err)
	}

	zeros := make([]byte, min(zerosBytes, bytes))
	for at := int64(0); at < bytes && err == nil; at += int64(len(zeros)) {
		began := time.Now()
		if _, err = file.WriteAt(zeros, at); err == nil {
			_, err = file.SyncTo(at + int64(len(zeros))) // avoids one large writeback at the end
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
