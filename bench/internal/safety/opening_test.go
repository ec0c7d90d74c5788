package safety

import (
	"testing"

	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestSearchPartitionsUntilItHasDeposedTheLeader(t *testing.T) {
	const isolate = "leader-isolate"
	faults := []scenario.FaultPlan{{Kind: "leader-kill", Trials: 1}, {Kind: isolate, Trials: 1}}
	deposed := func(nodes ...uint64) (all []episode) {
		for _, node := range nodes {
			all = append(all, episode{name: isolate, node: node, failover: 1})
		}
		return all
	}

	for name, c := range map[string]struct {
		targets, steps int
		episodes       []episode
		want           string
	}{
		"first step":                     {1, 0, nil, isolate},
		"partition without effect":       {1, 1, nil, isolate},
		"no retry left":                  {1, 1 + openingRetries, nil, ""},
		"leader deposed":                 {1, 1, deposed(2), ""},
		"system without failover":        {1, 1, []episode{{name: isolate, node: 1}}, ""},
		"unknown leader, one node left":  {3, 3, deposed(1, 2, 1), isolate},
		"unknown leader, all nodes done": {3, 3, deposed(1, 2, 3), ""},
	} {
		r := search{Run: &run.Run{Scenario: scenario.Scenario{Faults: faults}}, targets: c.targets, episodes: c.episodes}
		if got := r.opening(c.steps).String(); got != c.want {
			t.Errorf("%s: got the step %q, want %q", name, got, c.want)
		}
	}
}
