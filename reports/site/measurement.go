package site

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/reports/format"
)

// measurement is an overview, or a result that belongs to none.
type measurement struct {
	*entry
	isOverview bool
	origin     *entry // provides the date and the labels: the result, or the first part; nil without a part
}

// measurements returns the measurements of the site, newest first.
func (s *pages) measurements() (all []measurement) {
	isPart := map[*entry]bool{}
	for _, o := range s.overviews {
		m := measurement{entry: o, isOverview: true}
		for _, name := range overview.Parts() {
			isPart[s.part(o, name)] = true
			m.origin = cmp.Or(m.origin, s.part(o, name))
		}
		all = append(all, m)
	}
	for _, e := range s.entries {
		if !isPart[e] {
			all = append(all, measurement{entry: e, origin: e})
		}
	}

	slices.SortFunc(all, func(a, b measurement) int {
		return cmp.Or(b.started().Compare(a.started()), cmp.Compare(a.name, b.name))
	})
	return all
}

// part returns the result of an overview's part, or nil if it is missing.
func (s *pages) part(o *entry, name string) *entry {
	if e := s.byName[o.Parts[name]]; e != nil && e.Result != nil {
		return e
	}
	return nil
}

func (m measurement) started() time.Time {
	if m.origin == nil {
		return time.Time{}
	}
	return m.origin.started()
}

func (m measurement) scenario() string {
	if m.isOverview {
		return overview.Name
	}
	return m.entry.scenario()
}

func (m measurement) date() string { return m.started().Format("2 January 2006, 15:04") }

// kicker names the scenario, the date and the labels.
func (m measurement) kicker() string {
	if m.origin == nil {
		return m.scenario()
	}
	return strings.Join(format.Distinct(m.scenario(), m.date(), labelsOf(m.origin.Result.Labels)), " · ")
}
