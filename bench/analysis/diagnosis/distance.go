package diagnosis

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// distance is the time that a request spends between hosts, from the round trips that were measured before the runs.
type distance struct {
	toLeader, toQuorum Micros
	jitterUs           float64
}

func (far distance) trip() Micros { return far.toLeader + far.toQuorum }

// exceeds reports whether the round trips take longer than a request, by more than the noise of their measurement.
func (far distance) exceeds(request Micros) bool {
	return far.trip() > request && !result.SameRoundTrip(float64(far.trip()), float64(request), far.jitterUs)
}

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
	return distance{
		toLeader: Micros(hosts[i].RoundTripsUs[len(hosts)-1]),
		toQuorum: Micros(first.QuorumRTTUs),
		jitterUs: result.JitterUs(hosts),
	}
}

// addDistance names the distance as the main cause if it takes at least half of the median request. Neither the stages
// of a commit nor a server's metrics show the way to the clients, and the metrics show no round trip at all.
func (d *Diagnosis) addDistance(far distance, median Micros) {
	if far.exceeds(median) { // the leader does not wait for its quorum, as with lease reads or asynchronous replication
		far.toQuorum = 0
	}

	trip := far.trip()
	main, _ := d.Reason()
	if trip < harmMin || 2*trip < median || far.exceeds(median) || main.Code == LinkDelay || main.Metric == Health {
		return
	}

	request := "write" // the clients measured the median, so it is never that of a commit
	if d.request == "read" {
		request = d.request
	}

	path := fmt.Sprintf("The round trip from the clients to the leader (%v) takes", far.toLeader)
	advice := "Run the load next to the leader (--load-host)."
	if far.toQuorum > 0 {
		path = fmt.Sprintf("The round trips from the clients to the leader (%v) and on to its quorum (%v) take",
			far.toLeader, far.toQuorum)
		advice = "Run the load next to the leader (--load-host), and choose a leader near a majority (-L leader)."
	}

	var found conditions
	cause := found.add(LinkDelay, 0, "%s %.0f%% of a median %s.", path, 100*min(1, float64(trip)/float64(median)), request)
	cause.Advice = advice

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
