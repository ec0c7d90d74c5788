package observe

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// Tolerate turns the finding about a late generator into a warning if the p99 send lag is within the tolerance.
// Response times count from the intended start, so they include that delay.
func Tolerate(findings []result.Finding, tolerance time.Duration) []result.Finding {
	for i, f := range findings {
		lag, _ := f.Values["lag_us"].(float64)
		if f.Code == finding.GeneratorLate && lag <= float64(tolerance.Microseconds()) {
			findings[i] = result.NewFinding(finding.LatencyInflated, f.Run, f.Values)
		}
	}
	return findings
}

// Inflated returns the lowest quantile that send lag inflated according to the findings, or "".
func Inflated(findings []result.Finding) (lowest string) {
	for _, f := range findings {
		if q, _ := f.Values["quantile"].(string); q != "" && !finding.Inflates(lowest, q) {
			lowest = q
		}
	}
	return lowest
}

// In returns copies of the findings with a run and additional values, such as the trial.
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

// As returns copies of the findings with another severity.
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

// During checks a period with a fault or a step. Operations may fail there, but not all of them.
func During(stats loadgen.Stats, host *hostwatch.Meter) []result.Finding {
	if stats.OK > 0 { // leaves only the conditions for the generator
		stats.Failed, stats.Unknown, stats.Shed, stats.AchievedPerS = 0, 0, 0, stats.OfferedPerS
	}
	return host.Check(stats)
}
