package observe

import (
	"cmp"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// OpenPoint returns the numbers of one run of an open loop. The caller judges whether it has held its rate. A
// percentile is 0 if the sample is too small for it.
func OpenPoint(stats loadgen.Stats) result.OpenPoint {
	return result.OpenPoint{
		OfferedPerS:  stats.OfferedPerS,
		AchievedPerS: stats.AchievedPerS,
		P50Us:        *cmp.Or(stats.ResponseUs.P50, new(0.0)),
		P99Us:        *cmp.Or(stats.ResponseUs.P99, new(0.0)),
		P999Us:       stats.ResponseUs.P999,
		N:            stats.ResponseUs.N,
		NotOK:        stats.NotOK(),
		Runs:         1,
	}
}
