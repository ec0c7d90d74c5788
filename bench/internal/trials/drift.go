package trials

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/series"
	"github.com/raftmark/raftmark/internal/finding"
)

// In a run shorter than shortRun, one slow second of the host can determine the median of a half.
const shortRun = 6 * time.Second

// weighDrift downgrades latency drift to a warning where it does not mean that the measurement failed.
func weighDrift(arm *experiment.Arm, runs []result.SteadyRun) {
	var drifts []*result.Finding // at most one per run
	for i, f := range arm.Findings {
		if f.Code == finding.LatencyDrift {
			drifts = append(drifts, &arm.Findings[i])
		}
	}
	s := arm.Scenario
	// Under heavy load, a single flush or compaction can cause drift. In a long run, drift is a result.
	expected := s.Trial.RecoveryOptional && len(arm.Trials) > 0 || time.Duration(s.Steady) >= series.LongRun
	// Among the many short runs of a budget, some drift by chance. They stay in the sample, because selecting runs by
	// latency would bias it. In the network lab, rare drift can be a transport falling behind.
	rare := s.Budget > 0 && !scenario.InLab(s) && len(runs) > 1 && len(drifts) <= max(1, len(runs)/4)
	for _, f := range drifts {
		short := slices.ContainsFunc(runs, func(r result.SteadyRun) bool {
			return r.Run == f.Run && float64(r.ResponseUs.N) < r.OfferedPerS*shortRun.Seconds()
		})
		if expected || rare && short {
			f.Severity = result.SeverityWarning
		}
	}
}
