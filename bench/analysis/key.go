package analysis

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// Key identifies a metric within an arm (a benchmark configuration).
type Key struct {
	Name string
	At   string // the fault kind or load level, if the metric has one
}

// KeyOf returns the key of a value of the table.
func KeyOf(v result.Value) Key { return Key{v.Metric, v.At} }

// String returns the name by which users select the metric, such as outage[leader-kill].
func (k Key) String() string {
	if k.At == "" {
		return k.Name
	}
	return k.Name + "[" + k.At + "]"
}

// Definition returns the metric's row in the table of metrics.
func (k Key) Definition() metric.Metric { return metric.Named(k.Name) }

// OfFault reports whether the metric is measured per fault trial instead of per run.
func (k Key) OfFault() bool { return k.Definition().In(metric.Fault) }

// Part reports whether the metric covers only the reads or only the writes.
func (k Key) Part() bool { return k.Definition().PartOf != "" }

// HigherIsBetter reports whether higher values of the metric are better.
func (k Key) HigherIsBetter() bool { return k.Definition().HigherIsBetter }

// Values of [Key.At].
const (
	Knee      = "knee" // the result of a saturation search
	FixedRate = "open" // the first rate of an open loop that follows a closed one

	allOperations = "all operations" // the pooled runs of a steady phase
)

// ClosedPoint returns the [Key.At] value for a closed-loop load level.
func ClosedPoint(p result.ClosedPoint) string {
	at := fmt.Sprintf("proposers=%d,payload=%dB", p.Proposers, p.PayloadBytes)
	if p.Batch > 1 {
		at += fmt.Sprintf(",batch=%d", p.Batch)
	}
	return at
}

// ClosedPoints returns the closed-loop results of every run at every load level. If per-run data is missing, it returns
// the medians.
func ClosedPoints(arm *result.Arm) []result.ClosedPoint { return slices.Concat(closedRuns(arm)...) }

func closedRuns(arm *result.Arm) [][]result.ClosedPoint {
	if slices.ContainsFunc(arm.ClosedRuns, func(run []result.ClosedPoint) bool { return len(run) > 0 }) {
		return arm.ClosedRuns
	}
	return [][]result.ClosedPoint{arm.Closed}
}

// OpenRate returns the [Key.At] value for rate i of an arm's open loop.
func OpenRate(arm *result.Arm, i int) string {
	if i == 0 {
		return FixedRate
	}
	return fmt.Sprintf("%s,offered=%.0f", FixedRate, arm.Open[i].OfferedPerS)
}

// ExchangePoint returns the [Key.At] value for a load level of a transport benchmark.
func ExchangePoint(mode string, sizeBytes, inFlight int) string {
	return fmt.Sprintf("mode=%s,payload=%dB,in_flight=%d", mode, sizeBytes, inFlight)
}
