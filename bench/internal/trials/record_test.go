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
