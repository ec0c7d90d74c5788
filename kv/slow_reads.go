package kv

import (
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/procs"
)

const (
	// A read has probably waited for the disk if it takes slowRead longer than a copy at 1 GB/s. A read from the page
	// cache takes a few microseconds.
	slowRead = 100 * time.Microsecond
	// A lookup after a slow read adds slowLookupScore to a score, and any other subtracts 1. A read is also slow if its
	// thread was preempted, but that is too rare for the score to rise.
	slowLookupScore = 16
	// Reads are slow from slowScore on, and until the score stays below it for slowReadsCheck.
	slowScore      = 8 * slowLookupScore
	slowReadsCheck = 500 * time.Millisecond
)

// slowReads detects that lookups in the engine wait for the disk. They are then worth overlapping. Otherwise they are
// limited by the CPU, and more goroutines or Ps would only slow them down.
//
// It times the reads of files, and not whole lookups. Those also wait for locks, and do so more often with more Ps, so
// they would keep themselves slow.
type slowReads struct {
	procs  *procs.Limiter
	waited atomic.Bool // whether a read was slow since the last lookup
	score  atomic.Int64
	slow   atomic.Bool
}

// observeRead records a read of a file, which may belong to a lookup or to a compaction.
func (s *slowReads) observeRead(took time.Duration, bytes int) {
	if took >= slowRead+time.Duration(bytes)*time.Nanosecond {
		s.waited.Store(true)
	}
}

// observeLookup records the end of a lookup.
func (s *slowReads) observeLookup() {
	if !s.waited.Load() {
		if s.score.Load() > 0 {
			s.score.Add(-1)
		}
		return
	}

	s.waited.Store(false)
	if s.score.Add(slowLookupScore) >= slowScore && !s.slow.Load() && s.slow.CompareAndSwap(false, true) {
		s.procs.BeginBlocking()
		time.AfterFunc(slowReadsCheck, s.check)
	}
}

// check runs periodically while reads are slow, because lookups may have stopped altogether.
func (s *slowReads) check() {
	if s.score.Swap(0) >= slowScore {
		time.AfterFunc(slowReadsCheck, s.check)
		return
	}
	s.procs.EndBlocking()
	s.slow.Store(false)
}

// timedReadsFS reports the duration of each read to a slowReads.
type timedReadsFS struct {
	vfs.FS
	reads *slowReads
}

// Unwrap implements vfs.FS.
func (fs timedReadsFS) Unwrap() vfs.FS { return fs.FS }

// Open implements vfs.FS.
func (fs timedReadsFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	file, err := fs.FS.Open(name, opts...)
	if err != nil {
		return nil, err
	}
	return &timedFile{File: file, reads: fs.reads}, nil
}

type timedFile struct {
	vfs.File
	reads *slowReads
}

// ReadAt implements vfs.File.
func (f *timedFile) ReadAt(p []byte, offset int64) (int, error) {
	began := time.Now()
	n, err := f.File.ReadAt(p, offset)
	f.reads.observeRead(time.Since(began), n)
	return n, err
}
