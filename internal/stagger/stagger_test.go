package stagger

import (
	"math"
	"testing"
)

// Any two nodes of a cluster are at least a third as far apart as with even spacing over the period.
func TestSharesAreApart(t *testing.T) {
	const nodesMax = 9
	for first := uint64(1); first < 100; first++ {
		for nodes := uint64(2); nodes <= nodesMax; nodes++ {
			for a := first; a < first+nodes; a++ {
				for b := a + 1; b < first+nodes; b++ {
					apart := math.Abs(Share(a) - Share(b))
					apart = min(apart, 1-apart) // the period wraps around
					if apart < 1/float64(3*nodes) {
						t.Fatalf("nodes %d and %d of %d: %.3f apart", a, b, nodes, apart)
					}
				}
			}
		}
	}
}
