//go:build linux

package main

// tolerance is the permitted error of a number: a share of the truth or an absolute amount, whichever is larger.
type tolerance struct {
	share    float64
	absolute float64
	unit     string
	// ofMedian is set if only the median error of a repeated case counts. Otherwise, every run must pass.
	ofMedian bool
}

// These tolerances are requirements, and were not derived from measurements. If raftmark misses one, fix raftmark.
// Counts are exact on any host. The others apply to an idle host.
var (
	p50Tolerance      = tolerance{share: 0.03, absolute: 30, unit: "µs"}
	p99Tolerance      = tolerance{share: 0.10, absolute: 500, unit: "µs", ofMedian: true}
	capacityTolerance = tolerance{share: 0.05, unit: "ops/s"}
	outageTolerance   = tolerance{absolute: 5, unit: "ms"}
	exact             = tolerance{}
)

// number is one of raftmark's numbers, with its known answer.
type number struct {
	tolerance
	truth, reported float64
	hostError       float64 // the minimal client's error; 0 if it was not measured
}

func (n number) error() float64 { return n.reported - n.truth }

// errorRange returns the permitted errors. The host can only add to a latency, so it raises only the maximum.
func (n number) errorRange() (low, high float64) {
	margin := max(n.share*n.truth, n.absolute)
	return -margin, n.hostError + margin
}

// slack is the distance of the error from the nearer end of its permitted range. It is negative outside of the range.
func (n number) slack() float64 {
	low, high := n.errorRange()
	return min(n.error()-low, high-n.error())
}

// accurate is false if any value is NaN, which stands for a missing one.
func (n number) accurate() bool { return n.slack() >= 0 }
