package overview

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func TestGateIsTheWorstOfAllParts(t *testing.T) {
	part := func(name string, outcome result.GateOutcome) Part {
		s := model.New(&result.Result{Summary: result.Summary{Arms: []result.Arm{{Name: "transport=tcp"}}}})
		s.Results.Status = result.StatusOK
		if outcome != "" {
			s.Results.Gate = &result.Gate{Outcome: outcome, Checks: []result.Check{{Arm: "transport=tcp", Outcome: outcome}}}
		}
		return Part{Name: name, Study: s}
	}
	passed := part("latency", result.GatePassed)

	if got := gateOf([]Part{part("latency", ""), {Name: "standard"}}); got != nil {
		t.Errorf("got %+v without thresholds, want nil", got)
	}
	for _, c := range []struct {
		other Part
		want  result.GateOutcome
	}{
		{part("standard", ""), result.GatePassed},
		{part("standard", result.GateFailed), result.GateFailed},
		{Part{Name: "standard"}, result.GateInconclusive},
		{Part{Name: "standard", Pending: true}, result.GateInconclusive},
	} {
		got := gateOf([]Part{passed, c.other})
		if got.Outcome != c.want || got.Checks[0].Arm != "latency: TCP" {
			t.Errorf("got %+v, want the outcome %s, and checks that name their part", got, c.want)
		}
	}
}
