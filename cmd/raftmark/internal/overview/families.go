package overview

import (
	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/scenario"
)

// ChooseFamilies gives the parts their headline comparisons, before any of them runs. If the latency or the peak has a
// budget, it chooses none, because a budget already decides its own metrics.
func ChooseFamilies(parts []bench.Options) {
	names := map[string][]string{}
	for _, part := range parts {
		s := part.Scenario
		if s.Budget > 0 && (s.Name == overview.Latency || s.Name == overview.Capacity) {
			return
		}

		arms, _ := scenario.Arms(s) // the caller has validated them
		for _, arm := range arms {
			names[s.Name] = append(names[s.Name], arm.Name)
		}
	}

	families := overview.Families(names)
	for i := range parts {
		parts[i].Families = families[parts[i].Scenario.Name]
	}
}
