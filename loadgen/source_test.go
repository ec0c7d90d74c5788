package loadgen

import (
	"slices"
	"testing"
)

func TestRandomValuesShareNoBytes(t *testing.T) {
	const stretch = 8
	seen := map[[stretch]byte]bool{}
	for seed := range uint64(2) {
		s := newSource(Workload{PayloadBytes: 4 << 10}.withDefaults(seed), seed)
		for _, first := range []uint64{0, PreloadSeq} {
			for op := (Op{Seq: first}); op.Seq < first+32; op.Seq++ {
				s.fill(&op)
				for part := range slices.Chunk(op.Value[IDBytes:], stretch) {
					if seen[[stretch]byte(part)] {
						t.Fatalf("seed %d: operation %d repeats the bytes %x", seed, op.Seq, part)
					}
					seen[[stretch]byte(part)] = true
				}
			}
		}
	}
}
