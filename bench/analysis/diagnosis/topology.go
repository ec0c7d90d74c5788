package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
)

// byClientDistance marks link delay between the clients and the node that serves them.
const byClientDistance = "between the clients' region and the leader"

// placed is a recording together with the emulated topology of its arm, which may be nil.
type placed struct {
	*Recording
	topology *result.Topology
}

// writePath returns the emulated round trips under a leader, or false if they are unknown.
func (r placed) writePath(leader uint64) (result.WritePath, bool) {
	if r.topology == nil {
		return result.WritePath{}, false
	}
	return r.topology.WritePath(leader, "")
}

// leader returns the node that served the first traced request, or 0.
func (r placed) leader() uint64 {
	if i := slices.IndexFunc(r.Body, func(q Request) bool { return q.server() != 0 }); i >= 0 {
		return r.Body[i].server()
	}
	return 0
}

// beyondQuorum reports whether the topology puts a follower farther from the leader than the leader's nearest quorum.
func (r placed) beyondQuorum(l Link) bool {
	path, ok := r.writePath(l.Leader)
	if !ok {
		return false
	}

	indexOf := func(node uint64) int {
		return slices.IndexFunc(r.topology.Places, func(p result.Place) bool { return slices.Contains(p.Nodes, node) })
	}
	follower := indexOf(l.Node)
	return follower >= 0 && Micros(r.topology.Places[indexOf(l.Leader)].RoundTripsUs[follower]) > micros(path.ToQuorum)
}

// clientLineShare returns the part of a request's time to and from its node that the emulated line explains. A request
// does not record its region, so it counts for the region whose round trip is the closest to that time.
func (r placed) clientLineShare(q *Request, segments []segment) float64 {
	path, ok := r.writePath(q.server())
	var took Micros
	for _, s := range segments {
		if s.stage == toLeader || s.stage == toClient {
			took += s.length()
		}
	}
	if !ok || took == 0 {
		return 0
	}

	miss := func(c result.ClientTrip) Micros { return max(took-micros(c.ToLeader), micros(c.ToLeader)-took) }
	from := slices.MinFunc(path.Clients, func(a, b result.ClientTrip) int { return cmp.Compare(miss(a), miss(b)) })

	longestUs := float64(micros(from.ToLeader))
	home := r.topology.PlaceOf(q.server())
	for _, l := range r.topology.Links {
		if (l.From == from.Name && l.To == home) || (l.From == home && l.To == from.Name) {
			longestUs += l.Conditions.JitterUs
		}
	}
	return min(1, longestUs/float64(took))
}

// checkClientLines reports the regions of the clients that are far from the leader.
func (a *accountant) checkClientLines(c *conditions) {
	path, _ := a.writePath(a.leader())
	for _, from := range path.Clients {
		if trip := micros(from.ToLeader); trip >= slowLink {
			c.add(LinkDelay, 0, "The round trip from the clients in %s (%.3g%% of the load) to the leader takes %v.",
				from.Name, 100*from.Share, trip).how = byClientDistance
		}
	}
}

// placementAdvice says whether another leader would shorten the round trips of a write. It returns "" if they are
// unknown, or too short to be a cause.
func (r placed) placementAdvice() string {
	leader := r.leader()
	path, ok := r.writePath(leader)
	if !ok || micros(path.Quantile(1)) < slowLink {
		return ""
	}

	best, shortest := leader, path.Mean()
	for _, place := range r.topology.Places {
		for _, node := range place.Nodes {
			if other, ok := r.writePath(node); ok && other.Mean() < shortest-time.Microsecond {
				best, shortest = node, other.Mean()
			}
		}
	}

	if best == leader {
		return "No other leader has shorter mean round trips. Move the clients or a majority of the nodes closer to it."
	}
	return fmt.Sprintf("Let node %d lead (leader: %d): the mean round trips of a write would take %v instead of %v.",
		best, best, micros(shortest), micros(path.Mean()))
}
