package jitter

import (
	"math"
	"testing"
	"time"
)

func TestOffsetIsUniformAndKeepsTheOrder(t *testing.T) {
	const spread, bins, steps = 3 * time.Millisecond, 10, 20_000
	const gap = spread / 7
	for seed := range uint64(3) {
		var counts [bins]float64
		var total float64
		previous := Offset(seed, 0, spread)
		for at := gap; at < steps*spreadsPerStep*spread; at += gap {
			offset := Offset(seed, at, spread)
			if offset.Abs() > spread || (offset-previous).Abs() > gap/2+2 { // 2 ns for rounding
				t.Fatalf("seed %d: got %v at %v, and %v only %v earlier", seed, offset, at, previous, gap)
			}
			previous = offset
			counts[min(bins-1, bins*(offset+spread)/(2*spread))]++
			total++
		}

		for bin, count := range counts {
			if share := count / total; math.Abs(share-1.0/bins) > 0.01 {
				t.Errorf("seed %d: got a share of %.3f in tenth %d of the range, want 0.1", seed, share, bin)
			}
		}
	}
}

func TestOffsetsOfOtherLinksAndTimesAreIndependent(t *testing.T) {
	const spread, n = time.Second, 20_000
	var otherLink, otherTime float64
	for i := range time.Duration(n) {
		at := i * 17 * spread
		offset := Offset(1, at, spread).Seconds()
		otherLink += offset * Offset(2, at, spread).Seconds()
		otherTime += offset * Offset(1, at+8*spread, spread).Seconds()
	}

	const variance = 1.0 / 3
	for name, sum := range map[string]float64{"link": otherLink, "time": otherTime} {
		if correlation := sum / n / variance; math.Abs(correlation) > 5/math.Sqrt(n) {
			t.Errorf("got a correlation of %.3f with another %s, want 0", correlation, name)
		}
	}
}
