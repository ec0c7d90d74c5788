package kv

import (
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// markersName is the subdirectory of flushName in which markRetained builds its tables.
	markersName = "markers"
	// A table is worth a rewrite if at least 1/retainedPart of it was kept only for a view.
	retainedPart = 8
)

// markRetained makes the next compaction rewrite the tables that kept old values for a view that is now closed.
//
// The engine has no call to compact its last level, and rewrites a table there only if a higher one overlaps it.
// markRetained therefore ingests a tombstone within each such table. Its key is too long to belong to a client.
func (m *Pebble) markRetained() error {
	if err := m.enter(); err != nil {
		return err
	}
	defer m.mu.RUnlock()

	return m.engine(func() error {
		if m.db.Metrics().Snapshots.Count > 0 { // the compaction would keep the values again
			return nil
		}
		levels, err := m.db.SSTables(pebble.WithProperties())
		if err != nil {
			return err
		}

		for _, t := range slices.Concat(levels...) {
			p := t.Properties
			retained := p.SnapshotPinnedKeySize + p.SnapshotPinnedValueSize
			if t.Smallest.UserKey[0] != prefixData || retained <= (p.RawKeySize+p.RawValueSize)/retainedPart {
				continue
			}
			if err := m.ingestMarker(t.Smallest.UserKey); err != nil {
				return err
			}
		}
		return nil
	})
}

// ingestMarker ingests a tombstone for an impossible key that follows the given key.
func (m *Pebble) ingestMarker(after []byte) error {
	key := make([]byte, max(len(after), 1+KeyBytesMax)+1)
	copy(key, after)

	b := m.newTableBuilder(m.options.FS.PathJoin(m.dir, flushName, markersName), 0, flushTableBytes)
	if err := b.makeDir(); err != nil {
		return err
	}
	err := b.add(pebble.InternalKeyKindDelete, key, nil)
	if err := errors.Join(err, b.finish(), m.failure.Get()); err != nil {
		return err
	}
	return m.db.Ingest(context.Background(), b.tables)
}
