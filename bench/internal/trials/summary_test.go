package trials

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestSummaryOmitsUnobservedValues(t *testing.T) {
	var arm experiment.Arm
	arm.Scenario.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill}}
	arm.Trials = []result.Trial{
		{Kind: faultkind.LeaderKill, OutageMs: 30, LeaderlessMs: 20, LatencyDebtOpS: 4},
		{Kind: faultkind.LeaderKill, LeaderlessMs: -1},
		{Kind: faultkind.NoOp, OutageMs: 99},
	}
	faultSummary := New(&experiment.Experiment{Arms: []*experiment.Arm{&arm}}).faults(&arm)[0]
	if faultSummary.Trials != 2 || faultSummary.OutageMs.N != 2 || faultSummary.LeaderlessMs.N != 1 ||
		faultSummary.LatencyDebtOpS.N != 2 ||
		*faultSummary.OutageMs.Max != 30 || *faultSummary.LeaderlessMs.Max != 20 || *faultSummary.LatencyDebtOpS.Max != 4 {
		t.Errorf("got %+v, want 2 leader-kill trials, of which only 1 has a leaderless time", faultSummary)
	}
}
