package segments

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// loadBytes is the read size during Load.
const loadBytes = 1 << 20

// Load implements replica.Log. The first call reads the whole log, and verifies all checksums and the hash chain.
func (l *Log) Load() (raft.LogState, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.closed {
		return raft.LogState{}, fmt.Errorf("raft log: %w", raft.ErrClosed)
	}
	if err := l.failure.Get(); err != nil {
		return raft.LogState{}, err
	}
	if l.loaded {
		return l.contents.state, nil
	}

	err := l.load()
	if err = errors.Join(err, l.failure.Get()); err != nil {
		return raft.LogState{}, l.failure.Set(fmt.Errorf("load log: %w", err))
	}

	l.loaded = true
	return l.contents.state, nil
}

func (l *Log) load() error {
	last, err := l.scan()
	if err != nil {
		return err
	}
	if err := l.contents.check(); err != nil {
		return fmt.Errorf("%s: %w", storage.LogDir(l.options.Dir), err)
	}

	rest := l.segments[last+1:]
	if later, err := l.begun(rest); err != nil {
		return err
	} else if later != nil {
		return corrupt("corruption after byte %d of %s, but the log continues in %s",
			l.segments[last].used, l.segments[last].path, later.path)
	}

	created := l.claim != nil && l.claim.LogCreated()
	var discarded []string // the files that are replaced or removed below
	for _, s := range l.segments[last:] {
		discarded = append(discarded, l.fs.PathBase(s.path))
	}

	lost, err := watermark.Verify(watermark.Options{Log: l.options, FS: l.base, Created: created},
		l.contents.end, l.contents.state.HardState, discarded)
	if err != nil {
		return err
	}

	file, err := l.segments[last].renew(l.fs, l.allocator.bytes, lost)
	if err != nil {
		return fmt.Errorf("%s: %w", l.segments[last].path, err)
	}
	l.writes = []writing{{l.segments[last], file}}
	l.durable.Store(l.contents.end.Seq)
	l.watermark, err = watermark.Open(watermark.Options{
		Log:     l.options,
		FS:      l.fs,
		Failure: l.failure,
		Created: created,
		Lose:    l.lose,
	}, l.contents.end, l.contents.state.HardState)
	if err != nil {
		return err
	}

	if l.claim != nil {
		if err := l.claim.NoteLog(); err != nil {
			return err
		}
	}

	l.segments = slices.Clip(l.segments[:last+1])
	for _, s := range slices.Backward(rest) {
		if err := removed(l.fs, s.path); err != nil {
			return err
		}
	}

	l.allocator.start(l.segments[last].number + 1)
	datafiles.Register(l.base, l.allocator.dir, datafiles.Engine{
		Needed: l.neededSegments,
		Repair: l.allocator.prepareAgain,
	})
	return nil
}

// scan applies the records of all segments, and returns the position of the last non-empty segment, or 0.
func (l *Log) scan() (last int, err error) {
	for i, s := range l.segments {
		file, err := l.fs.Open(s.path)
		if err != nil {
			return 0, err
		}
		if err := errors.Join(l.contents.load(file, s, i == 0), file.Close()); err != nil {
			return 0, fmt.Errorf("%s: %w", s.path, err)
		}
		if s.used == 0 {
			break
		}
		last = i
	}
	return last, nil
}

// load applies the records of all complete appends in s. The chain of the oldest segment's first record is not checked,
// because its predecessor was deleted.
func (c *contents) load(file io.ReaderAt, s *segment, oldest bool) error {
	var pending []record
	records := scanner{file: file, chunk: loadBytes}
	end := c.end
	for {
		offset := records.offset
		if !oldest || offset > 0 {
			if ok, err := records.continues(end); !ok {
				return err
			}
		}

		h, raw, ok, err := records.next()
		if !ok || (offset == 0 && h.kind != kindBegin) {
			return err
		}

		r := record{header: h, at: offset, next: h.next(raw)}
		if h.kind != kindEntries {
			r.payload = slices.Clone(raw[headerBytes:])
		}
		pending = append(pending, r)
		end.Seq = h.seq
		end.Chain = r.next

		if !h.final {
			continue
		}

		for _, r := range pending {
			if err := c.apply(r, s); err != nil {
				return err
			}
		}

		pending = pending[:0]
		s.used = records.offset
	}
}

// begun returns the first of the given segments that starts with a record newer than the log's end, or nil. It skips a
// segment whose first record continues the hash chain, because in that case only the segment's first append is corrupt.
func (l *Log) begun(rest []*segment) (*segment, error) {
	for _, s := range rest {
		file, err := l.fs.Open(s.path)
		if err != nil {
			return nil, err
		}
		records := scanner{file: file, chunk: headerBytes}
		h, _, ok, err := records.next()
		if err = errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
		if ok && h.seq > l.contents.end.Seq && h.chain != l.contents.end.Chain {
			return s, nil
		}
	}

	return nil, nil
}
