package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// PairLink overrides the network conditions between two places, or between one place and all others. The places are
// regions if the scenario has any, and otherwise nodes.
type PairLink struct {
	From   Place `yaml:"from"`
	To     Place `yaml:"to,omitempty"`
	OneWay bool  `yaml:"one_way,omitempty"`
	Link   `yaml:",inline"`
}

func (p PairLink) toAll() bool { return p.To == "" || p.To == "0" }

// covers reports whether the entry applies to the packets from one place to another.
func (p PairLink) covers(from, to string) bool {
	names := func(a, b string) bool { return p.From == Place(a) && (p.To == Place(b) || (p.toAll() && a != b)) }
	return names(from, to) || (!p.OneWay && names(to, from))
}

// linkPlaces returns the names that the entries of s.Links can have.
func (s Scenario) linkPlaces() (places []string) {
	if len(s.Regions) > 0 {
		return s.Regions.names()
	}
	for node := range min(s.Nodes, nodesMax) {
		places = append(places, strconv.Itoa(node+1))
	}
	return places
}

// linksCoverAllPairs reports whether the entries override both directions between all pairs of places.
func (s Scenario) linksCoverAllPairs(entries []PairLink) bool {
	places := s.linkPlaces()
	for _, from := range places {
		for _, to := range places {
			if from != to && !slices.ContainsFunc(entries, func(p PairLink) bool { return p.covers(from, to) }) {
				return false
			}
		}
	}
	return len(places) > 1
}

// linkEffectRules returns the rules for the keys of link that reach no packet.
func (s Scenario) linkEffectRules() []effectRule {
	if len(s.Regions) == 0 {
		return []effectRule{
			{s.linksCoverAllPairs(s.Links), "links overrides it for every pair of nodes", "link"},
			{s.Link.Delay == 0, "link.delay is 0, so packets cannot be reordered", "link.reorder"},
		}
	}

	only := s.Regions[0].Name
	rules := []effectRule{{len(s.Regions) == 1, fmt.Sprintf(
		"it applies only between regions; inside one, use links: [{from: %s, to: %s, ...}]", only, only), "link"}}
	for i, v := range s.Link.values() {
		giving := slices.DeleteFunc(slices.Clone(s.Links), func(p PairLink) bool { return !p.gives(i) })
		rules = append(rules,
			effectRule{s.linksCoverAllPairs(giving), "links overrides it for every pair of regions", "link." + v.key})
	}
	return rules
}

func (s Scenario) validateLinks(f *fieldErrors) {
	f.need(len(s.Links) <= nodesMax*nodesMax, "links", len(s.Links), "at most %d", nodesMax*nodesMax)

	for i, pair := range s.Links {
		field := fmt.Sprintf("links[%d]", i)
		if len(s.Regions) > 0 {
			s.validateRegionPair(f, field, pair)
			continue
		}

		from := NodesAt(s, pair.From)
		to := NodesAt(s, pair.To)
		f.need(from != nil, field+".from", pair.From.orMissing(), "a node, 1 to %d", s.Nodes)
		f.need(pair.toAll() || (to != nil && !slices.Equal(from, to)), field+".to", pair.To,
			"another node, 1 to %d, or left out for all", s.Nodes)
		pair.validateLab(f, field)
	}
}

func (s Scenario) validateRegionPair(f *fieldErrors, field string, pair PairLink) {
	names := s.Regions.names()
	list := strings.Join(names, ", ")
	f.need(slices.Contains(names, string(pair.From)), field+".from", pair.From.orMissing(), "one of the regions %s", list)
	f.need(slices.Contains(names, string(pair.To)) || pair.toAll(), field+".to", pair.To,
		"one of the regions %s, or left out for all others", list)

	// A burst or a queue can belong to the loss or the bandwidth of link.
	link := pair.Link
	if pair.From != pair.To {
		link = link.over(Link{Loss: s.Link.Loss, Bandwidth: s.Link.Bandwidth})
	}
	link.validateWithRegions(f, field)
}

// orMissing returns the place as an error shows it.
func (p Place) orMissing() string {
	if p == "" {
		return "missing"
	}
	return string(p)
}
