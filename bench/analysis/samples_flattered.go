package analysis

import (
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

// flatters reports whether a warning can make a series look better than what the scenario asked for. Its numbers are
// still reported, and can fail a gate, but pass none.
func (l *lister) flatters(f result.Finding, s *result.Series) bool {
	if f.Values[finding.AfterFault] != nil { // a steady phase precedes all faults
		return false
	}

	family, statistic, _ := strings.Cut(s.Metric, ".")
	latency := func() bool { return isLatency(s.Definition()) && s.Definition().In(metric.Steady) }
	switch f.Code {
	case finding.StallDiscarded: // a stall does not move the median
		return latency() && statistic != "min" && statistic != "p50"
	case finding.LeaderVaried, finding.LeaderUnplaced:
		return latency()
	case finding.GeneratorLimit: // it kept fewer operations in flight than were asked
		return latency() && strings.HasPrefix(s.Point, "proposers=") && concernsLevel(f, s.Point)
	case finding.ProcessesUnknown:
		return family == metric.CPU || family == metric.PeakMemory
	case finding.WorkUnfinished:
		return family == metric.Throughput || family == metric.CPU
	default:
		return l.censors(f, s.Metric)
	}
}

func isLatency(m metric.Metric) bool { return m.Unit == metric.Micros && m.Name != metric.CPU }

// censors reports whether a finding has so many tolerated errors that a latency may be the timeout of one of them. Any
// error affects the maximum, and the measures of the tail that are not quantiles.
func (l *lister) censors(f result.Finding, name string) bool {
	family, statistic, _ := strings.Cut(name, ".")
	if f.Code != finding.NotAcknowledged || f.Values[finding.Tolerated] != true || !isLatency(metric.Named(family)) {
		return false
	}

	operations, _ := f.Values["offered"].(float64)
	switch all := l.arm.Steady; {
	case family == "response":
	case family == "read_response" && all != nil: // all errors may be of that kind
		operations *= float64(all.ReadResponseUs.N) / float64(max(1, all.ResponseUs.N))
	case family == "write_response" && all != nil:
		operations *= float64(all.WriteResponseUs.N) / float64(max(1, all.ResponseUs.N))
	default: // the metric omits the errors, so its p99 is then only the p98.9 of all operations
		operations /= 10
	}

	errors, _ := f.Values["operations"].(float64)
	quantile, ok := metric.QuantileOf(statistic)
	return !ok || errors >= (1-quantile)*operations-1e-9
}
