package kv

import (
	"bytes"
	"errors"
	"iter"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/raft"
)

const (
	// prefetchBytes is the size of the values after which Prefetch stops.
	prefetchBytes = 1 << 20
	// preloadKeysMax is the number of keys after which Preload stops.
	preloadKeysMax = 1 << 16
)

// newLoadHelpers returns the limit on the goroutines that help all callers of loadKeys together. Each blocks a thread,
// and keeps the files of one lookup open, even if the engine's cache of open files has dropped them.
func newLoadHelpers() (*semaphore.Weighted, error) {
	const filesPerLookup = 8 // most of which other lookups share
	limit, err := descriptors.Limit()
	if err != nil {
		return nil, err
	}
	return semaphore.NewWeighted(int64(min(procs.BlockedMax, descriptors.BudgetOf(limit).Tables/filesPerLookup))), nil
}

// Prefetch loads keys into the cache, so that GetCached can serve them. That is faster than reading them one by one. It
// may skip any key. If it fails, the next Read returns the error.
func (m *Pebble) Prefetch(keys [][]byte) {
	if m.enter() != nil {
		return
	}
	defer m.mu.RUnlock()
	_ = m.engine(func() error { return m.loadKeys(keys, prefetchBytes) }) // the error is sticky
}

// Preload implements replica.PreloadingMachine. If reads wait for the disk, it loads the keys that the entries will
// read, all at once. Apply would read them one by one, and block the cache meanwhile.
func (m *Pebble) Preload(entries iter.Seq[*raft.Entry]) {
	if m.reads.slow.Load() {
		m.preload(entries) // a separate function, because its loop allocates on entry
	}
}

func (m *Pebble) preload(entries iter.Seq[*raft.Entry]) {
	if m.enter() != nil {
		return
	}
	defer m.mu.RUnlock()

	var command Command
	var keys [][]byte
	for e := range entries {
		if len(keys) >= preloadKeysMax {
			break
		}
		if e.Kind == raft.EntryCommand && command.Decode(e.Data) == nil {
			keys = appendKeysReadByUpdate(keys, &command)
		}
	}

	// More values would evict the first ones before they are used.
	_ = m.engine(func() error { return m.loadKeys(keys, m.flushBytes) }) // the error is sticky
}

// appendKeysReadByUpdate appends the keys whose old values decide what c changes. It ignores the values that only a
// reply needs, because followers build none.
func appendKeysReadByUpdate(keys [][]byte, c *Command) [][]byte {
	switch {
	case c.Op == OpDel:
		return append(keys, c.Keys...)
	case c.Op == OpIncr, c.Op == OpCAS, c.Op == OpSet && c.Flags != 0:
		return append(keys, c.Key)
	default:
		return keys
	}
}

// loadKeys copies keys from Pebble to the cache, until their values exceed limit bytes. It caches absent keys as
// tombstones. It looks them up in key order, so that neighbors share their tables. If reads wait for the disk, it
// overlaps them.
func (m *Pebble) loadKeys(keys [][]byte, limit int) error {
	missing := make([][]byte, 0, len(keys))
	m.cacheMu.RLock()
	for _, key := range keys {
		if _, _, known := m.state.cache.get(key); !known {
			missing = append(missing, key)
		}
	}

	mark := m.state.cache.mark() // before a reader fixes its version of the engine, so that fill sees all later writes
	m.cacheMu.RUnlock()

	slices.SortFunc(missing, bytes.Compare)
	load := keyLoad{machine: m, keys: slices.CompactFunc(missing, bytes.Equal), mark: mark}
	load.bytesLeft.Store(int64(limit))
	defer load.helpers.Wait()
	if m.reads.slow.Load() {
		load.startHelpers()
	}
	return load.run()
}

// keyLoad is one call of loadKeys. The caller's goroutine and its helpers each take the next key.
type keyLoad struct {
	machine *Pebble
	keys    [][]byte
	mark    uint64 // see cache.mark

	taken, bytesLeft atomic.Int64
	helpers          sync.WaitGroup
}

// startHelpers starts a goroutine for each key but the first, as far as other loads leave any.
func (l *keyLoad) startHelpers() {
	m := l.machine
	for range len(l.keys) - 1 {
		if !m.loadHelpers.TryAcquire(1) {
			return
		}
		l.helpers.Go(func() {
			defer m.loadHelpers.Release(1)
			_ = m.background(l.run) // the error is sticky
		})
	}
}

func (l *keyLoad) run() (err error) {
	m := l.machine
	cache := m.state.cache
	engine := m.reader(m.db)
	defer func() { err = errors.Join(err, engine.release()) }()

	for l.bytesLeft.Load() >= 0 {
		i := int(l.taken.Add(1)) - 1
		if i >= len(l.keys) {
			break
		}

		value, found, err := engine.get(l.keys[i])
		if err != nil {
			return err
		}
		if len(value) <= cache.segmentBytes {
			m.cacheMu.Lock()
			cache.fill(&change{prefix: prefixData, key: l.keys[i], value: value, tombstone: !found}, l.mark)
			m.flushIfDue()
			m.cacheMu.Unlock()
		}
		l.bytesLeft.Add(-int64(len(value)))

		if m.reads.slow.Load() { // many readers then wait at once, and each would keep several blob files open
			if err := engine.release(); err != nil {
				return err
			}
		}
	}
	return nil
}
