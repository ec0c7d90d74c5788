package trials

import (
	"testing"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
)

func TestSummaryOmitsUnobservedValues(t *testing.T) {
	var a experiment.Arm
	a.Scenario.Faults = []scenario.FaultPlan{{Kind: result.KindLeaderKill}}
	a.Trials = []result.Trial{
		{Kind: result.KindLeaderKill, OutageMs: 30, LeaderlessMs: 20, LatencyDebtOpS: 4},
		{Kind: result.KindLeaderKill, LeaderlessMs: -1},
		{Kind: result.KindNoOp, OutageMs: 99},
	}
	f := new(Kind).faults(&a)[0]
	if f.Trials != 2 || f.OutageMs.N != 2 || f.LeaderlessMs.N != 1 || f.LatencyDebtOpS.N != 2 ||
		*f.OutageMs.Max != 30 || *f.LeaderlessMs.Max != 20 || *f.LatencyDebtOpS.Max != 4 {
		t.Errorf("got %+v, want 2 leader-kill trials, of which only 1 has a leaderless time", f)
	}
}
