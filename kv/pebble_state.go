package kv

import (
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"
)

// pebbleState implements the state interface on the write-back cache, and reads from the Pebble engine on a miss.
// Callers must hold Pebble.cacheMu.
type pebbleState struct {
	cache  *cache
	engine engineReader // if engine.db is nil, a cache miss only sets missed
	missed bool
	// lastValueBytes is the size of the value that the get method last returned. The del method relies on it, because a
	// key is always read before it is deleted.
	lastValueBytes int
	// deleted counts the bytes of the keys and values that were deleted since the last flush started.
	deleted uint64
}

// get implements state.
func (s *pebbleState) get(key []byte) (value []byte, found bool, err error) {
	value, found, known := s.cache.get(key)
	if !known {
		s.missed = true
		if s.engine.db != nil {
			value, found, err = s.engine.get(key)
		}
	}
	s.lastValueBytes = len(value)
	return value, found, err
}

// set implements state.
func (s *pebbleState) set(key, value []byte) error {
	s.cache.put(&change{prefix: prefixData, key: key, value: value})
	return nil
}

// del implements state. The tombstone carries the size of the deleted data, so that the engine can estimate how much
// space a compaction would free.
func (s *pebbleState) del(key []byte) error {
	s.deleted += uint64(len(key) + s.lastValueBytes)
	var buf [binary.MaxVarintLen64]byte
	size := binary.AppendUvarint(buf[:0], uint64(1+len(key)+s.lastValueBytes))
	s.cache.put(&change{prefix: prefixData, key: key, value: size, tombstone: true})
	return nil
}

// setRecord implements state.
func (s *pebbleState) setRecord(key, value []byte) error {
	s.cache.put(&change{prefix: key[0], key: key[1:], value: value})
	return nil
}

// delRecord implements state.
func (s *pebbleState) delRecord(key []byte) error {
	s.cache.put(&change{prefix: key[0], key: key[1:], tombstone: true})
	return nil
}

// engineReader reads clients' keys from the engine. Between two calls of release, it sees one version of the engine.
type engineReader struct {
	db      *pebble.DB
	filters *lastLevelFilters
	iter    *pebble.Iterator
	key     []byte // reusable buffer for the prefixed key
}

func (m *Pebble) reader(db *pebble.DB) engineReader { return engineReader{db: db, filters: &m.filters} }

// get returns a value that is valid until the next get or release. Unlike DB.Get, an iterator can use the Bloom filters
// of the last level.
func (r *engineReader) get(key []byte) (value []byte, found bool, err error) {
	if r.iter == nil {
		if r.iter, err = r.db.NewIter(&pebble.IterOptions{UseL6Filters: r.filters.use(r.db)}); err != nil {
			return nil, false, err
		}
	}
	r.key = append(append(r.key[:0], prefixData), key...)
	if !r.iter.SeekPrefixGE(r.key) {
		return nil, false, r.iter.Error()
	}
	value, err = r.iter.ValueAndErr()
	return value, err == nil, err
}

func (r *engineReader) release() error {
	if r.iter == nil {
		return nil
	}
	iter := r.iter
	r.iter = nil
	return iter.Close()
}
