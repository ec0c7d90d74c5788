package ab

import (
	"math"

	"github.com/raftmark/raftmark/internal/stats"
)

// The names of the metrics.
const (
	Throughput         = "throughput"
	ServiceP50         = "service.p50"
	ServiceP99         = "service.p99"
	CPU                = "cpu"
	Allocations        = "allocations"
	AllocatedBytes     = "allocated_bytes"
	Fsyncs             = "fsyncs"
	Messages           = "messages"
	NetworkBytes       = "network_bytes"
	WrittenBytes       = "written_bytes"
	Syscalls           = "syscalls"
	FsyncsInSeries     = "fsyncs_in_series"
	RoundTripsInSeries = "round_trips_in_series"
)

// metric defines a gated quantity.
type metric struct {
	name, unit     string
	concurrent     bool // belongs to the concurrent phase
	higherIsBetter bool
	// ofTurn is set for the two primary metrics, which are paired by round. The others come from Totals.
	ofTurn func(Turn) float64
	// floor replaces smaller values, so that a count near 0 cannot change by a huge ratio.
	floor float64
}

// metrics returns all metrics in report order. Counts that batching would change come from the serial phase. Counts
// that the cost of reading the counters would distort at a low rate come from the concurrent phase.
func metrics() []metric {
	return []metric{
		{name: Throughput, unit: "ops/s", concurrent: true, higherIsBetter: true, ofTurn: Turn.throughput},
		{name: ServiceP50, unit: "µs", ofTurn: func(t Turn) float64 { return t.P50Us }, floor: 1},
		{name: ServiceP99, unit: "µs", concurrent: true, floor: 1},
		{name: CPU, unit: "µs/op", concurrent: true, floor: 0.1},
		{name: Allocations, unit: "/op", concurrent: true, floor: 1},
		{name: AllocatedBytes, unit: "B/op", concurrent: true, floor: 64},
		{name: Fsyncs, unit: "/commit", floor: 0.1},
		{name: Messages, unit: "/commit", floor: 0.1},
		{name: NetworkBytes, unit: "B/commit", floor: 16},
		{name: WrittenBytes, unit: "B/commit", floor: 16},
		{name: Syscalls, unit: "/commit", floor: 1},
		{name: FsyncsInSeries, floor: 0.5},
		{name: RoundTripsInSeries, floor: 0.5},
	}
}

// MetricNames returns the names of all metrics.
func MetricNames() (names []string) {
	for _, m := range metrics() {
		names = append(names, m.name)
	}
	return names
}

// sign turns a logarithmic ratio of new to base into one that is positive if new is worse, and back.
func (m metric) sign() float64 {
	if m.higherIsBetter {
		return -1
	}
	return 1
}

// sample is one metric in one block.
type sample struct {
	paired    stats.Block // logarithms; positive is worse
	base, new float64     // typical values
}

// sample returns false if an arm lacks the metric.
func (m metric) sample(b *Block) (sample, bool) {
	phase := &b.Serial
	if m.concurrent {
		phase = &b.Concurrent
	}
	var values, logs [arms][]float64
	for arm := range arms {
		if m.ofTurn != nil {
			for _, r := range phase.Rounds {
				values[arm] = append(values[arm], m.ofTurn(r.Turns[arm]))
			}
		} else if v, ok := phase.Totals[arm].Values[m.name]; ok {
			values[arm] = []float64{v}
		}
		if len(values[arm]) == 0 {
			return sample{}, false
		}
		for _, v := range values[arm] {
			logs[arm] = append(logs[arm], m.sign()*math.Log(max(v, m.floor)))
		}
	}
	return sample{
		paired: stats.NewBlock(logs[Base], logs[Control], logs[New]),
		base:   (stats.TrimmedMean(values[Base]) + stats.TrimmedMean(values[Control])) / 2,
		new:    stats.TrimmedMean(values[New]),
	}, true
}
