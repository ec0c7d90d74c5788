package replica

import (
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/raft"
)

// logMeter estimates the size of the log. The test performs random appends, truncations and compactions, and compares
// the estimate with the exact sum of the entry sizes.
func TestLogMeterMatchesExactModel(t *testing.T) {
	for seed := range uint64(10) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var m logMeter
		var sizes []int // size of each entry after firstIndex
		firstIndex := raft.Index(0)

		for step := range 5_000 {
			lastIndex := firstIndex + raft.Index(len(sizes))
			switch rng.IntN(20) {
			case 0:
				if len(sizes) > 1 {
					compactionIndex := firstIndex + raft.Index(rng.IntN(len(sizes)))
					m.compact(compactionIndex)
					sizes = append([]int(nil), sizes[compactionIndex-firstIndex:]...)
					firstIndex = compactionIndex
				}
			case 1:
				lastIndex -= raft.Index(rng.IntN(min(len(sizes), 50) + 1))
				fallthrough
			default:
				n := 1 + rng.IntN(40)
				batchBytes := 0
				sizes = sizes[:lastIndex-firstIndex]
				for range n {
					size := 100 + rng.IntN(10)
					sizes = append(sizes, size)
					batchBytes = batchBytes + size
				}
				m.append(lastIndex, lastIndex+raft.Index(n), batchBytes)
			}

			want := 0
			for _, size := range sizes {
				want += size
			}
			if errorBytes := m.bytes - want; errorBytes > want/20+1000 || -errorBytes > want/20+1000 {
				t.Fatalf("seed %d, step %d: got %d bytes, want about %d", seed, step, m.bytes, want)
			}
		}
	}
}

// logMeter groups consecutive entries into runs, and stores one size per run. The number of runs must stay bounded.
func TestLogMeterIsBounded(t *testing.T) {
	var m logMeter
	const size = 1 << 20
	for i := range raft.Index(20_000) {
		m.append(i, i+1, size)
	}
	if len(m.runs) > sizeRunsMax || m.bytes != 20_000*size {
		t.Errorf("got %d runs and a total of %d bytes, want at most %d runs and exactly %d bytes", len(m.runs), m.bytes,
			sizeRunsMax, 20_000*size)
	}
	m.compact(20_000)
	if m.bytes != 0 || len(m.runs) != 0 {
		t.Errorf("after compacting all entries: got %d bytes in %d runs, want 0 and 0", m.bytes, len(m.runs))
	}
}
