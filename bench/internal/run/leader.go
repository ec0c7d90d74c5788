package run

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/raft/replica"
)

// leaders returns the nodes that led during the measurement, in order, from the polled statuses and from the events
// between them.
func (r *Run) leaders() []uint64 {
	from := r.observed.SteadyFrom
	to := r.observed.SteadyTo
	if to == 0 {
		from = r.readyAt
		to = r.Clock.Now()
	}
	nodes := []uint64{r.firstLeader}
	for i := range r.observed.Events {
		if e := &r.observed.Events[i]; e.Event.Kind == replica.EventLeader && e.At >= from && e.At < to {
			nodes = append(nodes, e.Node)
		}
	}
	return slices.Compact(slices.DeleteFunc(append(nodes, r.lastLeader), func(node uint64) bool { return node == 0 }))
}

// quorumRTTUs returns the shortest round trip from a leader of the run to its quorum, or else that of the slowest link.
func (r *Run) quorumRTTUs(slowestUs float64) float64 {
	us := slowestUs
	for _, node := range r.observed.led {
		if trip := scenario.QuorumTrip(r.Scenario, int(node)); trip > 0 || scenario.HasPlaces(r.Scenario) {
			us = min(us, float64(trip.Nanoseconds())/1000)
		}
	}
	return us
}

// recordLeaders adds the leaders of a run, if they are known.
func (a *record) recordLeaders(m *Measurement) {
	if len(m.led) > 0 {
		trip := scenario.QuorumTrip(a.Scenario, int(m.led[0]))
		a.Leaders = append(a.Leaders, result.RunLeader{
			Run:         m.Number,
			Nodes:       m.led,
			QuorumRTTUs: float64(trip.Nanoseconds()) / 1000,
		})
	}
}

// defaultLeader says that the order of the hosts has chosen an arm's leader. It warns if another one would be faster.
func defaultLeader(arm *experiment.Arm) []result.Finding {
	s := arm.Scenario
	if s.Leader != "" || scenario.LeaderPlace(s) != "1" || arm.Placing.GaveUp != "" {
		return nil
	}

	values := finding.Values{"trip_ms": scenario.WriteTrip(s, 1)}
	if faster := scenario.FasterLeader(s, 1); faster != 0 {
		values["node"], values["best_ms"] = faster, scenario.WriteTrip(s, faster)
		return []result.Finding{result.NewFinding(finding.LeaderDistant, 0, values)}
	}
	return []result.Finding{result.NewFinding(finding.LeaderOnFirstHost, 0, values)}
}

// judgeLeaders warns if an arm's leader was not always where the scenario asks for it. Without such a place, it
// warns if the links are unequal and the place differs from that of the leaders in the arms with which it is compared.
func (c *Clusters) judgeLeaders(arm *experiment.Arm) []result.Finding {
	s := arm.Scenario
	own := c.records[arm].Leaders
	placed := scenario.NodesAt(s, s.Leader)
	var expected []uint64
	for _, other := range c.Arms {
		o := other.Scenario
		if scenario.LeaderPlace(s) == "" && o.Leader == "" && o.Nodes == s.Nodes && o.System == s.System {
			for _, run := range c.records[other].Leaders {
				expected = append(expected, run.Nodes...)
			}
		}
	}

	slices.Sort(expected)
	expected = slices.Compact(expected)
	runs := map[uint64]int{}
	varied := false
	for _, run := range own {
		for _, node := range slices.Compact(slices.Sorted(slices.Values(run.Nodes))) {
			runs[node]++
		}
	}

	var parts []string
	for _, node := range slices.Sorted(maps.Keys(runs)) {
		name := fmt.Sprint("node ", node)
		if len(s.Regions) > 0 {
			name += fmt.Sprintf(" (%s)", scenario.PlaceOf(s, int(node)))
		}
		parts = append(parts, fmt.Sprintf("%s led in %d of %d runs", name, runs[node], len(own)))
		varied = varied || (arm.Placing.GaveUp == "" && !scenario.LeaderIsPlaced(s, node)) ||
			(placed != nil && !slices.Contains(placed, node)) ||
			slices.ContainsFunc(expected, func(e uint64) bool { return !scenario.SamePlace(s, int(e), int(node)) })
	}

	if !varied {
		return nil
	}

	return []result.Finding{
		result.NewFinding(finding.LeaderVaried, 0, finding.Values{finding.Detail: strings.Join(parts, ", ")}),
	}
}
