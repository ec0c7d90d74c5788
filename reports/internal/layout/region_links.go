package layout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// linksSentences describes the conditions of the regions' links, with one sentence for the links that have the same.
func linksSentences(t *result.Topology) string {
	var distinct []result.LinkConditions
	groups := map[result.LinkConditions][]result.RegionLink{}
	for _, link := range t.Links {
		if groups[link.Conditions] == nil {
			distinct = append(distinct, link.Conditions)
		}
		groups[link.Conditions] = append(groups[link.Conditions], link)
	}

	sentences := []string{"Nodes and clients share one line per direction between two regions."}
	for _, conditions := range distinct {
		names := linkNames(groups[conditions], len(t.Places))
		sentences = append(sentences, format.Titled(names)+": "+conditionsText(conditions)+".")
	}
	return strings.Join(sentences, " ")
}

// linkNames names some of the links between a number of regions. It names two opposite directions once.
func linkNames(links []result.RegionLink, regions int) string {
	inside := func(l result.RegionLink) bool { return l.From == l.To }
	if len(links) == regions*(regions-1) && !slices.ContainsFunc(links, inside) {
		return "each line"
	}

	var names []string
	for i, link := range links {
		back := slices.IndexFunc(links, func(l result.RegionLink) bool { return l.From == link.To && l.To == link.From })
		switch {
		case inside(link):
			names = append(names, "inside "+link.From)
		case back < 0:
			names = append(names, "from "+link.From+" to "+link.To)
		case back > i:
			names = append(names, "between "+link.From+" and "+link.To)
		}
	}
	return strings.Join(names, ", ")
}

func conditionsText(c result.LinkConditions) string {
	var parts []string
	add := func(value float64, text string) {
		if value > 0 {
			parts = append(parts, text)
		}
	}

	add(c.Loss, fmt.Sprintf("%.3g%% loss", 100*c.Loss))
	add(c.Burst-1, fmt.Sprintf("%g lost in a row", c.Burst))
	add(c.JitterUs, fmt.Sprintf("%g ms of jitter", c.JitterUs/1000))
	add(c.Reorder, fmt.Sprintf("%.3g%% reordered", 100*c.Reorder))
	add(float64(c.BytesPerS), format.ShortBandwidth(float64(c.BytesPerS)))
	add(float64(c.QueueBytes), "a queue of "+format.Bytes(float64(c.QueueBytes)))
	return strings.Join(parts, ", ")
}
