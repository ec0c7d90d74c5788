package steady

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// leaders returns the latency for each place of the leader. The table is empty unless the place matters or was chosen.
func leaders(s *model.Study) *table.Table {
	t := s.Table("Latency by the leader's place, as medians over runs. A write waits for the round trip from the leader "+
		"to its nearest quorum.", 1, "led by", "runs", "round trip to quorum", "p50", "p99")
	unequal := s.Setting("links") != "" || s.Hosts.Topology() != nil ||
		slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return a.Config["regions"] != nil })
	if !unequal && s.Setting("leader") == "" {
		return t
	}

	type place struct {
		runs       int
		tripUs     float64
		p50s, p99s []float64
	}

	for _, a := range s.Arms {
		places, runs := map[string]place{}, analysis.SteadyRuns(new(a.Whole()))
		for _, led := range a.Leaders {
			name := placesOf(a, led.Nodes)
			p := places[name]
			p.runs++
			p.tripUs = led.QuorumRTTUs
			for i := range runs {
				if q := runs[i].ResponseUs; runs[i].Run == led.Run || len(a.SteadyRuns) == 0 {
					p.p50s, p.p99s = appendKnown(p.p50s, q.P50), appendKnown(p.p99s, q.P99)
				}
			}
			places[name] = p
		}

		for _, name := range slices.Sorted(maps.Keys(places)) {
			p, trip := places[name], format.Missing()
			if p.tripUs > 0 {
				trip = format.TimeCell(p.tripUs)
			}
			a.Row(t, table.Of(name), format.Count(p.runs), trip, boundedCell(a, model.Median(p.p50s), metric.ResponseP50),
				boundedCell(a, model.Median(p.p99s), metric.ResponseP99))
		}
	}

	return t
}

// placesOf names the places of a run's successive leaders.
func placesOf(a *model.Arm, leaders []uint64) string {
	var places []string
	for _, node := range leaders {
		places = append(places, cmp.Or(a.Topology.PlaceOf(node), fmt.Sprint("node ", node)))
	}
	return strings.Join(slices.Compact(places), ", then ")
}

func appendKnown(values []float64, value *float64) []float64 {
	if value == nil {
		return values
	}
	return append(values, *value)
}
