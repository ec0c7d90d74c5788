package kv

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"

	"github.com/raftmark/raftmark/raft"
)

// Hash is the SHA-256 of all records, including sessions, in key order and with length prefixes. It excludes the
// applied index, so entries that do not modify the state leave the hash unchanged.
type Hash [sha256.Size]byte

// String returns the hash in hexadecimal.
func (h Hash) String() string { return hex.EncodeToString(h[:]) }

// hashBufferBytes batches small records, because SHA-256 is much slower on single blocks.
const hashBufferBytes = 16 << 10

// hash returns the hash of the records that the function dump yields.
func hash(dump func(yield func(key, value []byte) error) (raft.Index, error)) (raft.Index, Hash, error) {
	sum := sha256.New()
	buffered := bufio.NewWriterSize(sum, hashBufferBytes)
	length := make([]byte, 0, 2*binary.MaxVarintLen64)
	index, err := dump(func(key, value []byte) error {
		length = binary.AppendUvarint(binary.AppendUvarint(length[:0], uint64(len(key))), uint64(len(value)))
		_, _ = buffered.Write(length) // an error is sticky
		_, _ = buffered.Write(key)
		_, err := buffered.Write(value)
		return err
	})
	if err := cmp.Or(err, buffered.Flush()); err != nil {
		return 0, Hash{}, err
	}

	var h Hash
	sum.Sum(h[:0])
	return index, h, nil
}

// dataOnly wraps yield so that it sees only client keys.
func dataOnly(yield func(key, value []byte) error) func(key, value []byte) error {
	return func(key, value []byte) error {
		if key[0] != prefixData {
			return nil
		}
		return yield(key[1:], value)
	}
}

// Dump calls yield for every client key in order, and returns the applied index of that state. yield must not retain
// key or value. Dump flushes the cache, and may be called concurrently with Apply.
func (m *Pebble) Dump(yield func(key, value []byte) error) (index raft.Index, err error) {
	return m.records(dataOnly(yield))
}

func (m *Pebble) records(yield func(key, value []byte) error) (raft.Index, error) {
	v, err := m.view()
	if err != nil {
		return 0, err
	}
	err = v.records(yield)
	return v.Index(), cmp.Or(err, v.Close())
}

// Hash reads all records, and returns their hash and applied index.
func (m *Pebble) Hash() (raft.Index, Hash, error) { return hash(m.records) }
