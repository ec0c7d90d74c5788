package segments

import "github.com/raftmark/raftmark/storage/datafiles"

// neededSegments implements datafiles.Engine.Needed.
func (l *Log) neededSegments() map[string]bool {
	l.mu.RLock()
	written := l.segments // its elements never change
	if last := len(written) - 1; written[last].used == 0 {
		written = written[:last]
	}
	l.mu.RUnlock()
	names := make(map[string]bool, len(written))
	for _, s := range written {
		names[l.fs.PathBase(s.path)] = true
	}
	return names
}

// prepareAgain implements datafiles.Engine.Repair, for the prepared segment.
func (s *allocator) prepareAgain(path string) bool {
	s.mu.Lock()
	next := s.next
	prepared := s.ready && next.path == path
	s.ready = s.ready && !prepared
	s.mu.Unlock()
	if prepared {
		_ = next.file.Close() // the segment is empty, so an error loses no data
		s.signal()
	}
	return prepared
}

// takeExisting is like take, but prepares a deleted segment again. It costs one stat per segment.
func (s *allocator) takeExisting() (writing, bool) {
	s.mu.Lock()
	next := s.next
	ready := s.ready
	s.mu.Unlock()
	if !ready {
		return writing{}, false
	}
	if _, err := s.fs.Stat(next.path); datafiles.IsMissing(err) {
		s.prepareAgain(next.path)
	}
	return s.take()
}
