package hostwatch

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// Check returns the conditions of a steady phase (rule R16) that a measurement did not meet. The meter must be nil
// unless the system runs on the meter's host.
//
// Send lag during a host pause is not the generator's fault: the system was paused too, so a request that was sent on
// time would have waited as long. If the remaining lag inflates only the tail and nothing else is wrong, the median and
// the throughput are valid, and the finding is a warning.
func (m *Meter) Check(stats loadgen.Stats) (findings []result.Finding) {
	paused := float64(m.Between(stats.From, stats.To).lagP99().Microseconds())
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
