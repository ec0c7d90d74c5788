package kv

import (
	"context"
	"math"
	"strings"
	"time"
)

// deletionWait is how long awaitDeletions waits for the next file to be deleted.
const deletionWait = 3 * time.Second

// awaitDeletions waits until the engine has deleted the files that compactions and rewrites have replaced. The engine
// does that in the background, after their last reader has finished. The wait stops once the number of such files no
// longer falls, because a stream to a stalled receiver keeps its files, and further writes replace more.
func (m *Pebble) awaitDeletions(ctx context.Context) error {
	fewest := math.MaxInt
	for deadline := time.Now().Add(deletionWait); time.Now().Before(deadline); {
		unused, err := m.countUnusedFiles()
		if err != nil || unused <= 0 {
			return err
		}
		if unused < fewest {
			fewest = unused
			deadline = time.Now().Add(deletionWait)
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(garbagePoll):
		}
	}
	return nil
}

// countUnusedFiles returns the number of tables and blob files on the disk that are not part of the current state. It
// lists the directory, because the engine's metrics omit replaced blob files that still have a reader.
func (m *Pebble) countUnusedFiles() (unused int, _ error) {
	if err := m.enter(); err != nil {
		return 0, err
	}
	defer m.mu.RUnlock()

	err := m.engine(func() error {
		metrics := m.db.Metrics()
		names, err := m.options.FS.List(m.dir)
		for _, name := range names {
			if isBlobFile(name) || strings.HasSuffix(name, ".sst") {
				unused++
			}
		}
		unused -= int(metrics.Table.Local.LiveCount + metrics.BlobFiles.LiveCount)
		return err
	})
	return unused, err
}
