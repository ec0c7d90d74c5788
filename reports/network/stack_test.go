package network

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// armWithP99s returns an arm whose runs have the given p99 values in milliseconds, and whose pooled p99 is 33 ms.
func armWithP99s(runsMs ...float64) result.Arm {
	pooledUs := 33e3
	a := result.Arm{Steady: &result.Steady{
		OfferedPerS:  200,
		AchievedPerS: 200,
		ResponseUs:   result.Quantiles{P99: &pooledUs},
	}}
	for _, ms := range runsMs {
		us := ms * 1e3
		a.SteadyRuns = append(a.SteadyRuns, result.SteadyRun{ResponseUs: result.Quantiles{P99: &us}})
	}
	return a
}

// A single outlier run must not determine the tail latency of a transport. With too few runs for a median, the tail
// latency is the p99 of all runs pooled.
func TestTailLatencyIsMedianOfRuns(t *testing.T) {
	for _, c := range []struct {
		runs []float64
		want float64
	}{{[]float64{160, 14, 13, 14, 15, 14}, 14e3}, {[]float64{14, 14, 160}, 33e3}, {nil, 33e3}} {
		a := armWithP99s(c.runs...)
		if got := newStack(&result.Result{}, &a); got.tail != c.want || !got.comparable() {
			t.Errorf("per-run p99 of %v ms: got tail latency %v µs and comparable = %v, want %v µs and true", c.runs, got.tail,
				got.comparable(), c.want)
		}
	}
}
