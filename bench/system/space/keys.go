package space

import (
	"hash/maphash"
	"os"
)

// keySetBits bounds the memory of a keySet to 8 MiB, and lets it count about a billion keys.
const keySetBits = 1 << 26

// keySet counts distinct keys by linear counting (Whang et al., 1990).
type keySet struct {
	seed maphash.Seed
	bits []uint64
	set  int
}

func newKeySet() *keySet {
	bits := make([]uint64, keySetBits/64)

	// The kernel maps a page at its first use. During the load, that page fault would count as a write's latency.
	for i := 0; i < len(bits); i += os.Getpagesize() / 8 {
		bits[i] = 0
	}
	return &keySet{seed: maphash.MakeSeed(), bits: bits}
}

// add returns the number of new keys that key stands for. It is 0 for a key that was added before. It is slightly above
// 1 for a new key, to make up for the new keys whose bit was already set.
func (s *keySet) add(key []byte) float64 {
	n := maphash.Bytes(s.seed, key) % keySetBits
	word := &s.bits[n/64]
	bit := uint64(1) << (n % 64)
	if *word&bit != 0 {
		return 0
	}

	weight := keySetBits / float64(keySetBits-s.set)
	*word |= bit
	s.set++
	return weight
}
