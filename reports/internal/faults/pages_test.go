package faults_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/testkit/need"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// The page for each fault kind describes that fault's phases and caveats, instead of those of a leader kill. A phrase
// that starts with "!" must be absent.
func TestPageMatchesFaultKind(t *testing.T) {
	need.FullSuite(t)
	const timeoutPhase, electionPhase, timeoutShare = "to the first election timeout", "lasting leader is elected",
		"accounts for"
	for kind, phrases := range map[string][]string{
		result.KindLeaderDiskSlow: {"while leader-disk-slow lasted", "at the affected leader", "!outage-cdf", "!" +
			electionPhase},
		result.KindLeaderDiskStall: {"detects the stalled disk", "phases-leader-disk-stall", "!first write"},
		result.KindPowerLoss:       {"from the start command to the first write", "SIGKILL", "!" + timeoutShare, "! lasted"},
		result.KindLeaderIsolate: {timeoutPhase, timeoutShare, "phases-leader-isolate", "Links are cut inside the node",
			"!SIGKILL"},
		result.KindPartialPartition: {"from the end of the fault", "!outage-cdf", "!" + electionPhase},
		result.KindFlapping:         {"Links are cut inside the node", "catch up"},
		result.KindLeaderPause:      {"SIGSTOP", timeoutShare, "!SIGKILL"},
		result.KindLeaderShutdown:   {"tells its successor", "catch up", "!SIGKILL", "!" + timeoutPhase, "!" + timeoutShare},
		result.KindLeaderTransfer:   {"tells its successor", "!catch up", "!SIGKILL", "!" + timeoutShare},
		result.KindFollowerKill:     {"from the end of the fault", "SIGKILL", "!outage-cdf"},
		result.KindFollowerSlow:     {"from the end of the fault", "100 ms", "!outage-cdf", "!SIGKILL"},
		result.KindRollingRestart:   {"outage is the longest of them", "!SIGKILL", "!" + electionPhase, "!" + timeoutShare},
		result.KindChaos:            {"trials.csv", "!" + electionPhase, "!" + timeoutShare},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			o := reporttest.Small()
			o.Kind = kind
			reporttest.Contains(t, reporttest.Read(t, reporttest.Render(t, reporttest.WriteTrials(t, o)).Markdown), phrases...)
		})
	}
}
