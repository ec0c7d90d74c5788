package pebble

import (
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// laterWALs is the number of WALs to prefill, so that the engine always has one to recycle.
	laterWALs = 2
	// laterPieceBytes is the size of each prefill write. It bounds the extra data that an append's fsync may have to
	// flush.
	laterPieceBytes = 256 << 10
	// laterPause is the pause after each prefill write, as a multiple of the write's duration. It limits prefilling to 10%
	// of the disk's time.
	laterPause = 9
)

// primeLater starts the prefill that Open deferred, if any. Unlike [Prime], it runs concurrently with appends, so it is
// throttled more and does not fill memtables. mu must be held.
func (l *Log) primeLater() {
	if !l.unprimed {
		return
	}
	l.unprimed = false
	l.priming.Go(func() {
		limiter := l.options.Procs
		limiter.Borrow()
		defer limiter.Return()
		var err error
		if err, l.primePanicked = l.failure.Guard(l.fillWALs); err != nil {
			_ = l.failure.Set(fmt.Errorf("prefill write-ahead log: %w", err))
		}
	})
}

// fillWALs prefills laterWALs WALs. It returns nil early if the log closes or fails.
func (l *Log) fillWALs() error {
	full := min(l.options.WALPrimeBytes/primedWALsMin, l.options.MemTableBytes)
	piece := make([]byte, min(full, laterPieceBytes))
	for range laterWALs {
		for left := full; left > 0; left -= len(piece) {
			began := time.Now()
			if err := l.db.LogData(piece, pebble.Sync); err != nil {
				return err
			}
			if !whileOpen(l, time.After(laterPause*time.Since(began))) {
				return nil
			}
		}
		if flushed, err := l.db.AsyncFlush(); err != nil || !whileOpen(l, flushed) {
			return err
		}
	}

	return nil
}

// whileOpen waits for done, and reports false if the log closes or fails first.
func whileOpen[T any](l *Log, done <-chan T) bool {
	select {
	case <-done:
		return true
	case <-l.closing:
	case <-l.failure.Failed():
	}
	return false
}
