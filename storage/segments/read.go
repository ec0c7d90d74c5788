package segments

import (
	"bytes"
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
)

// readBytes is the size of each file read. It slightly exceeds one extent, the distance between indexed offsets.
const readBytes = extentBytes + 16<<10

// Read implements replica.Log. An I/O error or corruption is sticky, like a write error, because an unreadable log may
// not survive a restart.
func (l *Log) Read(after, upto raft.Index, bytesMax int) (raft.Span, error) {
	l.reading.RLock()
	defer l.reading.RUnlock()

	first, extents, err := l.find(after, upto)
	if err != nil {
		return raft.Span{}, fmt.Errorf("read log (%d, %d]: %w", after, upto, err)
	}

	span, err := l.collect(extents, after, upto, bytesMax)
	if err == nil && after == first.Index && span.Prev != first {
		err = corrupt("log begins after %v, its first run after %v", first, span.Prev)
	}
	if err != nil {
		err = fmt.Errorf("read log (%d, %d]: %w", after, upto, err)
		_ = l.failure.Set(err)
		return raft.Span{}, err
	}
	return span, nil
}

// find checks the range, and returns the last compacted entry and the extents that hold the range.
func (l *Log) find(after, upto raft.Index) (raft.EntryID, []extent, error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if err := l.usable(); err != nil {
		return raft.EntryID{}, nil, err
	}
	s := &l.contents.state
	if after < s.First.Index {
		return s.First, nil, fmt.Errorf("log begins after %v: %w", s.First, raft.ErrCompacted)
	}
	if upto > s.Last.Index || after >= upto {
		return s.First, nil, fmt.Errorf("log ends at %v: %w", s.Last, raft.ErrOutOfRange)
	}
	return s.First, l.contents.index.between(after, upto), nil
}

// collect reads the entries (after, upto] from extents, or as many as fit in bytesMax.
func (l *Log) collect(extents []extent, after, upto raft.Index, bytesMax int) (raft.Span, error) {
	reading := runs.NewReading(after, upto, bytesMax)
	for len(extents) > 0 {
		n := 1
		for n < len(extents) && extents[n].segment == extents[0].segment {
			n++
		}

		last := upto
		if n < len(extents) {
			last = min(last, extents[n].first-1)
		}

		done, err := l.collectFrom(extents[:n], last, &reading)
		if err != nil {
			return raft.Span{}, fmt.Errorf("%s: %w", extents[0].segment.path, err)
		}
		if done {
			break
		}
		extents = extents[n:]
	}

	return reading.Span(), nil
}

// collectFrom reads entries up to the given index from the extents of one segment. It reports whether the read is
// complete.
func (l *Log) collectFrom(extents []extent, last raft.Index, reading *runs.Reading) (done bool, err error) {
	file, err := l.fs.Open(extents[0].segment.path)
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }() // the file is read-only, so the error is irrelevant

	records := scanner{file: file, chunk: readBytes}
	for i, e := range extents {
		records.offset = e.offset
		upto := last
		if i+1 < len(extents) {
			upto = min(upto, extents[i+1].first-1)
		}

		for !done && reading.Next() <= upto {
			h, record, ok, err := records.next()
			if err != nil {
				return false, err
			}

			if !ok {
				return false, corrupt("no record at offset %d, want entry %d", records.offset, reading.Next())
			}
			if h.kind != kindEntries || h.last.Index < reading.Next() {
				continue
			}

			entries, err := decode(h, record, upto)
			if err != nil {
				return false, err
			}
			if done, err = reading.Add(h.prev, entries); err != nil {
				return false, err
			}
		}
	}

	return done, nil
}

// decode returns a record's entries up to index last. Entries above that index were truncated by a later append.
func decode(h header, record []byte, last raft.Index) ([]raft.Entry, error) {
	if last <= h.prev.Index {
		return nil, corrupt("found entries after %v, want entry %d", h.prev, last)
	}
	entries, err := raft.DecodeEntries(bytes.Clone(record[headerBytes:]), int(h.last.Index-h.prev.Index))
	if err != nil {
		return nil, corrupt("entries after %v: %v", h.prev, err)
	}
	if got := entries[len(entries)-1].Term; got != h.last.Term {
		return nil, corrupt("entries after %v: last term %d, header says %d", h.prev, got, h.last.Term)
	}
	if last < h.last.Index {
		entries = entries[:last-h.prev.Index]
	}
	return entries, nil
}

// has reports whether the log contains id, which must be above state.First. mu must be held.
func (l *Log) has(id raft.EntryID) (bool, error) {
	if id.Index >= l.contents.state.Last.Index {
		return id == l.contents.state.Last, nil
	}
	span, err := l.collect(l.contents.index.between(id.Index-1, id.Index), id.Index-1, id.Index, 0)
	if err != nil {
		return false, err
	}
	return span.Entries[0].Term == id.Term, nil
}
