package pebble

import "github.com/raftmark/raftmark/storage/datafiles"

// neededTables implements datafiles.Engine.Needed.
func (l *Log) neededTables() map[string]bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if l.closed || l.panicked {
		return nil
	}
	names, err := datafiles.Tables(l.db)
	_ = l.failure.Set(err)
	return names
}

// repairWAL implements datafiles.Engine.Repair. The memtables still hold the contents of a lost WAL, so a flush saves
// them, and starts a new WAL. Stopping instead would lose them, on all nodes if a cleanup job caused the loss.
func (l *Log) repairWAL(path string) bool {
	flushed := l.startFlush()
	if flushed == nil || !whileOpen(l, flushed) || l.failure.Get() != nil {
		return false
	}
	l.options.Logger.Warn("a write-ahead file was removed, replaced or truncated, so the raft log was flushed from "+
		"memory; exclude the data directory from cleanup jobs and logrotate", "node", uint64(l.options.Node), "path", path)
	return true
}

// startFlush returns a channel that is closed when all memtables are flushed, or nil if the log has closed or failed.
func (l *Log) startFlush() (flushed <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.writable() != nil {
		return nil
	}
	err := l.guard(func() (err error) {
		flushed, err = l.db.AsyncFlush()
		return err
	})
	_ = l.failure.Set(err)
	return flushed
}
