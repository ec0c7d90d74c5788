package faults_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// The page for each fault kind describes that fault's phases and caveats, instead of those of a leader kill. A phrase
// that starts with "!" must be absent.
func TestPageMatchesFaultKind(t *testing.T) {
	need.FullSuite(t)
	const timeoutPhase, electionPhase, timeoutShare = "until a follower campaigns", "lasting leader is elected",
		"accounts for"
	for kind, phrases := range map[string][]string{
		faultkind.LeaderDiskSlow: {"while leader-disk-slow lasted", "at the affected leader", "!outage-cdf", "!" +
			electionPhase},
		faultkind.LeaderDiskStall: {"detects the stalled disk", "phases-leader-disk-stall", "!first write"},
		faultkind.PowerLoss:       {"from the start command to the first write", "SIGKILL", "!" + timeoutShare, "! lasted"},
		faultkind.LeaderIsolate: {timeoutPhase, timeoutShare, "phases-leader-isolate", "Links are cut inside the node",
			"!SIGKILL"},
		faultkind.PartialPartition: {"from the end of the fault", "!outage-cdf", "!" + electionPhase},
		faultkind.Flapping:         {"Links are cut inside the node", "catch up"},
		faultkind.LeaderPause:      {"SIGSTOP", timeoutShare, "!SIGKILL"},
		faultkind.LeaderShutdown:   {"tells its successor", "catch up", "!SIGKILL", "!" + timeoutPhase, "!" + timeoutShare},
		faultkind.LeaderTransfer:   {"tells its successor", "!catch up", "!SIGKILL", "!" + timeoutShare},
		faultkind.FollowerKill:     {"from the end of the fault", "SIGKILL", "!outage-cdf"},
		faultkind.FollowerSlow:     {"from the end of the fault", "100 ms", "!outage-cdf", "!SIGKILL"},
		faultkind.RollingRestart:   {"outage is the longest of them", "!SIGKILL", "!" + electionPhase, "!" + timeoutShare},
		faultkind.Chaos:            {"trials.csv", "!" + electionPhase, "!" + timeoutShare},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			o := reporttest.Small()
			o.Kind = kind
			reporttest.Contains(t, reporttest.Read(t, reporttest.Render(t, reporttest.WriteTrials(t, o)).Markdown), phrases...)
		})
	}
}
