package loadgen

import (
	"math"
	"time"
)

// trend is an online least-squares regression of response time on intended start. The slope is positive if the server
// is overloaded, because its backlog grows.
type trend struct {
	n, at, took                float64 // sample count, mean intended start and mean response time (seconds)
	atSquares, both, tookAbout float64 // sums of squares and cross products of the deviations
}

func (t *trend) add(intended, response time.Duration) {
	x := intended.Seconds()
	y := response.Seconds()
	t.n++
	dx := x - t.at
	dy := y - t.took
	t.at += dx / t.n
	t.took += dy / t.n
	t.atSquares += dx * (x - t.at)
	t.both += dx * (y - t.took)
	t.tookAbout += dy * (y - t.took)
}

// growth returns the slope in seconds per second, minus two standard errors, and at least 0. The margin keeps a small,
// noisy sample from looking like a backlog.
func (t *trend) growth() float64 {
	if t.n < 3 || t.atSquares <= 0 {
		return 0
	}
	slope := t.both / t.atSquares
	around := max(0, t.tookAbout-slope*t.both) / (t.n - 2)
	return max(0, slope-2*math.Sqrt(around/t.atSquares))
}
