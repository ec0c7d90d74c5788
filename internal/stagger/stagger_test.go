package stagger

import (
	"math"
	"testing"
)

// Share returns the fraction of a period by which a node offsets its periodic work. With n nodes, evenly spaced offsets
// would be 1/n of a period apart. The offsets of any two nodes must be at least a third of that distance apart.
func TestNodeOffsetsAreSpreadOverPeriod(t *testing.T) {
	const nodesMax = 9
	for firstID := uint64(1); firstID < 100; firstID++ {
		for nodeCount := uint64(2); nodeCount <= nodesMax; nodeCount++ {
			for a := firstID; a < firstID+nodeCount; a++ {
				for b := a + 1; b < firstID+nodeCount; b++ {
					distance := math.Abs(Share(a) - Share(b))
					distance = min(distance, 1-distance) // the period wraps around
					if distance < 1/float64(3*nodeCount) {
						t.Fatalf("nodes %d and %d in a cluster of %d: offsets are %.3f periods apart, "+
							"want at least 1/(3n) for n nodes", a, b, nodeCount, distance)
					}
				}
			}
		}
	}
}
