package run

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/loadgen"
)

// Operations are assigned to load steps by their intended start time. A latency change between steps is not reported as
// latency drift.
func TestLoadStepsAreSummarizedSeparately(t *testing.T) {
	s, err := scenario.Parse("x", []byte("name: x\nsteady: 4s\nload:\n  schedule: step\n  steps: 1000/s:1s,1000/s:3s\n"))
	if err != nil {
		t.Fatal(err)
	}

	armRecord := newRecord(experiment.NewArm(scenario.Arm{Name: "a", Scenario: s}))
	m := &Measurement{Scenario: s, Number: 2, SteadyTo: 4000 * ms}
	m.window.To = 4000 * ms
	m.Ops = observe.OpsOf(benchtest.Ops(0, 4000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms {
			e.Done += 50 * ms
		}
	}))

	armRecord.recordSteps(m)
	if len(armRecord.steps) != 2 || armRecord.steps[0].Run != 2 || armRecord.steps[1].ResponseUs.N != 3000 ||
		*armRecord.steps[0].ResponseUs.P50 >= 50_000 || *armRecord.steps[1].ResponseUs.P50 < 50_000 {
		t.Errorf("got steps %+v, want a fast step of 1000 operations and a slow step of 3000", armRecord.steps)
	}

	armRecord.steady.Add(2, observe.SteadyPhase{Ops: m.Ops, To: 4000 * ms})
	_, findings := armRecord.steady.Summary()
	if text := benchtest.Text(findings); strings.Contains(text, "not steady") {
		t.Errorf("got findings %q, want no latency drift finding for a stepped load", text)
	}
}
