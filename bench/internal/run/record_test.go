package run

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/diagnosis"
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
	if len(armRecord.Steps) != 2 || armRecord.Steps[0].Run != 2 || armRecord.Steps[1].ResponseUs.N != 3000 ||
		*armRecord.Steps[0].ResponseUs.P50 >= 50_000 || *armRecord.Steps[1].ResponseUs.P50 < 50_000 {
		t.Errorf("got steps %+v, want a fast step of 1000 operations and a slow step of 3000", armRecord.Steps)
	}

	armRecord.recordSteady(m)
	_, findings := observe.Pool(armRecord.Steady...).Summary()
	if text := benchtest.Text(findings); strings.Contains(text, "not steady") {
		t.Errorf("got findings %q, want no latency drift finding for a stepped load", text)
	}
}

func TestLastStoredRecordingIsTheSlowestBeyondTheLimit(t *testing.T) {
	a := newRecord(experiment.NewArm(scenario.Arm{Name: "a"}))
	for run, us := range []diagnosis.Micros{9, 9, 9, 9, 9, 9, 9, 9, 9, 2, 1, 3, 5, 5, 4} {
		recording := diagnosis.Recording{Slowest: []diagnosis.Request{{Done: us}}}
		a.recordTelemetry(&Measurement{Number: run + 1, recorded: []Recorded{{Recording: recording}}})
	}

	var got []int
	for _, x := range a.storedRecordings() {
		got = append(got, x.Run)
	}
	if want := []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 13}; !slices.Equal(got, want) {
		t.Errorf("got the recordings of the runs %v, want %v", got, want)
	}
}
