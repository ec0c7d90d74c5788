package trials

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestLatencyDriftIsToleratedOnlyIfRareOrExpected(t *testing.T) {
	const hour = scenario.Duration(time.Hour)
	budget := scenario.Scenario{Budget: hour}
	testbedInLab := scenario.Scenario{Budget: hour, Placement: scenario.PlacementTestbed}
	testbedInLab.Link.Delay = scenario.Duration(time.Millisecond)
	for name, c := range map[string]struct {
		scenario                    scenario.Scenario
		runs, drifted, wantWarnings int
	}{
		"one of two runs":     {budget, 2, 1, 1},
		"a quarter":           {budget, 12, 3, 3},
		"more than a quarter": {budget, 11, 3, 0},
		"the only run":        {budget, 1, 1, 0},
		"no budget":           {scenario.Scenario{}, 12, 1, 0},
		"network lab":         {scenario.Scenario{Budget: hour, Placement: scenario.PlacementNetns}, 12, 1, 0},
		"testbed in the lab":  {testbedInLab, 12, 1, 0},
		"lengthened run":      {budget, 16, 4, 3},
		"long run":            {scenario.Scenario{Steady: hour}, 1, 1, 1},
	} {
		arm := experiment.NewArm(scenario.Arm{Scenario: c.scenario})
		arm.Report(finding.RateNotAchieved, 1, nil) // must keep its severity
		for run := range c.drifted {
			arm.Report(finding.LatencyDrift, run+1, nil)
		}
		runs := make([]result.SteadyRun, c.runs)
		for i := range runs {
			runs[i] = result.SteadyRun{Run: i + 1, OfferedPerS: 1000, ResponseUs: result.Quantiles{N: 2000}}
			if runs[i].Run == 4 { // lengthened to find rare stalls
				runs[i].ResponseUs.N = 12_000
			}
		}
		weighDrift(arm, runs)
		if got := benchtest.Count(arm.Findings, result.SeverityWarning); got != c.wantWarnings {
			t.Errorf("%s: got %d warnings, want %d", name, got, c.wantWarnings)
		}
	}
}
