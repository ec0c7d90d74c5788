package overview

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen/connpool"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// sidesOf returns the arms of the valid parts, if they belong to different systems.
func sidesOf(parts []Part) layout.Sides {
	var valid []*model.Study
	for _, p := range parts {
		if p.valid() {
			valid = append(valid, p.Study)
		}
	}
	return layout.SidesOf(valid...)
}

// measuredDifferences takes the place of [verdict] between systems. A benchmark of single keys cannot tell which
// product to choose.
func measuredDifferences(base, side string, all []contrast) string {
	var lists []string
	for _, outcome := range []stats.Outcome{stats.Better, stats.Worse} {
		lists = append(lists, format.Listed(format.DistinctOf(withOutcome(all, outcome), contrast.change)))
	}
	lists = format.Distinct(lists...)

	text := "Under this load, no ranked metric differs significantly between " + base + " and " + side + "."
	if len(lists) > 0 {
		text = "Under this load, and compared with " + base + ", " + side + " has " + strings.Join(lists, ", but ") + "."
	}

	unranked := slices.DeleteFunc(slices.Clone(all), func(c contrast) bool {
		return c.unranked == "" || !c.Differs() || c.key.OfFault() // an unranked outage only reflects a timeout
	})
	if len(unranked) > 0 {
		text += " Not ranked: " + side + " has " + format.Listed(format.DistinctOf(unranked, contrast.change)) + "."
	}
	return text
}

// peakTerms qualifies the peak throughputs of different systems where they appear without their cautions.
func (p Part) peakTerms() string {
	if layout.SidesOf(p.Study) == nil {
		return ""
	}

	var terms []string
	if p.Setting("load.conns") == connpool.PerClient {
		terms = append(terms, "a connection per client")
	}
	if slices.ContainsFunc(p.contrasts(nil, metric.Throughput), func(c contrast) bool { return c.unranked != "" }) {
		terms = append(terms, "not ranked")
	}

	if len(terms) == 0 {
		return ""
	}
	return " (" + strings.Join(terms, "; ") + ")"
}
