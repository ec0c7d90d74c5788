package kv

import "github.com/raftmark/raftmark/storage"

// Tables returns the flush and compaction counts since OpenPebble, or zero after Close.
func (m *Pebble) Tables() (work storage.TableWork) {
	if m.enter() != nil {
		return work
	}
	defer m.mu.RUnlock()
	_ = m.engine(func() error { // the error is sticky
		work = storage.TableWork{Flushes: m.flushCount.Load(), Merges: uint64(m.db.Metrics().Compact.Count)}
		return nil
	})
	return work
}
