package trials

import (
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/series"
	"github.com/raftmark/raftmark/internal/finding"
)

// weighDrift downgrades latency drift to a warning where it does not mean that the measurement failed.
func weighDrift(arm *experiment.Arm, runs int) {
	var drifts []*result.Finding // at most one per run
	for i, f := range arm.Findings {
		if f.Code == finding.LatencyDrift {
			drifts = append(drifts, &arm.Findings[i])
		}
	}
	s := arm.Scenario
	// Under heavy load, a single flush or compaction can cause drift. In a long run, drift is a result.
	expected := s.Trial.RecoveryOptional && len(arm.Trials) > 0 || time.Duration(s.Steady) >= series.LongRun
	// A budget has many short runs, and one slow second of the host makes such a run drift. The run stays in the sample,
	// because selecting runs by latency would bias it. In the network lab, rare drift can be a transport falling behind.
	rare := s.Budget > 0 && s.Placement != scenario.PlacementNetns && runs > 1 && len(drifts) <= max(1, runs/4)
	if expected || rare {
		for _, f := range drifts {
			f.Severity = result.SeverityWarning
		}
	}
}
