package experiment

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/scenario"
)

func TestPlanCountsTheDataOfLocalNodes(t *testing.T) {
	arm := func(steady time.Duration, keys, placement string) *Arm {
		s := scenario.Default()
		s.Steady = scenario.Duration(steady)
		s.Load.KeyDist = keys
		s.Placement = placement
		return NewArm(scenario.Arm{Scenario: s})
	}

	short := arm(time.Second, "sequential", scenario.PlacementProcess)
	for name, c := range map[string]struct {
		arms []*Arm
		fits bool
	}{
		"one cluster":      {[]*Arm{short}, true},
		"four at once":     {[]*Arm{short, short, short, short}, false},
		"a growing state":  {[]*Arm{arm(time.Hour, "sequential", scenario.PlacementProcess)}, false},
		"overwritten keys": {[]*Arm{arm(time.Hour, "uniform", scenario.PlacementProcess)}, true},
		"other hosts":      {[]*Arm{arm(time.Hour, "sequential", scenario.PlacementRemote)}, true},
	} {
		if why := lacksSpace(1e9, c.arms...); (why == "") != c.fits {
			t.Errorf("%s with 1 GB free: got %q, want fits = %t", name, why, c.fits)
		}
	}
}

func TestPlanCountsAllOpsOfAClosedLoop(t *testing.T) {
	s := scenario.Default()
	s.Capacity = &scenario.Capacity{Clients: []int{64}}
	s.Runs = 100
	for _, s.AllOps = range []bool{false, true} {
		if why := rowsLackSpace(1e9, []*Arm{NewArm(scenario.Arm{Scenario: s})}); (why != "") != s.AllOps {
			t.Errorf("all_ops %t with 1 GB free: got %q, want a warning only with all_ops", s.AllOps, why)
		}
	}
}
