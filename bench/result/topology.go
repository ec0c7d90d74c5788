package result

import (
	"cmp"
	"slices"
)

// Topology says where the nodes and the clients of an arm are, if the round trips between them differ.
type Topology struct {
	// Places has the regions in the order of the scenario. Without regions, each node is a place.
	Places []Place `json:"places"`
	// Clients names the place of the clients. It is absent if they are next to every node.
	Clients string `json:"clients,omitempty"`
}

// Place is a region, or the location of one node.
type Place struct {
	Name  string   `json:"name"`
	Nodes []uint64 `json:"nodes"` // empty if only the clients are there
	// RoundTripsUs has the configured round trip to each of the places. The one to the place itself is 0 if it has only
	// one node, or only the clients.
	RoundTripsUs []float64 `json:"round_trips_us"`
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
