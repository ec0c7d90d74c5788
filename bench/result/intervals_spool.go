package result

import (
	"cmp"
	"io"
	"os"
	"slices"
)

// spool sorts the lines of intervals.hlog by time. The lines wait in a temporary file, and only their index is in
// memory: one span per interval.
type spool struct {
	file  *os.File
	size  int64
	spans []span
}

// span is a range of the spool's file whose lines have the same start time.
type span struct{ startMs, offset, length int64 }

func newSpool(dir string) (*spool, error) {
	file, err := os.CreateTemp(dir, "."+IntervalsFile+"-*")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(file.Name()) // a killed run leaves no file; if the OS refuses this, discard removes it
	return &spool{file: file}, nil
}

func (s *spool) empty() bool { return len(s.spans) == 0 }

// firstMs returns the earliest start time. The spool must not be empty.
func (s *spool) firstMs() int64 { return slices.MinFunc(s.spans, byStart).startMs }

func byStart(x, y span) int { return cmp.Compare(x.startMs, y.startMs) }

func (s *spool) add(startMs int64, line []byte) error {
	if _, err := s.file.WriteAt(line, s.size); err != nil {
		return err
	}
	if s.empty() || s.spans[len(s.spans)-1].startMs != startMs {
		s.spans = append(s.spans, span{startMs: startMs, offset: s.size})
	}
	s.spans[len(s.spans)-1].length += int64(len(line))
	s.size += int64(len(line))
	return nil
}

// writeSorted writes the lines by start time. Lines with the same start time keep their order.
func (s *spool) writeSorted(out io.Writer) error {
	slices.SortStableFunc(s.spans, byStart)
	var lines []byte
	for _, at := range s.spans {
		lines = slices.Grow(lines[:0], int(at.length))[:at.length]
		if _, err := s.file.ReadAt(lines, at.offset); err != nil {
			return err
		}
		if _, err := out.Write(lines); err != nil {
			return err
		}
	}
	return nil
}

func (s *spool) discard() {
	_ = s.file.Close()
	_ = os.Remove(s.file.Name())
}
