package observe

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// errorGroupsMax bounds the groups of an arm. The others are counted in one group per outcome.
const errorGroupsMax = 24

// ErrorGroups merges the errors of several loads. steady is the subset of all that belongs to steady phases.
func ErrorGroups(all, steady []loadgen.Reason) (groups []result.ErrorGroup) {
	index := map[string]int{}
	of := func(r loadgen.Reason) *result.ErrorGroup {
		if _, known := index[r.Group]; !known && len(groups) >= errorGroupsMax {
			r.Group, r.Text = r.Outcome, "other reasons"
		}
		if _, known := index[r.Group]; !known {
			index[r.Group], groups = len(groups), append(groups, result.ErrorGroup{Outcome: r.Outcome, Example: r.Text})
		}
		return &groups[index[r.Group]]
	}
	for _, r := range steady {
		of(r).Steady += r.N
	}
	for _, r := range all {
		of(r).N += r.N
	}
	slices.SortStableFunc(groups, func(a, b result.ErrorGroup) int { return cmp.Compare(b.N, a.N) })
	return groups
}
