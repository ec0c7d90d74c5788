package trials

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// The kill is confirmed late, and the trial has an anomaly, because the nodes report no election.
func TestRecordReturnsItsActionsAndLeavesTheMeasurementUnchanged(t *testing.T) {
	trial := leaderKillTrial()
	trial.inject = 1030 * ms
	r := &trials{Run: &run.Run{Number: 1, Baseline: steadyBaseline}, records: []trialRecord{trial}}

	kill := observe.Action{At: trial.inject, Node: trial.node, Kind: result.EventKill}
	m := &run.Measurement{
		Ops:     observe.OpsOf(benchtest.Ops(0, 3000*ms, delayDuringOutage)),
		Actions: []observe.Action{kill},
		Host:    &hostwatch.Meter{},
	}

	arm := &experiment.Arm{}
	got := r.Record(m, arm).Actions

	if len(got) != 2 || got[1].Kind != result.EventAnomaly {
		t.Fatalf("got the actions %+v, want the kill and an anomaly", got)
	}
	if onset := arm.Trials[0].InjectUs; got[0].At >= kill.At || arm.Clock.Us(got[0].At) != onset {
		t.Errorf("got the kill at %v, want it before %v, at the trial's onset of %d µs", got[0].At, kill.At, onset)
	}
	if !slices.Equal(m.Actions, []observe.Action{kill}) {
		t.Errorf("got the measurement's actions %+v, want only %+v", m.Actions, kill)
	}
}

func TestSkippedTrialsDoNotShiftThePairsOfLaterRuns(t *testing.T) {
	plans := []scenario.FaultPlan{{Kind: "kill", Trials: 3}, {Kind: "pause", Trials: 3}, {Kind: "noop", Trials: 1}}
	earlier := []result.Trial{{Kind: "kill", Trial: 1, Run: 1}, {Kind: "pause", Trial: 3, Run: 1}}
	for _, c := range []struct {
		kind   string
		run    int
		paired bool
		want   int
	}{{"kill", 1, true, 2}, {"kill", 2, true, 4}, {"kill", 2, false, 2}, {"pause", 2, true, 4}, {"noop", 2, true, 1}} {
		r := &trials{Run: &run.Run{Number: c.run, Paired: c.paired, Scenario: scenario.Scenario{Faults: plans}}}
		if got := r.nextNumber(earlier, c.kind); got != c.want {
			t.Errorf("%+v: got the number %d", c, got)
		}
	}
}
