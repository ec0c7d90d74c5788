package replica

import "slices"

import "github.com/raftmark/raftmark/raft"

// logMeter tracks the size of the log by Entry.Size, and the approximate size of any range. It stores at most
// sizeRunsMax runs of entries, and assumes that the entries within a run have equal size.
type logMeter struct {
	bytes    int
	runs     []sizeRun // contiguous, ascending
	runBytes int       // size at which a run is closed and the next one starts
}

// sizeRun is the size of the entries in (after, upto].
type sizeRun struct {
	after, upto raft.Index
	bytes       int
}

const (
	sizeRunsMax     = 4096
	sizeRunBytesMin = 64 << 10
)

// append adds the entries in (after, upto], replacing any entries above after.
func (m *logMeter) append(after, upto raft.Index, bytes int) {
	m.truncate(after)
	m.bytes += bytes
	if n := len(m.runs); n > 0 && m.runs[n-1].bytes < max(m.runBytes, sizeRunBytesMin) {
		m.runs[n-1].upto = upto
		m.runs[n-1].bytes += bytes
		return
	}
	if len(m.runs) >= sizeRunsMax {
		m.halve()
	}
	m.runs = append(m.runs, sizeRun{after: after, upto: upto, bytes: bytes})
}

// halve merges adjacent pairs of runs.
func (m *logMeter) halve() {
	kept := m.runs[:0]
	for i := 0; i+1 < len(m.runs); i += 2 {
		kept = append(kept, sizeRun{
			after: m.runs[i].after,
			upto:  m.runs[i+1].upto,
			bytes: m.runs[i].bytes + m.runs[i+1].bytes,
		})
	}
	m.runs = kept
	m.runBytes = 2 * max(m.runBytes, sizeRunBytesMin)
}

// truncate removes the entries above index.
func (m *logMeter) truncate(index raft.Index) {
	for n := len(m.runs); n > 0 && m.runs[n-1].upto > index; n = len(m.runs) {
		last := &m.runs[n-1]
		if last.after >= index {
			m.bytes -= last.bytes
			m.runs = m.runs[:n-1]
			continue
		}
		keep := last.bytesUpto(index)
		m.bytes -= last.bytes - keep
		last.upto = index
		last.bytes = keep
	}
}

// compact removes the entries up to index.
func (m *logMeter) compact(index raft.Index) {
	gone := 0
	for gone < len(m.runs) && m.runs[gone].upto <= index {
		m.bytes -= m.runs[gone].bytes
		gone++
	}
	m.runs = append(m.runs[:0], m.runs[gone:]...)
	if len(m.runs) > 0 && m.runs[0].after < index {
		first := &m.runs[0]
		cut := first.bytesUpto(index)
		m.bytes -= cut
		first.after = index
		first.bytes -= cut
	}
}

// bytesAfter returns the size of the entries after index.
func (m *logMeter) bytesAfter(index raft.Index) (bytes int) {
	for i := len(m.runs) - 1; i >= 0 && m.runs[i].upto > index; i-- {
		bytes += m.runs[i].bytes - m.runs[i].bytesUpto(max(index, m.runs[i].after))
	}
	return bytes
}

// suffixOf returns an index such that the total size of the entries after it is at most bytes.
func (m *logMeter) suffixOf(bytes int) raft.Index {
	for _, v := range slices.Backward(m.runs) {
		bytes -= v.bytes
		if bytes < 0 {
			return v.upto
		}
	}
	return 0
}

// bytesUpto estimates the size of the run's entries up to index.
func (r *sizeRun) bytesUpto(index raft.Index) int {
	return int(float64(r.bytes) * float64(index-r.after) / float64(r.upto-r.after))
}

// logSize is the size of a part of the log.
type logSize struct{ entries, bytes int }

func (s *logSize) add(entries, bytes int) {
	s.entries += entries
	s.bytes += bytes
}

// reaches reports whether s has reached limit in entries or in bytes.
func (s logSize) reaches(limit logSize) bool {
	return s.entries >= limit.entries || s.bytes >= limit.bytes
}

// times returns s multiplied by the given factor.
func (s logSize) times(part float64) logSize {
	return logSize{entries: int(part * float64(s.entries)), bytes: int(part * float64(s.bytes))}
}

func entriesSize(entries []raft.Entry) int {
	size := 0
	for i := range entries {
		size += entries[i].Size()
	}
	return size
}
