package network

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

// armOf makes an arm whose runs have these 99th percentiles, in milliseconds, and 33 ms all together.
func armOf(runsMs ...float64) result.Arm {
	together := 33e3
	a := result.Arm{Steady: &result.Steady{
		OfferedPerS: 200, AchievedPerS: 200, ResponseUs: result.Quantiles{P99: &together},
	}}
	for _, ms := range runsMs {
		us := ms * 1e3
		a.SteadyRuns = append(a.SteadyRuns, result.SteadyRun{ResponseUs: result.Quantiles{P99: &us}})
	}
	return a
}

// One run with a bad moment does not decide what a stack is like.
func TestTailIsOfTheMiddleRun(t *testing.T) {
	for _, c := range []struct {
		runs []float64
		want float64
	}{{[]float64{160, 14, 13, 14, 15, 14}, 14e3}, {[]float64{14, 14, 160}, 33e3}, {nil, 33e3}} {
		a := armOf(c.runs...)
		if got := newStack(&result.Result{}, &a); got.tail != c.want || !got.comparable() {
			t.Errorf("runs of %v ms: got %v µs, comparable %v; want %v", c.runs, got.tail, got.comparable(), c.want)
		}
	}
}
