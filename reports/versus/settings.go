package versus

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// compareNodes compares what the nodes of two arms reported. It omits the values that only one side reports, and the
// differences that all already lists as settings of the scenario.
func (all *changes) compareNodes(p pair) {
	wasConfig, wasRuntime := analysis.NodeValues(*p.base)
	nowConfig, nowRuntime := analysis.NodeValues(*p.fresh)
	if len(wasConfig) == 0 || len(nowConfig) == 0 { // an earlier release, or a benchmark without nodes
		wasConfig = nil
		nowConfig = nil
	}

	keys := maps.Clone(wasConfig)
	listed := *all
	maps.Copy(keys, nowConfig)
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		was := cmp.Or(wasConfig[key], unset)
		now := cmp.Or(nowConfig[key], unset)
		if !slices.ContainsFunc(listed, func(c change) bool { return sets(c.what, key) }) {
			all.compare("the nodes' "+key, was, now)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(wasRuntime)) {
		if now, ok := nowRuntime[key]; ok {
			all.compare("the nodes' "+key, wasRuntime[key], now)
		}
	}
}

// comparePreload names a change of the workload that the scenarios do not show. Earlier releases never preloaded by
// themselves.
func (all *changes) comparePreload(p pair) {
	texts := map[bool]string{false: "none", true: "automatic"}
	if model.Settings(p.base.Config)["load.preload"] == model.Settings(p.fresh.Config)["load.preload"] {
		all.compare("the workload's preload", texts[p.base.Reads.AutomaticPreload], texts[p.fresh.Reads.AutomaticPreload])
	}
}

// compareClients notes that only one arm records its connections. The other was measured by an earlier release, whose
// reads waited behind writes.
func (all *changes) compareClients(p pair) {
	client := func(a *result.Arm) string {
		if a.Connections.N == 0 {
			return "of an earlier release (RESP reads and writes shared four pipelined connections by default)"
		}
		return "of a current release (" + a.Connections.String() + ")"
	}
	if (p.base.Connections.N == 0) != (p.fresh.Connections.N == 0) && measuredLoad(p.base) && measuredLoad(p.fresh) {
		all.compare("the load generator", client(p.base), client(p.fresh))
	}
}

// measuredLoad reports whether an arm has a measurement that result.Arm.Connections would describe.
func measuredLoad(a *result.Arm) bool {
	foundKnee := func(r result.SaturationRun) bool { return r.KneePerS != nil }
	return a.Steady != nil || len(a.Closed) > 0 ||
		(a.Saturation != nil && slices.ContainsFunc(a.Saturation.Runs, foundKnee))
}

// sets reports whether a scenario key determines a node's setting.
func sets(key, setting string) bool {
	renamed := map[string]string{
		"log_storage":   "log",
		"tick_interval": "tick",
		"trace_one_in":  "tracing",
		"election_min":  "election.min",
		"election_max":  "election.max",
	}
	return strings.TrimPrefix(key, "node.") == setting || key == renamed[setting]
}
