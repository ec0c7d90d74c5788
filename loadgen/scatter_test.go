package loadgen

import (
	"bytes"
	"testing"
)

// A scattered workload has the same operations as an ordered one, on other keys.
func TestScatterOnlyRenamesTheKeys(t *testing.T) {
	for _, w := range []Workload{
		{KeyDist: KeysHotspot, ReadShare: 0.3, CASShare: 0.3, InsertShare: 0.5},
		{KeyDist: KeysZipfian, ReadShare: 0.3, HotShare: 0.2},
		{KeyDist: KeysLatest, ReadShare: 0.9},
	} {
		w.Keys = 100
		w.Preload = true
		w = w.withDefaults(1)
		ordered := newSource(w, 1)
		w.Scatter = true
		scattered := newSource(w, 1)

		for n := range uint64(1100) {
			seq := n - 100
			if n < 100 {
				seq = PreloadSeq + n
			}
			want := &Op{Seq: seq, Swapped: true}
			got := &Op{Seq: seq, Swapped: true}
			for op, s := range map[*Op]*source{want: ordered, got: scattered} {
				s.fill(op)
				if s.seen != nil {
					s.seen.learn(op, s.run)
				}
			}

			position, _ := KeyNumber(want.Key)
			key, _ := KeyNumber(got.Key)
			if got.Kind != want.Kind || !bytes.Equal(got.Old, want.Old) || key == position || w.position(key) != position {
				t.Fatalf("%s, operation %d: got %v of %s, want %v of key %d, scattered", w.KeyDist, seq, got.Kind, got.Key,
					want.Kind, position)
			}
		}
	}
}
