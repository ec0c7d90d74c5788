package bench

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// recordHints adds raft.disconnect_hints to the settings of an arm with faults, if its nodes used the hints. In a
// result, an absent key means that they did not. The scenario cannot tell, because the default depends on the nodes'
// release.
func recordHints(s Scenario, m *result.Manifest, arm *result.Arm) {
	const name = "disconnect_hints"

	used := slices.ContainsFunc(arm.NodeSettings, func(n result.NodeSettings) bool { return n.Config["raft."+name] != "" })
	if s.Placement == scenario.PlacementTestbed { // raftmark's file of an earlier release lacks the variable
		value := analysis.SystemOf(m, arm).Vars[name]
		used = value == "true" || (value == "" && s.System == scenario.SystemRaftmark)
	}
	if !used || (len(s.Faults) == 0 && s.Stops == nil) {
		return
	}

	section, ok := arm.Config["raft"].(map[string]any)
	if !ok {
		section = map[string]any{}
		arm.Config["raft"] = section
	}
	section[name] = true
}
