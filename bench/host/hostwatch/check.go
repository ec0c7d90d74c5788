package hostwatch

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Check returns a finding for each steady-state validity condition that a measurement violates; see
// docs/explanation/methodology.md. The meter must be nil unless it watches the system under test.
//
// On a single host, send lag caused by host pauses is excluded: the system was paused too, so a request sent on time
// would have waited just as long. If the only violation is send lag that inflates the tail latency, the median and the
// throughput remain valid, and the finding is a warning.
func (m *Meter) Check(stats loadgen.Stats) (findings []result.Finding) {
	var paused float64
	if len(m.snapshot()) == 1 {
		paused = float64(m.Between(stats.From, stats.To).lagP99().Microseconds())
	}
	if lag := stats.SendLagUs.P99; lag != nil {
		stats.SendLagUs.P99 = new(max(0, *lag-paused))
	}
	for _, v := range stats.Violations() {
		if v.Code == finding.GeneratorLate && paused > 0 {
			v.Values[finding.Detail] = "the lag excludes host pauses"
		}
		findings = append(findings, result.NewFinding(result.FindingCode(v.Code), 0, v.Values))
	}
	if len(findings) == 1 && findings[0].Code == finding.GeneratorLate && findings[0].Values["quantile"] != "p50" {
		findings[0] = result.NewFinding(finding.LatencyInflated, 0, findings[0].Values)
	}
	return findings
}
