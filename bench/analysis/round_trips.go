package analysis

import (
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
)

// shareError is the error of a region's share of the measured writes, relative to the part above a quantile.
const shareError = 0.04

// addRoundTrips adds to a write latency what its round trips alone would give. That is a range if the leader's place
// varied, or if the quantile lies between two regions of the clients, so that chance decides which one it is from.
func addRoundTrips(v *result.Value, r *result.Result, arm *result.Arm) {
	family, statistic, _ := strings.Cut(v.Metric, ".")
	q, isQuantile := metric.QuantileOf(statistic)
	ofWrites := family == "write_response" || (family == "response" && OnlyWrites(arm))
	if arm.Topology == nil || !ofWrites || !isQuantile {
		return
	}

	key, region := Key{v.Metric, v.Point}.CutRegion()
	var trips []time.Duration
	for _, path := range writePaths(r, arm, key.At) {
		path = path.From(region)
		trips = append(trips, path.Quantile(q-shareError*(1-q)), path.Quantile(q+shareError*(1-q)))
	}
	if len(trips) == 0 {
		return
	}

	v.RoundTripsUs = float64(slices.Min(trips).Microseconds())
	if highest := float64(slices.Max(trips).Microseconds()); highest > v.RoundTripsUs {
		v.RoundTripsUpToUs = highest
	}
}

// writePaths returns the paths of the writes under each leader of the steady phases, if at is "", or of the times
// without a lost region. It returns nil for any other load level, and if the writes enter the cluster at a follower.
func writePaths(r *result.Result, arm *result.Arm, at string) (paths []result.WritePath) {
	if routing, _ := arm.Config["routing"].(string); routing != "" && routing != "leader" {
		return nil
	}

	var leaders []uint64
	for _, run := range arm.Leaders {
		leaders = append(leaders, run.Nodes...)
	}

	var lost string
	switch at {
	case "":
	case faultkind.RegionLoss:
		lost, _ = arm.Config["lost_region"].(string)
		leaders = leadersAfterLoss(r, arm, leaders)
	default:
		return nil
	}

	for _, leader := range slices.Compact(slices.Sorted(slices.Values(leaders))) {
		if path, ok := arm.Topology.WritePath(leader, lost); ok {
			paths = append(paths, path)
		}
	}
	return paths
}

// leadersAfterLoss returns the nodes that took over after the loss of a region, and those of the steady phases for a
// trial in which none did.
func leadersAfterLoss(r *result.Result, arm *result.Arm, steady []uint64) (leaders []uint64) {
	for i := range r.Trials {
		switch t := &r.Trials[i]; {
		case t.Arm != arm.Name || t.Kind != faultkind.RegionLoss:
		case t.NewLeader == 0:
			leaders = append(leaders, steady...)
		default:
			leaders = append(leaders, t.NewLeader)
		}
	}
	return leaders
}
