package kv

import (
	"bytes"
	"errors"
	"iter"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/raft"
)

const (
	// prefetchBytes is the size of the values after which Prefetch stops.
	prefetchBytes = 1 << 20
	// preloadKeysMax is the number of keys after which Preload stops.
	preloadKeysMax = 1 << 16
)

// valueChoice says which values loadKeys reads.
type valueChoice int

const (
	allValues valueChoice = iota
	// smallValues suits commands that ask only whether a key exists. A large value stays in the engine, and the command
	// then finds its key in the engine's block cache. Direct reads bypass that cache, so their values are always loaded.
	smallValues
)

// newLoadHelpers returns the limit on the goroutines that help all callers of loadKeys together. Each blocks a thread,
// and keeps the files of one lookup open, even if the engine's cache of open files has dropped them.
func newLoadHelpers(tableFiles int) *semaphore.Weighted {
	const filesPerLookup = 8 // most of which other lookups share
	return semaphore.NewWeighted(int64(min(procs.BlockedMax, tableFiles/filesPerLookup)))
}

// Prefetch loads keys into the cache, so that GetCached can serve them. That is faster than reading them one by one. It
// may skip any key. If it fails, the next Read returns the error.
func (m *Pebble) Prefetch(keys [][]byte) {
	if m.enter() != nil {
		return
	}
	defer m.mu.RUnlock()
	_ = m.engine(func() error { return m.loadKeys(keys, allValues, prefetchBytes) }) // the error is sticky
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
	var keys keysOfUpdates
	for e := range entries {
		if len(keys.read)+len(keys.tested) >= preloadKeysMax {
			break
		}
		if e.Kind == raft.EntryCommand && command.Decode(e.Data) == nil {
			keys.add(&command)
		}
	}

	// More values would evict the first ones before they are used.
	_ = m.engine(func() error { // the error is sticky
		if err := m.loadKeys(keys.read, allValues, m.flushBytes); err != nil {
			return err
		}
		return m.loadKeys(keys.tested, smallValues, m.flushBytes)
	})
}

// keysOfUpdates holds the keys that updates look up. It omits those of reads in the log, which only a reply needs,
// because followers build none.
type keysOfUpdates struct {
	read   [][]byte // for their values
	tested [][]byte // for their existence
}

func (k *keysOfUpdates) add(c *Command) {
	switch {
	case c.Op == OpIncr, c.Op == OpCAS, c.Op == OpSet && c.Flags&FlagGet != 0:
		k.read = append(k.read, c.Key)
	case c.Op == OpDel:
		k.tested = append(k.tested, c.Keys...)
	case c.Op == OpSet && c.Flags != 0:
		k.tested = append(k.tested, c.Key)
	}
}

// loadKeys copies keys from Pebble to the cache, until their values exceed limit bytes. It caches absent keys as
// tombstones. It looks them up in key order, so that neighbors share their tables. If reads wait for the disk, it
// overlaps them.
func (m *Pebble) loadKeys(keys [][]byte, values valueChoice, limit int) error {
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
	load := keyLoad{machine: m, keys: slices.CompactFunc(missing, bytes.Equal), values: values, mark: mark}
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
	values  valueChoice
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
	engine := m.reader(m.db)
	defer func() { err = errors.Join(err, engine.release()) }()

	for l.bytesLeft.Load() >= 0 {
		i := int(l.taken.Add(1)) - 1
		if i >= len(l.keys) {
			break
		}

		if err := l.load(&engine, l.keys[i]); err != nil {
			return err
		}

		if m.reads.slow.Load() { // many readers then wait at once, and each would keep several blob files open
			if err := engine.release(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *keyLoad) load(engine *engineReader, key []byte) error {
	bytesMax := math.MaxInt
	if l.values == smallValues {
		bytesMax = separatedBytesMin - 1
	}
	value, valueBytes, found, err := engine.lookUp(key, bytesMax)
	if err != nil || len(value) < valueBytes {
		return err
	}

	m := l.machine
	if valueBytes <= m.state.cache.segmentBytes {
		m.cacheMu.Lock()
		m.state.cache.fill(&change{prefix: prefixData, key: key, value: value, tombstone: !found}, l.mark)
		m.flushIfDue()
		m.cacheMu.Unlock()
	}
	l.bytesLeft.Add(-int64(valueBytes))
	return nil
}
