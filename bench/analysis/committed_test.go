package analysis

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestThroughputOfOverloadedArmIsItsCommitRate(t *testing.T) {
	for _, c := range []struct {
		name                           string
		achieved, committed, readShare float64
		want                           float64
		lowerBound                     bool
	}{
		{name: "all replies late", committed: 285, want: 285},
		{name: "with reads", committed: 285, readShare: .1, want: 285, lowerBound: true},
		{name: "more reads than commits", achieved: 900, committed: 285, readShare: .9, want: 900, lowerBound: true},
		{name: "stored without a commit rate", achieved: 20, want: 20, lowerBound: true},
	} {
		arm := result.Arm{
			Name:   "a",
			Config: map[string]any{"load": map[string]any{"read_share": c.readShare}},
			Steady: &result.Steady{OfferedPerS: 2000, AchievedPerS: c.achieved, CommittedPerS: c.committed, Unknown: 100},
		}
		r := &result.Result{Summary: result.Summary{
			Arms: []result.Arm{arm},
			Findings: []result.Finding{
				{Arm: "a", Severity: result.SeverityOverload, Values: finding.Values{finding.Abandoned: true}},
			},
		}}
		m := comparedOf(r, &arm, (*result.Series).Whole)[0]
		if m.Name != metric.Throughput || m.Values[0] != c.want || m.LowerBound != c.lowerBound ||
			Carried(arm.Steady) != c.want {
			t.Errorf("%s: got %+v and %v carried, want %v with lower bound = %v", c.name, m, Carried(arm.Steady), c.want,
				c.lowerBound)
		}
	}
}
