package kv

import "errors"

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
	m.backlog.noteCommand()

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
	m.backlog.noteCommand()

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
		values := allValues
		if c.Op == OpExists {
			values = smallValues
		}
		if err := m.loadKeys(c.Keys, values, ReplyBytesMax); err != nil {
			return err
		}

		st.engine = m.reader(m.db) // for the keys that were not cached, or are evicted again
		err := execute()
		return errors.Join(err, st.engine.release())
	})

	return reply, size, err
}
