package versus

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// role classifies how a difference in a scenario key affects a comparison.
type role int

const (
	condition   role = iota // the results are not comparable
	variable                // the results are comparable, and the comparison names the difference
	bookkeeping             // the difference does not affect the measured distribution
)

// roleOf returns the role of a scenario key.
func roleOf(key string) role {
	if key == model.SampleKey { // listed among the methods
		return bookkeeping
	}

	switch model.RoleOf(key) {
	case model.Condition:
		return condition
	case model.UnderTest, model.Amount:
		return variable
	default:
		return bookkeeping
	}
}

// compareSettings compares the configurations of two arms, for all keys that have role r.
func (all *changes) compareSettings(p pair, r role) {
	was := model.Settings(p.base.Config)
	now := model.Settings(p.fresh.Config)
	keys := maps.Clone(was)
	maps.Copy(keys, now)
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if roleOf(key) == r {
			absent := cmp.Or(model.DefaultOf(key), unset)
			all.compare(key, cmp.Or(was[key], absent), cmp.Or(now[key], absent))
		}
	}
}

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

// compareValues names a change of the written values, which affects any system, link or file system that compresses.
// was and now are the versions in the manifests.
func (all *changes) compareValues(p pair, was, now int) {
	text := func(version int) string {
		if version == 0 {
			return "of 0.6.0 or earlier (they repeat, and so compress)"
		}
		return fmt.Sprintf("of version %d", version)
	}
	if model.Settings(p.fresh.Config)["load.filler"] != "constant" {
		all.compare("the written values", text(was), text(now))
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

// unset represents a value that is absent or zero. The two are equivalent, because a stored scenario omits most zeros.
const unset = "(none)"

// compareService compares the servers of an external service, ignoring their order. Different hosts make the results
// incomparable (condition). Different versions, or different ports on the same hosts, are only reported (variable).
func (all *changes) compareService(base, other *result.Result, r role) {
	compare := func(what string, of func(result.Server) string) (same bool) {
		list := func(servers []result.Server) string {
			var texts []string
			for _, server := range servers {
				texts = append(texts, of(server))
			}
			slices.Sort(texts)
			return cmp.Or(strings.Join(slices.Compact(texts), ", "), unset)
		}
		was := list(base.Manifest.Service)
		now := list(other.Manifest.Service)
		if what != "" {
			all.compare(what, was, now)
		}
		return was == now
	}

	sameHosts := compare("", func(s result.Server) string {
		if host, _, err := net.SplitHostPort(s.Address); err == nil {
			return host
		}
		return s.Address
	})
	if sameHosts == (r == variable) {
		compare("servers at", func(s result.Server) string { return s.Address })
	}
	if r == variable {
		compare("server version", func(s result.Server) string { return cmp.Or(s.Program, "unknown") })
	}
}
