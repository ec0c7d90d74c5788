package result

import (
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// ClosedPoint is the result of a closed loop at one concurrency and payload size. Through the client port, a proposer
// is a client, CPUUsPerOp covers the nodes and is 0 if they cannot be observed, and AllocsPerOp is 0.
type ClosedPoint struct {
	Proposers    int      `json:"proposers"`        // concurrent proposers
	Batch        int      `json:"batch,omitempty"`  // commands per proposal; omitted if 1
	Active       int      `json:"active,omitempty"` // proposers started under closed.saturate
	PayloadBytes int      `json:"payload_bytes"`
	PerS         float64  `json:"per_s"`             // commands committed per second
	N            int64    `json:"n"`                 // commands that were timed
	P50Us        float64  `json:"p50_us"`            // the median service time
	P99Us        *float64 `json:"p99_us"`            // null if the sample is too small
	CPUUsPerOp   float64  `json:"cpu_us_per_op"`     // process-wide CPU time
	AllocsPerOp  float64  `json:"allocs_per_op"`     // process-wide heap allocations
	Failed       int64    `json:"failed,omitempty"`  // failed proposals, including the warm-up
	Failure      string   `json:"failure,omitempty"` // the first error
	// Offered counts the operations of the measured time, of which Failed were not acknowledged. It is absent without a
	// client port, and in results of earlier releases.
	Offered int64 `json:"offered,omitempty"`
	// Regions has the service times by the region of the clients, if there are several. Only a run's level has them.
	Regions []RegionLatencies `json:"regions,omitempty"`
	// GeneratorCPUUsPerOp is the CPU time of the load generator, if the nodes are other processes.
	GeneratorCPUUsPerOp float64 `json:"generator_cpu_us_per_op,omitempty"`
	// Connections is as in Arm.
	Connections connpool.Usage `json:"connections,omitzero"`
	// Unsent is the share of the time for which a client had no operation on its way, because of the load generator.
	Unsent float64 `json:"unsent,omitempty"`
	// Background is the share of the measured time that was added for the nodes' work after their turns.
	Background float64 `json:"background,omitempty"`
	// Disturbed is set if other processes kept a host busy, or if the load's own host or link was saturated. PerS is then
	// a lower bound, and times are upper bounds.
	Disturbed bool `json:"disturbed,omitempty"`
	// Why is a human-readable reason if the measurement is invalid. If N is 0, nothing was committed.
	Why string `json:"why,omitempty"`
}

// measured returns the metrics available for p. If nothing was committed, only the throughput is available.
func (p *ClosedPoint) measured() []metric.Field {
	if p.N == 0 {
		return metric.Closed.Family(metric.Throughput)
	}
	return metric.Closed.Fields()
}
