package jitter

import (
	"math"
	"math/rand/v2"
	"time"
)

// spreadsPerStep is the time between two random draws, in units of the spread. Within a step, the offset covers at most
// two spreads. (Invariant 2)
const spreadsPerStep = 4

// Offset returns a link's deviation from its mean delay at a time, from -spread to spread. The seed identifies the
// link.
func Offset(seed uint64, at, spread time.Duration) time.Duration {
	if spread <= 0 {
		return 0
	}

	// Interpolating between two uniform numbers would favor the middle of their range. A circle has no middle, so the
	// position moves along the shorter arc between two random points, and the offset follows its distance from point 0.
	step := spreadsPerStep * spread
	at = max(at, 0)
	from := point(seed, uint64(at/step))
	to := point(seed, uint64(at/step)+1)
	progress := float64(at%step) / float64(step)
	position := from + progress*shorterArc(to-from)

	distance := math.Abs(shorterArc(position)) // 0 to 1/2
	return time.Duration((4*distance - 1) * float64(spread))
}

// point returns the nth random point on a circle with the circumference 1.
func point(seed, n uint64) float64 {
	const golden = 0x9e3779b97f4a7c15 // spreads consecutive numbers over all bits of the generator's state
	return float64(rand.NewPCG(seed, n*golden).Uint64()) / (1 << 64)
}

// shorterArc returns the arc from -1/2 to 1/2 that has the same ends as the given one.
func shorterArc(arc float64) float64 { return arc - math.Round(arc) }
