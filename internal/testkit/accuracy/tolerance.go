//go:build linux

package main

import "math"

// tolerance is the permitted error of a number: a share of the truth or an absolute amount, whichever is larger.
type tolerance struct {
	share    float64
	absolute float64
	unit     string
}

// These tolerances are requirements, and were not derived from measurements. If raftmark misses one, fix raftmark.
// Counts are exact on any host. The others apply to an idle host.
var (
	p50Tolerance      = tolerance{share: 0.03, absolute: 100, unit: "µs"}
	p99Tolerance      = tolerance{share: 0.10, absolute: 500, unit: "µs"}
	capacityTolerance = tolerance{share: 0.05, unit: "ops/s"}
	outageTolerance   = tolerance{absolute: 5, unit: "ms"}
	exact             = tolerance{}
)

func (t tolerance) errorMax(truth float64) float64 { return max(t.share*truth, t.absolute) }

// accepts is false if either number is NaN, which stands for a missing one.
func (t tolerance) accepts(truth, reported float64) bool {
	return math.Abs(reported-truth) <= t.errorMax(truth)
}
