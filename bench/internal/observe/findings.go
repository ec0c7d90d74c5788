package observe

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Tolerate downgrades a send lag finding to a warning if the p99 send lag is within tolerance. Response times are
// measured from the intended start, so they include the lag.
func Tolerate(findings []result.Finding, tolerance time.Duration) []result.Finding {
	for i, f := range findings {
		lag, known := f.Values["lag_us"].(float64)
		if f.Code == finding.GeneratorLate && known && lag <= float64(tolerance.Microseconds()) {
			findings[i] = result.NewFinding(finding.LatencyInflated, f.Run, f.Values)
		}
	}
	return findings
}

// IsLag reports whether a finding is about send lag.
func IsLag(f result.Finding) bool { return f.Values["lag_us"] != nil }

func isLoadLimit(f result.Finding) bool { return f.Code == finding.LoadLimited }

// Inflated returns the lowest latency quantile that the findings report as inflated, or "".
func Inflated(findings []result.Finding) (lowest string) {
	for _, f := range findings {
		if q, _ := f.Values["quantile"].(string); q != "" && !finding.Inflates(lowest, q) {
			lowest = q
		}
	}
	return lowest
}

// In returns copies of the findings, tagged with the run number and any further context, such as the trial number.
func In(run int, scope finding.Values, findings ...result.Finding) (located []result.Finding) {
	for _, f := range findings {
		values := maps.Clone(f.Values)
		maps.Copy(values, scope)
		one := result.NewFinding(f.Code, run, values)
		one.Severity = f.Severity
		located = append(located, one)
	}
	return located
}

// Copies returns copies of the findings that share no values with them.
func Copies(findings []result.Finding) []result.Finding {
	findings = slices.Clone(findings)
	for i := range findings {
		findings[i].Values = maps.Clone(findings[i].Values)
	}
	return findings
}

// As returns copies of the findings with the given severity.
func As(severity result.Severity, findings ...result.Finding) []result.Finding {
	findings = slices.Clone(findings)
	for i := range findings {
		findings[i].Severity = severity
	}
	return findings
}

// Messages joins the messages of the findings, for display.
func Messages(findings []result.Finding) string {
	texts := make([]string, len(findings))
	for i, f := range findings {
		texts[i] = f.String()
	}
	return strings.Join(texts, "; ")
}

// During checks the validity of a period in which a fault or an operational step was active. Operations may fail during
// such a period, but at least one must succeed.
func During(stats loadgen.Stats, host *hostwatch.Meter) []result.Finding {
	if stats.OK > 0 { // ignore failures, so that only the load generator is checked
		stats.Failed = 0
		stats.Unknown = 0
		stats.Shed = 0
		stats.AchievedPerS = stats.OfferedPerS
	}
	stats.Limited = 0 // the run reports it once for all faults
	return host.Check(stats)
}
