package finding

import "github.com/raftmark/raftmark/internal/metric"

// CanFlatter reports whether [Flatters] is true for any metric.
func CanFlatter(code string) bool {
	return code == StallDiscarded || code == LeaderVaried || code == ProcessesUnknown
}

// Flatters reports whether a warning can make a metric look better than what the scenario asked for. The number is
// still reported, and can fail a gate, but passes none. statistic is "" for a metric with one value per run.
func Flatters(code, family, statistic string) bool {
	m := metric.Named(family)
	latency := m.Unit == metric.Micros && m.In(metric.Steady)

	switch code {
	case StallDiscarded: // a stall does not move the median
		return latency && statistic != "min" && statistic != "p50"
	case LeaderVaried:
		return latency
	case ProcessesUnknown:
		return family == metric.CPU || family == metric.PeakMemory
	default:
		return false
	}
}
