package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/netlab"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/raft"
)

// Place is the name of a region, or the number of a node.
type Place string

// MarshalYAML implements yaml.Marshaler. It keeps a node's number a number, as in results of earlier releases.
func (p Place) MarshalYAML() (any, error) {
	if node, err := strconv.Atoi(string(p)); err == nil {
		return node, nil
	}
	return string(p), nil
}

// NodesAt returns the nodes of a region, or the node with the given number. It returns nil for any other name.
func NodesAt[Name ~string](s Scenario, place Name) (nodes []uint64) {
	if node, err := strconv.Atoi(string(place)); err == nil && node >= 1 && node <= s.Nodes {
		return []uint64{uint64(node)}
	}
	for i, region := range s.Regions.byNode() {
		if region == string(place) {
			nodes = append(nodes, uint64(i+1))
		}
	}
	return nodes
}

// PlaceOf returns a node's region, or else its number.
func PlaceOf(s Scenario, node int) Place {
	if regions := s.Regions.byNode(); node >= 1 && node <= len(regions) {
		return Place(regions[node-1])
	}
	return Place(strconv.Itoa(node))
}

// LeaderPlaces returns the distinct places of a leader: the regions with nodes, or else one node per set of links.
func LeaderPlaces(s Scenario) (places []string) {
	if len(s.Regions) > 0 {
		return s.Regions.withNodes()
	}

	var distinct []int
	for node := 1; node <= s.Nodes; node++ {
		if !slices.ContainsFunc(distinct, func(other int) bool { return SamePlace(s, node, other) }) {
			distinct = append(distinct, node)
			places = append(places, strconv.Itoa(node))
		}
	}
	return places
}

// LeaderPlace returns the place of the leader, or "" if the election may decide. On hosts that are unequally far apart,
// the default is the first host with the highest priority, because it is the same for every arm, system and repeat.
func LeaderPlace(s Scenario) Place {
	for node := 2; s.Leader == "" && s.measured != nil && node <= s.Nodes; node++ {
		if !SamePlace(s, 1, node) {
			return Place(strconv.Itoa(s.preferredNode()))
		}
	}
	return s.Leader
}

// preferredNode returns the first of the nodes with the highest election priority.
func (s Scenario) preferredNode() int {
	priorities := s.nodePriorities()
	best := 1
	for node := 2; node <= s.Nodes; node++ {
		if priorities[raft.NodeID(node)] > priorities[raft.NodeID(best)] {
			best = node
		}
	}
	return best
}

// writePath returns the round trips of a write under a leader. They are those between the hosts, or else those of the
// network lab, or else 0.
func writePath(s Scenario, leader int) (p result.WritePath) {
	plan := LabPlan(s.profiled(), 0)
	tripTo := func(host int) time.Duration {
		switch {
		case s.measured != nil && host == netlab.ClientHost:
			return s.measured.between(leader, 0)
		case s.measured != nil:
			return s.measured.between(leader, host)
		default:
			return roundTrip(plan, leader, host)
		}
	}

	for origin, region := range s.Clients.hosts() {
		p.Clients = append(p.Clients, result.ClientTrip{ClientShare: region, ToLeader: tripTo(netlab.ClientHostOf(origin))})
	}

	var followers []time.Duration
	for node := 1; node <= s.Nodes; node++ {
		if node != leader {
			followers = append(followers, tripTo(node))
		}
	}
	if PlacementOf(s).lab || s.measured != nil {
		p.ToQuorum, _ = result.QuorumTrip(s.Nodes, followers) // all followers are up
	}
	return p
}

// QuorumTrip returns the round trip from a leader to its nearest quorum. It is 0 without a network lab or hosts.
func QuorumTrip(s Scenario, leader int) time.Duration { return writePath(s, leader).ToQuorum }

// clientTrip returns the round trip from the nearest clients to a node.
func clientTrip(s Scenario, node int) time.Duration {
	p := writePath(s, node)
	return p.Quantile(0) - p.ToQuorum
}

// WriteTrip returns the time that a write spends on the links if the given node leads, as the mean over all clients.
func WriteTrip(s Scenario, leader int) time.Duration { return writePath(s, leader).Mean() }

// SlowestWriteTrip is like [WriteTrip] for the farthest clients.
func SlowestWriteTrip(s Scenario, leader int) time.Duration { return writePath(s, leader).Quantile(1) }

// NodesByWriteTrip returns the nodes in the order of their [WriteTrip], after those at the scenario's leader.
func NodesByWriteTrip(s Scenario) (nodes []int) {
	for node := 1; node <= s.Nodes; node++ {
		nodes = append(nodes, node)
	}

	placed := NodesAt(s, LeaderPlace(s))
	cost := func(node int) time.Duration {
		if slices.Contains(placed, uint64(node)) {
			return -1
		}
		return WriteTrip(s, node)
	}
	slices.SortStableFunc(nodes, func(a, b int) int { return cmp.Compare(cost(a), cost(b)) })
	return nodes
}

// bestLeader returns a node at the scenario's leader, or else the node under which writes are fastest.
func (s Scenario) bestLeader() int { return NodesByWriteTrip(s)[0] }

// SamePlace reports whether two nodes have the same links to their peers and to the clients, so that it does not matter
// which of them leads.
func SamePlace(s Scenario, a, b int) bool {
	if s.measured != nil {
		return s.measured.same(clientTrip(s, a), clientTrip(s, b)) && s.measured.same(QuorumTrip(s, a), QuorumTrip(s, b))
	}

	plan := LabPlan(s.profiled(), 0)
	links := func(from int) (all []string) {
		for to := 1; to <= s.Nodes; to++ {
			if to != from {
				all = append(all, fmt.Sprintf("%#v %#v %#v %#v", plan.Between(from, to), plan.Between(to, from),
					plan.Shared(from, to), plan.Shared(to, from)))
			}
		}
		slices.Sort(all)
		return all
	}
	sameClients := slices.Equal(writePath(s, a).Clients, writePath(s, b).Clients)
	return !HasPlaces(s) || (slices.Equal(links(a), links(b)) && sameClients)
}

// LeaderIsPlaced reports whether it makes no difference that a node leads instead of the scenario's leader. The loss of
// a region makes a difference even between regions with the same links.
func LeaderIsPlaced(s Scenario, node uint64) bool {
	placed := NodesAt(s, LeaderPlace(s))
	return len(placed) == 0 || slices.Contains(placed, node) ||
		(len(s.Regions) == 0 && SamePlace(s, int(node), int(placed[0])))
}

// nodePriorities returns the election priority of each node that has one. A node's own takes precedence over that of
// its region.
func (s Scenario) nodePriorities() map[raft.NodeID]uint8 {
	priorities := map[raft.NodeID]uint8{}
	for _, place := range slices.Backward(slices.Sorted(maps.Keys(s.Priorities))) { // digits sort before letters
		for _, node := range NodesAt(s, place) {
			priorities[raft.NodeID(node)] = uint8(s.Priorities[place])
		}
	}
	return priorities
}

func (s Scenario) validatePlaces(f *fieldErrors) {
	places := fmt.Sprintf("a node, 1 to %d", s.Nodes)
	if len(s.Regions) > 0 {
		places = fmt.Sprintf("one of %s, or %s", strings.Join(s.Regions.withNodes(), ", "), places)
	}

	f.need(s.Leader == "" || NodesAt(s, s.Leader) != nil, AxisLeader, s.Leader, "%s, or 0 for the default", places)
	for _, place := range slices.Sorted(maps.Keys(s.Priorities)) {
		field := "priorities." + place
		f.need(NodesAt(s, place) != nil, field, "an unknown place", "%s", places)
		f.need(s.Priorities[place] >= 0 && s.Priorities[place] <= math.MaxUint8, field, s.Priorities[place], "0 to %d",
			math.MaxUint8)
	}
}
