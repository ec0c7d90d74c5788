package kv

import (
	"bytes"
	"errors"
	"slices"
)

// readOnly reports whether op changes nothing.
func readOnly(op Op) bool { return op == OpGet || op == OpMGet || op == OpExists }

// ReadOnly reports whether an encoded command only reads and belongs to no session. Such a command can bypass the log:
// pass it to Read once the state machine has applied the read index.
func ReadOnly(command []byte) bool {
	op, err := decodeHeader(command)
	return err == nil && readOnly(op)
}

// read executes a read-only command and returns its reply. Any other command gets an Error reply.
func read(st state, command []byte) ([]byte, error) {
	reply, _, err := readWithin(st, command, 0)
	return reply, err
}

// readWithin is like read, but if the reply's values exceed limit bytes, it returns only the reply's size. A limit of 0
// means unlimited.
func readWithin(st state, command []byte, limit int) (reply []byte, size int, err error) {
	x := executor{state: st}
	x.limit.end, x.limit.growEnd = limit, limit
	switch err := x.command.Decode(command); {
	case err != nil:
		x.replies = appendError(nil, "ERR "+err.Error())
	case x.command.Session != 0 || !readOnly(x.command.Op):
		x.replies = appendError(nil, "ERR the command does more than read")
	default:
		if limit > repliesChunkBytes { // a large limit is the known reply size; preallocate to avoid repeated growth
			x.replies = make([]byte, 0, min(limit, ReplyBytesMax))
		}
		if err := x.executeCommand(&x.command); err != nil {
			return nil, 0, err
		}
	}

	if x.limit.omitted > 0 {
		return nil, len(x.replies) + x.limit.omitted, nil
	}
	return x.replies, len(x.replies), nil
}

// Read executes a command for which [ReadOnly] is true. It sees one consistent state that includes every Apply that has
// returned. It may be called concurrently with Apply.
func (m *Pebble) Read(command []byte) (reply []byte, err error) {
	reply, _, err = m.read(command, 0)
	return reply, err
}

// ReadWithin is like Read, but also returns the size of the reply. If the values exceed limit bytes, it returns the
// size and a nil reply. A limit above 64 KiB is allocated up front, so it should be a size that an earlier call
// returned.
func (m *Pebble) ReadWithin(command []byte, limit int) (reply []byte, size int, err error) {
	return m.read(command, max(limit, 1))
}

// GetCached passes the values of keys to yield in order, without copying them. It sees the same state as Read. It stops
// if yield returns false, a key is not cached, or the state machine has failed; use Read for the next key. yield delays
// Apply, so it must not block. It must not retain the value.
func (m *Pebble) GetCached(keys [][]byte, yield func(value []byte, found bool) bool) {
	if len(keys) == 0 || m.enter() != nil {
		return
	}
	defer m.mu.RUnlock()

	m.cacheMu.RLock()
	defer m.cacheMu.RUnlock()

	if m.report() != nil { // an Apply may have failed halfway while this call waited for the lock
		return
	}

	for i, key := range keys {
		if i%prefetchRecords == 0 {
			m.state.cache.prefetch(keys[i:])
		}
		if value, found, known := m.state.cache.get(key); !known || !yield(value, found) {
			return
		}
	}
}

// read serves the command from the cache if possible. Otherwise it first loads the missing keys without holding
// cacheMu, so that disk reads do not block Apply.
func (m *Pebble) read(command []byte, limit int) (reply []byte, size int, err error) {
	if err := m.enter(); err != nil {
		return nil, 0, err
	}
	defer m.mu.RUnlock()

	st := &pebbleState{cache: m.state.cache}
	execute := func() (err error) {
		m.cacheMu.RLock()
		defer m.cacheMu.RUnlock()
		reply, size, err = readWithin(st, command, limit)
		return err
	}

	err = m.engine(func() error {
		if err := execute(); err != nil || !st.missed {
			return err
		}

		var c Command
		if err := c.Decode(command); err != nil {
			return err
		}

		if c.Op == OpGet {
			c.Keys = [][]byte{c.Key}
		}
		if err := m.loadKeys(c.Keys, ReplyBytesMax); err != nil {
			return err
		}

		st.engine = m.reader(m.db) // for the keys that were not cached, or are evicted again
		err := execute()
		return errors.Join(err, st.engine.release())
	})

	return reply, size, err
}

// prefetchBytes is the size of the values after which Prefetch stops.
const prefetchBytes = 1 << 20

// Prefetch loads keys into the cache, so that GetCached can serve them. That is faster than reading them one by one. It
// may skip any key. If it fails, the next Read returns the error.
func (m *Pebble) Prefetch(keys [][]byte) {
	if m.enter() != nil {
		return
	}
	defer m.mu.RUnlock()
	_ = m.engine(func() error { return m.loadKeys(keys, prefetchBytes) }) // the error is sticky
}

// loadKeys copies keys from Pebble to the cache, until their values exceed limit bytes. It caches absent keys as
// tombstones. It looks them up in key order, so that neighbors share their tables.
func (m *Pebble) loadKeys(keys [][]byte, limit int) (err error) {
	cache := m.state.cache
	missing := make([][]byte, 0, len(keys))
	m.cacheMu.RLock()
	for _, key := range keys {
		if _, _, known := cache.get(key); !known {
			missing = append(missing, key)
		}
	}

	mark := cache.mark() // before the reader fixes its version of the engine, so that fill sees all later writes
	m.cacheMu.RUnlock()

	slices.SortFunc(missing, bytes.Compare)
	engine := m.reader(m.db)
	defer func() { err = errors.Join(err, engine.release()) }()

	for _, key := range slices.CompactFunc(missing, bytes.Equal) {
		value, found, err := engine.get(key)
		if err != nil {
			return err
		}
		if len(value) <= cache.segmentBytes {
			m.cacheMu.Lock()
			cache.fill(&change{prefix: prefixData, key: key, value: value, tombstone: !found}, mark)
			m.flushIfDue()
			m.cacheMu.Unlock()
		}
		limit -= len(value)
		if limit < 0 {
			break
		}
	}

	return nil
}
