package result

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// Topology says where the nodes and the clients of an arm are, if the round trips between them differ.
type Topology struct {
	// Places has the regions in the order of the scenario. Without regions, each node is a place.
	Places []Place `json:"places"`
	// Clients names the place of the clients. It is absent if they are next to every node, or in several places.
	Clients string `json:"clients,omitempty"`
	// ClientShares has the places of the clients, if there are several.
	ClientShares []ClientShare `json:"client_shares,omitempty"`
	// Links has the conditions of the regions' links beyond their delay. It is absent in results up to 0.6.0, in which
	// each pair of nodes had its own link with the conditions of the scenario's key link, even inside a region.
	Links []RegionLink `json:"links,omitempty"`
	// Measured is set if the places are real hosts; see [TopologyOfHosts].
	Measured bool `json:"-"`
}

// Place is a region, or the location of one node.
type Place struct {
	Name  string   `json:"name"`
	Nodes []uint64 `json:"nodes"` // empty if only the clients are there
	// RoundTripsUs has the round trip to each of the places. The one to the place itself is 0 if it has only one node, or
	// only the clients.
	RoundTripsUs []float64 `json:"round_trips_us"`
}

// RegionLink is the line from one region to another, which all nodes and clients share. Inside a region, it describes
// the link from each host to each other one.
type RegionLink struct {
	From       string         `json:"from"`
	To         string         `json:"to"`
	Conditions LinkConditions `json:"conditions"`
}

// LinkConditions has the values of the scenario keys under link, apart from the delay.
type LinkConditions struct {
	JitterUs   float64 `json:"jitter_us,omitempty"`
	Loss       float64 `json:"loss,omitempty"`
	Burst      float64 `json:"burst,omitempty"`
	Reorder    float64 `json:"reorder,omitempty"`
	BytesPerS  int64   `json:"bytes_per_s,omitempty"`
	QueueBytes int64   `json:"queue_bytes,omitempty"`
}

// FastLinkBitsPerS is the bandwidth from which one short transfer measures the hosts' CPUs as much as their link.
const FastLinkBitsPerS = 800e6

// TopologyOfHosts returns a place for each of the hosts, or nil unless the round trips between them were measured.
func TopologyOfHosts(hosts []Host, name func(Host) string) *Topology {
	if len(hosts) == 0 || slices.ContainsFunc(hosts, func(h Host) bool { return len(h.RoundTripsUs) != len(hosts) }) {
		return nil
	}

	t := &Topology{Measured: true}
	for _, h := range hosts {
		p := Place{Name: name(h), RoundTripsUs: h.RoundTripsUs}
		if h.Node == 0 {
			t.Clients = p.Name
		} else {
			p.Nodes = []uint64{h.Node}
		}
		t.Places = append(t.Places, p)
	}
	return t
}

// JitterUs returns the maximum [Host.JitterUs] of all hosts.
func JitterUs(lists ...[]Host) (us float64) {
	for _, h := range slices.Concat(lists...) {
		us = max(us, h.JitterUs)
	}
	return us
}

// SameRoundTrip reports whether two measured round trips differ by no more than repeated measurements of one path do.
// jitterUs is the [JitterUs] of their hosts.
func SameRoundTrip(aUs, bUs, jitterUs float64) bool {
	const noiseUs, noiseShare = 300, 0.1
	return math.Abs(aUs-bUs) <= max(noiseUs, noiseShare*min(aUs, bUs), 2*jitterUs)
}

// ElectionRoundTrips is the default number of round trips in the minimum election timeout. etcd's tuning guide
// recommends at least this many.
const ElectionRoundTrips = 10

// SlowestRoundTrip returns the longest round trip between the hosts of two nodes, or 0 if none was measured.
func SlowestRoundTrip(hosts []Host) time.Duration {
	nodes := max(0, len(hosts)-1) // the last host is the load generator's
	var slowestUs float64
	for _, from := range hosts[:nodes] {
		for _, us := range from.RoundTripsUs[:min(nodes, len(from.RoundTripsUs))] {
			slowestUs = max(slowestUs, us)
		}
	}
	return time.Duration(slowestUs * float64(time.Microsecond))
}

// Pace returns the round trip from which default election timings follow: [SlowestRoundTrip], rounded up to 1, 1.5, 2,
// 3, 4, 6 ms and so on. Without the rounding, the noise of the probes would give every repeat its own scenario.
func Pace(hosts []Host) time.Duration {
	slowest := min(SlowestRoundTrip(hosts), time.Hour) // a stored value must not overflow the steps
	for step := time.Millisecond; ; step *= 2 {
		for _, pace := range []time.Duration{step, step * 3 / 2} {
			if pace >= slowest {
				return pace
			}
		}
	}
}

// ClientPlaces returns the places of the clients. If they are next to every node, that is one place without a name.
func (t *Topology) ClientPlaces() []ClientShare {
	if len(t.ClientShares) > 0 {
		return t.ClientShares
	}
	return []ClientShare{{Name: t.Clients, Share: 1}}
}

// PlaceOf returns the name of a node's place, or "" if t is nil or lacks the node.
func (t *Topology) PlaceOf(node uint64) string {
	if t == nil {
		return ""
	}
	if i := slices.IndexFunc(t.Places, func(p Place) bool { return slices.Contains(p.Nodes, node) }); i >= 0 {
		return t.Places[i].Name
	}
	return ""
}

// QuorumWithout reports whether a majority of the nodes remains if a place is lost.
func (t *Topology) QuorumWithout(lost Place) bool {
	nodes := 0
	for _, p := range t.Places {
		nodes += len(p.Nodes)
	}
	return 2*len(lost.Nodes) < nodes
}

// RoundTripsUs returns the round trips between the nodes of different places, in ascending order.
func (t *Topology) RoundTripsUs() (all []float64) {
	for i, from := range t.Places {
		for j, to := range t.Places[:i] {
			if len(from.Nodes) > 0 && len(to.Nodes) > 0 && j < len(from.RoundTripsUs) {
				all = append(all, from.RoundTripsUs[j])
			}
		}
	}
	slices.Sort(all)
	return all
}

// Indispensable returns the names of the places without which no quorum remains. t may be nil.
func (t *Topology) Indispensable() (names []string) {
	for _, place := range cmp.Or(t, &Topology{}).Places {
		if len(place.Nodes) > 0 && !t.QuorumWithout(place) {
			names = append(names, place.Name)
		}
	}
	return names
}
