package layout

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestRoundTripsNameTheConditionsOfEachLine(t *testing.T) {
	const shared = " Nodes and clients share one line per direction between two regions. "
	lossy := result.LinkConditions{Loss: 0.0005}
	shaky := result.LinkConditions{JitterUs: 1500, Reorder: 0.1}
	link := func(from, to string, c result.LinkConditions) result.RegionLink {
		return result.RegionLink{From: from, To: to, Conditions: c}
	}

	for want, links := range map[string][]result.RegionLink{
		"":                                nil, // as in a result of 0.6.0, whose links were not shared
		shared + "Each line: 0.05% loss.": {link("a", "b", lossy), link("b", "a", lossy)},
		shared + "Inside a, between a and b: 0.05% loss.": {
			link("a", "a", lossy), link("a", "b", lossy), link("b", "a", lossy),
		},
		shared + "From a to b: 0.05% loss. From b to a: 1.5 ms of jitter, 10% reordered.": {
			link("a", "b", lossy), link("b", "a", shaky),
		},
	} {
		topology := &result.Topology{Places: []result.Place{{Name: "a"}, {Name: "b"}}, Clients: "a", Links: links}
		if got := RoundTrips(topology).Caption; got != "Emulated round trips."+want {
			t.Errorf("got %q, want %q", got, "Emulated round trips."+want)
		}
	}
}
