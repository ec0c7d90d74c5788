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
		if flatters(string(f.Code), family, statistic) || a.censors(f, family, statistic) {
			return f, true
		}
	}
	return Finding{}, false
}

// Censored reports whether tolerated errors make a latency of the steady phase a lower bound.
func (a *Arm) Censored(name string) bool {
	family, statistic, _ := strings.Cut(name, ".")
	return slices.ContainsFunc(a.flattering, func(f Finding) bool {
		return f.Values[finding.At] == nil && a.censors(f, family, statistic)
	})
}

func isTolerated(f Finding) bool {
	return f.Code == finding.NotAcknowledged && f.Values[finding.Tolerated] == true
}

// censors reports whether a finding has so many tolerated errors that a latency may be the timeout of one of them. Any
// error affects the maximum, and the measures of the tail that are not quantiles.
func (a *Arm) censors(f Finding, family, statistic string) bool {
	if m := metric.Named(family); !isTolerated(f) || m.Unit != metric.Micros || !m.In(metric.Steady) {
		return false
	}
	errors, _ := f.Values["operations"].(float64)
	offered, _ := f.Values["offered"].(float64)
	above := map[string]float64{"min": 1, "p50": .5, "p90": .1, "p95": .05, "p99": .01, "p999": .001}[statistic]
	return errors >= above*offered*a.errorShareThatCensors(family)
}

// errorShareThatCensors scales the number of errors from which a quantile of a metric is a lower bound.
func (a *Arm) errorShareThatCensors(family string) float64 {
	s := a.Steady
	switch {
	case family == "response":
		return 1
	case family == "read_response" && s != nil: // all errors may be of that kind
		return float64(s.ReadResponseUs.N) / float64(max(1, s.ResponseUs.N))
	case family == "write_response" && s != nil:
		return float64(s.WriteResponseUs.N) / float64(max(1, s.ResponseUs.N))
	default:
		return 0.1 // the metric omits the errors, so its p99 is then only the p98.9 of all operations
	}
}

// flattering returns the findings that can make any metric look better.
func flattering(findings []Finding) (kept []Finding) {
	for _, f := range findings {
		// A steady phase precedes all faults.
		if (canFlatter(string(f.Code)) || isTolerated(f)) && f.Values[finding.AfterFault] == nil {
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
