package kv

import (
	"context"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// garbagePoll is the interval at which dropGarbage checks the engine's progress.
const garbagePoll = 20 * time.Millisecond

// dropGarbage makes the engine rewrite blob files until they contain no garbage. Writes can add garbage indefinitely,
// so it also returns once as much is dropped as there was at first. If a rewrite lacks disk space, dropGarbage returns
// the size of that file. If a compaction that lacks space keeps the rewrites from starting, it returns the size of all
// tables.
func (m *Pebble) dropGarbage(ctx context.Context) (lacking uint64, _ error) {
	m.blobs.collections.Add(1)
	defer m.blobs.collections.Add(-1)
	m.blobs.lastAbort.Store(nil)

	stuck := make(chan struct{})
	defer m.space.afterAborts(stepAbortsMax, func() { close(stuck) })()

	goal := m.blobs.freed.Load() + m.DiskUsage().Garbage
	for {
		metrics, err := m.wakeEngine()
		if err != nil || blobGarbage(metrics) == 0 || m.blobs.freed.Load() >= goal {
			return 0, err
		}
		if abort := m.blobs.lastAbort.Load(); abort != nil {
			return abort.fileBytes, nil
		}

		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-stuck:
			return metrics.Table.Local.LiveSize, nil
		case <-time.After(garbagePoll):
		}
	}
}

// wakeEngine makes an idle engine look for work, and returns its metrics. The engine has no call for that, but does so
// after each of its flushes, even an empty one. The work includes deleted keys in the last level, which a manual
// compaction skips, and which an idle engine would otherwise keep after an aborted compaction.
func (m *Pebble) wakeEngine() (metrics *pebble.Metrics, _ error) {
	if err := m.enter(); err != nil {
		return nil, err
	}
	defer m.mu.RUnlock()

	err := m.engine(func() (err error) {
		metrics = m.db.Metrics()
		if metrics.Compact.NumInProgress == 0 && metrics.Flush.NumInProgress == 0 {
			_, err = m.db.AsyncFlush()
		}
		return err
	})
	return metrics, err
}
