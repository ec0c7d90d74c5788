package scenario

import (
	"fmt"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/host/netlab/relay"
	"github.com/raftmark/raftmark/bench/result"
)

// clientsPlace is the place of the clients of a scenario without regions.
const clientsPlace = "clients"

// HasPlaces reports whether the links between the nodes can differ, so that the place of the leader matters.
func HasPlaces(s Scenario) bool { return len(s.Regions) > 0 || len(s.Links) > 0 }

// TopologyOf returns the places of a scenario's nodes and clients, or nil unless it [HasPlaces].
func TopologyOf(s Scenario) *result.Topology {
	if !HasPlaces(s) {
		return nil
	}

	s = s.profiled()
	t := &result.Topology{Places: []result.Place{}, ClientShares: ClientRegions(s)}
	if len(s.Clients) == 1 {
		t.Clients = s.Clients[0].Name
	}
	for _, region := range s.Regions {
		t.Places = append(t.Places, result.Place{Name: region.Name, Nodes: append([]uint64{}, NodesAt(s, region.Name)...)})
	}
	if len(s.Regions) == 0 {
		for node := range uint64(s.Nodes) {
			t.Places = append(t.Places, result.Place{Name: fmt.Sprint("node ", node+1), Nodes: []uint64{node + 1}})
		}
	}
	if len(s.Regions) == 0 && s.ClientLink.Delay > 0 {
		t.Places = append(t.Places, result.Place{Name: clientsPlace, Nodes: []uint64{}})
		t.Clients = clientsPlace
	}

	plan := LabPlan(s, 0)
	hosts := func(p result.Place) (all []int) {
		for _, node := range p.Nodes {
			all = append(all, int(node))
		}
		if origin := Clients(t.ClientPlaces()).index(p.Name); origin >= 0 {
			all = append(all, netlab.ClientHostOf(origin))
		}
		return all
	}
	for i, from := range t.Places {
		for _, to := range t.Places {
			t.Places[i].RoundTripsUs = append(t.Places[i].RoundTripsUs, roundTripUs(plan, hosts(from), hosts(to)))
		}
	}
	t.Links = s.regionLinks()
	return t
}

// regionLinks returns the conditions between and inside the regions, where there are any beyond the delay.
func (s Scenario) regionLinks() (links []result.RegionLink) {
	for _, from := range s.Regions.names() {
		for _, to := range s.Regions.names() {
			l := s.regionLink(from, to)
			conditions := result.LinkConditions{
				JitterUs:   float64(l.Jitter) / float64(time.Microsecond),
				Loss:       l.Loss,
				Burst:      l.Burst,
				Reorder:    l.Reorder,
				BytesPerS:  int64(l.Bandwidth),
				QueueBytes: int64(l.Queue),
			}
			if conditions != (result.LinkConditions{}) {
				links = append(links, result.RegionLink{From: from, To: to, Conditions: conditions})
			}
		}
	}
	return links
}

// roundTripUs returns the round trip between two different hosts of the given places, or 0 if there are none.
func roundTripUs(plan relay.Plan, from, to []int) float64 {
	for _, a := range from {
		for _, b := range to {
			if a != b {
				return float64(roundTrip(plan, a, b)) / float64(time.Microsecond)
			}
		}
	}
	return 0
}

// roundTrip returns the sum of the delays in both directions between two hosts.
func roundTrip(plan relay.Plan, a, b int) time.Duration {
	return plan.Between(a, b).Delay + plan.Between(b, a).Delay
}
