package analysis

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

func TestUndisturbedValuesKeepTheirRounds(t *testing.T) {
	r := &result.Result{}
	arm := &result.Arm{
		Config: map[string]any{"interleave": "slices"},
		Steady: &result.Steady{},
		Closed: []result.ClosedPoint{{}},
		Faults: []result.FaultSummary{{Kind: faultkind.LeaderKill, Undisturbed: &result.UndisturbedTrials{}}},
	}

	for _, ms := range []float64{0, 50, 0} {
		run := result.SteadyRun{ResponseUs: result.Quantiles{P50: new(1.0)}, Disturbed: ms > 0}
		arm.SteadyRuns = append(arm.SteadyRuns, run)
		arm.ClosedRuns = append(arm.ClosedRuns, []result.ClosedPoint{{PerS: 1, Disturbed: ms > 0}})
		r.Trials = append(r.Trials, result.Trial{Kind: faultkind.LeaderKill, OutageMs: 200, DisturbedMs: ms})
	}

	undisturbed := comparedOf(r, arm, (*result.Series).Undisturbed)
	whole := comparedOf(r, arm, (*result.Series).Whole)
	if len(undisturbed) != 3 || len(whole) != 3 {
		t.Fatalf("got %v and %v, want a throughput, a latency and an outage", undisturbed, whole)
	}

	for i, m := range undisturbed {
		if !slices.Equal(m.Rounds, []int{1, 3}) || len(whole[i].Rounds) != 3 {
			t.Errorf("%s: got rounds %v of %v, want 1 and 3 of three", m.Key, m.Rounds, whole[i].Rounds)
		}
	}
}
