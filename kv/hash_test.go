package kv

import (
	"bytes"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// hashOfRecords returns the hash of n equal records.
func hashOfRecords(tb testing.TB, n int) Hash {
	tb.Helper()
	key := bytes.Repeat([]byte("k"), 24)
	value := bytes.Repeat([]byte("v"), 128)
	_, sum, err := hash(func(yield func(key, value []byte) error) (raft.Index, error) {
		for range n {
			if err := yield(key, value); err != nil {
				return 0, err
			}
		}
		return 0, nil
	})
	if err != nil {
		tb.Fatal(err)
	}
	return sum
}

// Nodes of different releases must agree. The expected sum is from Python's hashlib.
func TestHashIsStable(t *testing.T) {
	const want = "181ec04a6ccbdb32e5978c3d2df0a6e5ecbb9c13afafbbdc304cf9f6fafa5e83"
	if got := hashOfRecords(t, 1000).String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func BenchmarkHash(b *testing.B) { hashOfRecords(b, b.N) }
