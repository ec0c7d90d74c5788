package site

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
)

// conditions is the setup of an experiment, with one fact per setting. Several facts may have the same name.
type conditions []page.Fact

const nonDefault = "Non-default"

// The names of the report's conditions whose value is a list of settings, and of those that a report omits if it has
// nothing to list.
var (
	listed     = []string{"Cluster", "Load", nonDefault}
	deviations = []string{"Injected", nonDefault}
)

// conditionsIn returns the conditions of a report. It omits the safety checks, which the index has in its table,
// and the measured connections, which differ in every result.
func conditionsIn(d page.Document) (all conditions) {
	for _, f := range d.Conditions {
		switch {
		case slices.Contains(listed, f.Name):
			for _, setting := range settingsIn(f.Value, f.Name == nonDefault) {
				all = append(all, page.Fact{Name: f.Name, Value: setting})
			}
		case f.Name != "Safety" && f.Name != layout.ClientsFact:
			all = append(all, f)
		}
	}
	return all
}

// settingsIn splits a list at its commas, but not within alternatives such as "1, 3 or 5 nodes". If keyed is set, each
// setting is a key and its values, such as "delay 1ms, 2ms or 3ms".
func settingsIn(list string, keyed bool) (settings []string) {
	for item := range strings.SplitSeq(list, ", ") {
		if value, _, ok := strings.Cut(item, " or "); ok && !strings.Contains(value, " ") {
			from := len(settings)
			for from > 0 && !strings.Contains(settings[from-1], " ") {
				from--
			}
			if keyed && from > 0 {
				from--
			}
			settings, item = settings[:from], strings.Join(append(settings[from:], item), ", ")
		}
		settings = append(settings, item)
	}
	return settings
}

// partConditions has the conditions of each readable part of an overview.
type partConditions map[string]conditions

// split returns what all parts of the overview share. It also returns the conditions of each part that the same part
// of another overview lacks.
func (p partConditions) split(all []partConditions) (shared, parts conditions) {
	first := true
	for _, name := range overview.Parts() {
		own, ok := p[name]
		if !ok {
			continue
		}
		if first {
			shared = own
			first = false
		}

		shared = shared.among(own)
		everywhere := own
		for _, other := range all {
			if theirs, ok := other[name]; ok {
				everywhere = everywhere.among(theirs)
			}
		}

		for _, f := range own.without(everywhere) {
			parts = append(parts, page.Fact{Name: f.Name + " (" + name + ")", Value: f.Value})
		}
	}

	return shared, parts
}

// usualOf returns the conditions that several experiments, and more than half of them, share.
func usualOf(all []conditions) (usual conditions) {
	facts := slices.Concat(all...)
	counts := map[page.Fact]int{}
	for _, f := range facts {
		counts[f]++
	}
	for _, f := range facts {
		if counts[f] > max(1, len(all)/2) && !slices.Contains(usual, f) {
			usual = append(usual, f)
		}
	}
	return usual
}

// unlike returns the conditions that are not usual. It also names each usual deviation from the defaults that c lacks.
func (c conditions) unlike(usual conditions) conditions {
	own := c.without(usual)
	for _, f := range usual.without(c) {
		if slices.Contains(deviations, f.Name) {
			own = append(own, page.Fact{Name: "Unlike most, without", Value: f.Value})
		}
	}
	return own
}

func (c conditions) without(other conditions) conditions {
	return slices.DeleteFunc(slices.Clone(c), func(f page.Fact) bool { return slices.Contains(other, f) })
}

func (c conditions) among(other conditions) conditions { return c.without(c.without(other)) }

// String joins the facts that have the same name.
func (c conditions) String() string {
	var names, texts []string
	for _, f := range c {
		if i := slices.Index(names, f.Name); i >= 0 {
			texts[i] += ", " + f.Value
		} else {
			names, texts = append(names, f.Name), append(texts, f.Name+": "+f.Value)
		}
	}
	return strings.Join(texts, " · ")
}
