package segments

import (
	"fmt"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/internal/runs"
)

// Compact implements replica.Log. It writes one record and waits for a sync, which concurrent appends share. Segments
// that hold only compacted entries can then be recycled.
func (l *Log) Compact(upto raft.Snapshot) error {
	wait, err := l.startCompact(upto)
	if err != nil || wait == nil {
		return err
	}
	if err := wait(); err != nil {
		return fmt.Errorf("compact log: %w", err)
	}
	l.drop()
	return nil
}

// startCompact writes the new start of the log. It returns a nil wait function if there is nothing to do.
func (l *Log) startCompact(upto raft.Snapshot) (wait func() error, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if err := l.writable(); err != nil {
		return nil, err
	}

	log := l.contents.state
	if !log.Changes(upto) {
		return nil, nil
	}

	has := upto.Last == raft.EntryID{} // a snapshot with a zero ID only sets the initial configuration
	if !has {
		if has, err = l.has(upto.Last); err != nil {
			return nil, l.failure.Set(fmt.Errorf("compact log: %w", err))
		}
	}
	if err := runs.CheckCompact(log, upto, has); err != nil {
		return nil, fmt.Errorf("compact log: %w", err)
	}
	if !has {
		log.Last = upto.Last
	}

	log.First = upto.Last
	log.Configuration = upto.Configuration
	log.ConfigurationIndex = upto.ConfigurationIndex
	l.begin(0)
	l.batch.add(header{kind: kindBegin, prev: log.First, last: log.Last}, func(dst []byte) []byte {
		return appendBegin(dst, log)
	})

	if wait, err = l.write(true); err != nil {
		return nil, l.failure.Set(fmt.Errorf("compact log: %w", err))
	}
	return wait, nil
}

// drop releases the segments before the one that holds the start of the log.
func (l *Log) drop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	begins := l.segments[len(l.segments)-1]
	if x := l.contents.index.extents; len(x) > 0 {
		begins = x[0].segment
	}
	n := int(begins.number - l.segments[0].number)
	if l.closed || n == 0 {
		return
	}
	l.allocator.give(l.segments[:n:n])
	l.segments = l.segments[n:]
}
