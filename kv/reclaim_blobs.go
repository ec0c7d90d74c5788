package kv

import (
	"context"
	"time"
)

// garbagePoll is the interval at which dropGarbage checks the engine's progress.
const garbagePoll = 20 * time.Millisecond

// dropGarbage makes the engine rewrite blob files until they contain no garbage. Writes can add garbage indefinitely, so
// it also returns once as much is dropped as there was at first. If a rewrite lacks disk space, dropGarbage returns the
// size of that file.
func (m *Pebble) dropGarbage(ctx context.Context) (lacking uint64, _ error) {
	m.blobs.collections.Add(1)
	defer m.blobs.collections.Add(-1)
	m.blobs.lastAbort.Store(nil)

	goal := m.blobs.freed.Load() + m.DiskUsage().Garbage
	for m.blobs.freed.Load() < goal {
		if abort := m.blobs.lastAbort.Load(); abort != nil {
			return abort.fileBytes, nil
		}
		if garbage, err := m.startRewrites(); err != nil || garbage == 0 {
			return 0, err
		}

		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-time.After(garbagePoll):
		}
	}
	return 0, nil
}

// startRewrites makes an idle engine consult the blobPolicy, and returns the size of the garbage. The engine has no call
// for that, but looks for work after each of its flushes, even an empty one.
func (m *Pebble) startRewrites() (garbage uint64, _ error) {
	if err := m.enter(); err != nil {
		return 0, err
	}
	defer m.mu.RUnlock()

	err := m.engine(func() (err error) {
		metrics := m.db.Metrics()
		garbage = blobGarbage(metrics)
		if garbage > 0 && metrics.Compact.NumInProgress == 0 {
			_, err = m.db.AsyncFlush()
		}
		return err
	})
	return garbage, err
}
