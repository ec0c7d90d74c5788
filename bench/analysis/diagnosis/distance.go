package diagnosis

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// distance is the time that a write spends between hosts, from the round trips that were measured before the runs.
type distance struct{ toLeader, toQuorum Micros }

// distanceOf returns the distance under the first leader of an arm, or zero if the nodes had no hosts of their own.
func distanceOf(hosts []result.Host, arm *result.Arm) distance {
	if len(arm.Leaders) == 0 || len(arm.Leaders[0].Nodes) == 0 {
		return distance{}
	}

	first := arm.Leaders[0]
	i := slices.IndexFunc(hosts, func(h result.Host) bool { return h.Node == first.Nodes[0] })
	if i < 0 || len(hosts[i].RoundTripsUs) != len(hosts) {
		return distance{}
	}
	return distance{toLeader: Micros(hosts[i].RoundTripsUs[len(hosts)-1]), toQuorum: Micros(first.QuorumRTTUs)}
}

// addDistance names the distance as the main cause if it takes at least half of the median write. Neither the stages of
// a commit nor a server's metrics show the way to the clients, and the metrics show no round trip at all.
func (d *Diagnosis) addDistance(far distance, median Micros) {
	trip := far.toLeader + far.toQuorum
	main, _ := d.Reason()
	if trip < harmMin || 2*trip < median || main.Code == LinkDelay || main.Metric == Health {
		return
	}

	var found conditions
	cause := found.add(LinkDelay, 0, "The round trips from the clients to the leader (%v) and on to its quorum (%v) "+
		"take %.0f%% of a median write.", far.toLeader, far.toQuorum, 100*min(1, float64(trip)/float64(median)))
	cause.Advice = "Run the load next to the leader (--load-host), and choose a leader near a majority (-L leader)."

	var others []Finding
	for _, f := range d.Findings {
		if f.Metric == Conditions {
			found = append(found, slices.DeleteFunc(f.Causes, func(c Cause) bool { return c.Code == LinkDelay })...)
		} else {
			others = append(others, f)
		}
	}

	d.Findings = slices.Insert(others, 0,
		Finding{Metric: Conditions, Causes: found, Summary: summaryOfConditions, cost: math.Inf(1)})
	d.verdict, d.healthy = "", false
}
