package analysis

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestServiceTimeIsABoundOnlyIfTheLoadWasLimited(t *testing.T) {
	for limited, want := range map[bool]result.Limit{false: result.Exact, true: result.AtMost} {
		q := result.Quantiles{N: 1000, P99: new(80e3)}
		arm := &result.Arm{Steady: &result.Steady{ServiceUs: q, Inflated: "p50", LoadLimited: limited}}

		got := Tabulate(&result.Result{Summary: result.Summary{Arms: []result.Arm{*arm}}}).Arms[0].Values
		if !slices.ContainsFunc(got, func(v result.Value) bool { return v.Metric == "service.p99" && v.Bound == want }) {
			t.Errorf("limited %t: got %+v, want service.p99 with the bound %q", limited, got, want)
		}
	}
}

func TestLimitAtAnOpenRateConcernsNoClosedLoop(t *testing.T) {
	if concernsLevel(result.NewFinding(finding.LoadLimited, 1, finding.Values{finding.OpenRate: 2000}), BestLevel) {
		t.Error("a limit at one rate of the open loop applies to the peak of the closed loop")
	}
}
