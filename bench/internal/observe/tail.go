package observe

import (
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// tailMeanUs returns the mean of the slowest 1% of the times that clients waited. It returns 0 if there are too few
// operations for a p99.
func tailMeanUs(waited distribution) float64 {
	if waited.n < stats.MinSample(0.99) {
		return 0
	}
	return waited.meanOfLargest(waited.n / 100)
}

// slowestOf100Us returns the geometric mean of the longest wait among each 100 consecutive operations, or 0 if there
// are fewer. The last group overlaps the one before it, so that every operation counts. A stall changes only its own
// groups, whereas it can fill the whole slowest 1% of a short run.
func slowestOf100Us(ops Ops, from, to time.Duration) float64 {
	var last [100]time.Duration
	var n int
	var sum, groups float64
	endGroup := func() {
		sum += math.Log(float64(max(1, slices.Max(last[:]).Microseconds())))
		groups++
	}
	for e := range ops.Due(from, to) {
		if e.Outcome == loadgen.Shed {
			continue
		}
		last[n%len(last)] = e.Done - e.Intended
		n++
		if n%len(last) == 0 {
			endGroup()
		}
	}

	if groups == 0 {
		return 0
	}
	if n%len(last) != 0 {
		endGroup()
	}
	return math.Exp(sum / groups)
}

// stallMinOf returns the latency from which an operation counts as stalled.
func stallMinOf(waited distribution) time.Duration {
	if waited.n == 0 {
		return result.StallMin
	}
	return max(result.StallMin, result.StallMedians*time.Duration(waited.quantile(0.5))*time.Microsecond)
}

// stallsOf counts the stalls. Operations that take at least limit and overlap in time are one stall.
func stallsOf(ops Ops, from, to, limit time.Duration) (stalls int) {
	until := -loadgen.Forever
	for e := range ops.Due(from, to) {
		if e.Outcome == loadgen.Shed || e.Done-e.Intended < limit {
			continue
		}
		if e.Intended > until {
			stalls++
		}
		until = max(until, e.Done)
	}
	return stalls
}
