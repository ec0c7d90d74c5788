package result

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// Flattered returns a warning by which a metric of the arm, such as "response.p99", may be better than what the
// scenario asked for. If there is one, the metric passes no gate.
func (a *Arm) Flattered(name string) (Finding, bool) {
	family, statistic, _ := strings.Cut(name, ".")
	for _, f := range a.flattering {
		if flatters(string(f.Code), family, statistic) {
			return f, true
		}
	}
	return Finding{}, false
}

// flattering returns the findings that can make any metric look better.
func flattering(findings []Finding) (kept []Finding) {
	for _, f := range findings {
		if canFlatter(string(f.Code)) && f.Values[finding.AfterFault] == nil { // a steady phase precedes all faults
			kept = append(kept, f)
		}
	}
	return kept
}

// canFlatter reports whether flatters is true for any metric.
func canFlatter(code string) bool {
	return slices.Contains([]string{
		finding.StallDiscarded, finding.LeaderVaried, finding.LeaderUnplaced, finding.ProcessesUnknown,
		finding.WorkUnfinished,
	}, code)
}

// flatters reports whether a warning can make a metric look better than what the scenario asked for. The number is
// still reported, and can fail a gate, but passes none. statistic is "" for a metric with one value per run.
func flatters(code, family, statistic string) bool {
	m := metric.Named(family)
	latency := m.Unit == metric.Micros && m.In(metric.Steady)

	switch code {
	case finding.StallDiscarded: // a stall does not move the median
		return latency && statistic != "min" && statistic != "p50"
	case finding.LeaderVaried, finding.LeaderUnplaced:
		return latency
	case finding.ProcessesUnknown:
		return family == metric.CPU || family == metric.PeakMemory
	case finding.WorkUnfinished:
		return family == metric.Throughput || family == metric.CPU
	default:
		return false
	}
}
