package observe

import (
	"cmp"
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// errorGroupsMax is the maximum number of error groups per arm. Rarer errors are merged into one group per outcome.
const errorGroupsMax = 24

// Errors holds the result of [loadgen.Trace.Reasons] for each load.
type Errors []map[string]loadgen.Reason

// ErrorGroups merges the errors of several loads. The argument steady holds only the errors of steady phases.
func ErrorGroups(all, steady Errors) (groups []result.ErrorGroup) {
	merged := map[string]result.ErrorGroup{}
	for _, load := range all {
		for key, r := range load {
			g := cmp.Or(merged[key], result.ErrorGroup{Outcome: r.Outcome, Example: r.Text})
			g.N += r.N
			merged[key] = g
		}
	}

	for i, key := range slices.SortedFunc(maps.Keys(merged), func(a, b string) int {
		return cmp.Or(cmp.Compare(merged[b].N, merged[a].N), cmp.Compare(a, b))
	}) {
		g := merged[key]
		for _, load := range steady {
			g.Steady += load[key].N
		}
		if i >= errorGroupsMax {
			g.Example = "other reasons"
		}
		same := func(h result.ErrorGroup) bool { return h.Outcome == g.Outcome && h.Example == g.Example }
		if at := slices.IndexFunc(groups, same); at >= 0 {
			groups[at].N, groups[at].Steady = groups[at].N+g.N, groups[at].Steady+g.Steady
		} else {
			groups = append(groups, g)
		}
	}

	return groups
}
