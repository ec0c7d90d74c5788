package stagger

import (
	"math"
	"testing"
)

// Any two nodes of a cluster are at least a third as far apart as with even spacing over the period.
func TestSharesAreWellSpaced(t *testing.T) {
	const nodesMax = 9
	for first := uint64(1); first < 100; first++ {
		for nodes := uint64(2); nodes <= nodesMax; nodes++ {
			for a := first; a < first+nodes; a++ {
				for b := a + 1; b < first+nodes; b++ {
					distance := math.Abs(Share(a) - Share(b))
					distance = min(distance, 1-distance) // the period wraps around
					if distance < 1/float64(3*nodes) {
						t.Fatalf("nodes %d and %d of %d: %.3f apart", a, b, nodes, distance)
					}
				}
			}
		}
	}
}
