package analysis

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

func TestSendLagInOneProcessLeavesTheLowerPercentilesExact(t *testing.T) {
	for inflated, want := range map[string]result.Limit{"p90": result.Exact, "p50": result.AtMost, "": result.AtMost} {
		run := []result.OpenPoint{
			{OfferedPerS: 1000, AchievedPerS: 1000, P50Us: 11e3, P99Us: 20e3, N: 400, Runs: 1, Inflated: inflated},
		}
		arm := result.Arm{Name: "a", OpenRuns: [][]result.OpenPoint{run, run, run}}
		arm.Open = result.OpenMedians(arm.OpenRuns)

		values := TabulateValues(resultOf(arm)).Arms[0]
		p50, _ := values.ValueOrDetail(metric.ResponseP50, FixedRate)
		p99, _ := values.ValueOrDetail(metric.ResponseP99, FixedRate)
		if p50.Bound != want || p99.Bound != result.AtMost {
			t.Errorf("inflated from %q: got the bounds %q and %q, want %q and an upper one",
				inflated, p50.Bound, p99.Bound, want)
		}
	}
}
