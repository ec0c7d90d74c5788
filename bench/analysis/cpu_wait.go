package analysis

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// CPUWaitReason is the [result.Ratio.Unranked] of a comparison for which [LeftOpenByCPUWait] is true.
const CPUWaitReason = "waiting for the lab's CPUs can cause or hide a difference"

// withoutCPUWait returns the minimum that the metric of a record would have if no process had waited for a CPU, or 0
// if the record has no such bounds.
func (m steadyMetric) withoutCPUWait(record any, bounds *result.RunLatencies) float64 {
	if bounds == nil || !m.field.Unit.IsTime() {
		return 0
	}
	if m.family != "commit" {
		low, _ := m.read(bounds)
		return low.Value
	}

	// The traced commits have no bounds of their own. A commit is a part of a write, and waited no longer than that.
	write := steadyMetricNamed("response." + m.statistic)
	if bounds.WriteResponseUs.N > 0 {
		write = steadyMetricNamed("write_" + write.name)
	}
	commit, _ := m.read(record)
	measured, _ := write.read(record)
	low, _ := write.read(bounds)
	if !commit.Known() || !low.Known() {
		return 0
	}
	return max(1, commit.Value-(measured.Value-low.Value))
}

// downToCPUWait widens a reading to the result of [steadyMetric.withoutCPUWait].
func downToCPUWait(r result.Reading, low float64) result.Reading {
	if low == 0 || r.Bound() == result.AtLeast {
		return r
	}
	return r.DownTo(low, result.ByCPUWait)
}

// LeftOpenByCPUWait reports whether a comparison of two values is inconclusive, and no number of runs could decide it:
// the ratio of the values without their waits for a CPU can be 1, and can also be outside of the margin.
func LeftOpenByCPUWait(c stats.Comparison, from, to result.Value) bool {
	if c.Outcome != stats.Inconclusive {
		return false
	}

	low := c.Ratio / cpuWaitSlack(to)
	high := c.Ratio * cpuWaitSlack(from)
	return low <= 1 && high >= 1 && max(high, 1/low) > 1+stats.DefaultMargin
}

// cpuWaitSlack returns the factor by which waiting for a CPU can have raised a value.
func cpuWaitSlack(v result.Value) float64 {
	hasBound := func(x result.Sample) bool { return x.WithoutCPUWait > 0 }
	if v.Unit != metric.Micros || math.IsInf(v.Sample.Slack, 1) || !slices.ContainsFunc(v.Series.Samples, hasBound) {
		return 1
	}
	return max(1, v.Sample.Slack)
}

// settledExceptForCPUWait reports whether a comparison needs no more rounds, although it is inconclusive. The measured
// values are known well enough, and only their waits for a CPU leave it open.
func settledExceptForCPUWait(rule stats.Rule, from, to result.Value) bool {
	if !LeftOpenByCPUWait(Quotient(rule, from, to), from, to) {
		return false
	}

	from.Sample.Slack = 0
	to.Sample.Slack = 0
	return Quotient(rule, from, to).Outcome != stats.Inconclusive
}

// notRanked returns an estimate without its outcome, and without the advice on how to reach one.
func notRanked(e result.Estimate) result.Estimate {
	return result.Estimate{Ratio: e.Ratio, Low: e.Low, High: e.High, Outcome: result.NotRanked}
}
