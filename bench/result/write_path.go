package result

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// WritePath holds the round trips of a write under one leader: that from its client to the leader, and that from the
// leader to its nearest quorum. Their sum is the latency that a write would have if nothing else took time.
type WritePath struct {
	ToQuorum time.Duration
	Clients  []ClientTrip // at least one; their shares add up to 1
}

// ClientTrip is the round trip from the clients of one region to the leader.
type ClientTrip struct {
	ClientShare
	ToLeader time.Duration
}

// QuorumTrip returns the round trip from the leader of a cluster of the given size to its nearest quorum. followers has
// its round trip to each follower that is up. ok is false if those are too few.
func QuorumTrip(nodes int, followers []time.Duration) (trip time.Duration, ok bool) {
	switch needed := nodes / 2; {
	case needed == 0:
		return 0, true
	case needed > len(followers):
		return 0, false
	default:
		return slices.Sorted(slices.Values(followers))[needed-1], true
	}
}

// Mean returns the mean time that the writes of all clients spend on the links.
func (p WritePath) Mean() time.Duration {
	var toLeader float64
	for _, c := range p.Clients {
		toLeader += c.Share * float64(c.ToLeader)
	}
	return p.ToQuorum + time.Duration(math.Round(toLeader))
}

// Quantile returns a quantile of the time that the writes of all clients spend on the links.
func (p WritePath) Quantile(q float64) time.Duration {
	byDistance := slices.SortedFunc(slices.Values(p.Clients), func(a, b ClientTrip) int {
		return cmp.Compare(a.ToLeader, b.ToLeader)
	})

	var trip time.Duration
	for _, c := range byDistance {
		trip = c.ToLeader
		q -= c.Share
		if q <= 0 {
			break
		}
	}
	return p.ToQuorum + trip
}

// From returns the path of the writes from one region, or p if the clients are not there.
func (p WritePath) From(region string) WritePath {
	if i := slices.IndexFunc(p.Clients, func(c ClientTrip) bool { return c.Name == region }); i >= 0 {
		only := p.Clients[i]
		only.Share = 1
		p.Clients = []ClientTrip{only}
	}
	return p
}

// WritePath returns the path of a write under a leader, while the place lost, which may be "", is down. ok is false
// unless the leader is up and has a quorum.
func (t *Topology) WritePath(leader uint64, lost string) (p WritePath, ok bool) {
	home := slices.IndexFunc(t.Places, func(p Place) bool { return slices.Contains(p.Nodes, leader) })
	if home < 0 || t.Places[home].Name == lost || len(t.Places[home].RoundTripsUs) != len(t.Places) {
		return WritePath{}, false
	}

	nodes := 0
	var followers []time.Duration
	tripTo := map[string]time.Duration{}
	for i, place := range t.Places {
		nodes += len(place.Nodes)
		tripTo[place.Name] = time.Duration(t.Places[home].RoundTripsUs[i] * float64(time.Microsecond))
		for _, node := range place.Nodes {
			if node != leader && place.Name != lost {
				followers = append(followers, tripTo[place.Name])
			}
		}
	}

	for _, c := range t.ClientPlaces() {
		p.Clients = append(p.Clients, ClientTrip{ClientShare: c, ToLeader: tripTo[c.Name]})
	}
	p.ToQuorum, ok = QuorumTrip(nodes, followers)
	return p, ok
}
