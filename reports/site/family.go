package site

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/setup"
)

// family holds the results of one scenario whose hosts are comparable, oldest first.
type family struct {
	scenario string
	entries  []*entry
	// complete is the first result that records the round trips between all hosts, or nil.
	complete *entry
}

// families groups the readable results by scenario and host. The entries must be sorted newest first.
func families(entries []*entry) []*family {
	var all []*family
	for _, e := range slices.Backward(entries) {
		if e.Result == nil {
			continue
		}

		i := slices.IndexFunc(all, func(f *family) bool { return f.scenario == e.Result.Scenario && len(f.breaks(e)) == 0 })
		if i < 0 {
			i = len(all)
			all = append(all, &family{scenario: e.Result.Scenario})
		}
		f := all[i]
		f.entries = append(f.entries, e)
		if f.complete == nil && e.Result.Host.Nodes().Topology() != nil {
			f.complete = e
		}
	}

	slices.SortStableFunc(all, func(a, b *family) int { return strings.Compare(a.scenario, b.scenario) })
	return all
}

// breaks returns why a result cannot join the family. Round trips are comparable within a tolerance, so the result must
// match both its neighbor and the oldest results, from which a network could otherwise drift away.
func (f *family) breaks(e *entry) []setup.Difference {
	for _, member := range []*entry{f.newest(), f.entries[0], f.complete} {
		if member == nil {
			continue
		}
		if all := setup.Breaks(setup.Setup{Host: member.Result.Host}, setup.Setup{Host: e.Result.Host}); len(all) > 0 {
			return all
		}
	}
	return nil
}

func (f *family) newest() *entry { return f.entries[len(f.entries)-1] }

// host describes the hosts of the family.
func (f *family) host() string {
	h := &f.newest().Result.Host
	nodes := h.Nodes()
	return strings.Join(format.Distinct(hostOf(h), "placement "+h.Environment.Placement, nodes.RoundTripRange(),
		nodes.SlowLinks()), ", ")
}
