package steady

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// RoundTripsColumn names a column of [RoundTripsCell]. It follows the latency that it explains.
const RoundTripsColumn = "round trips alone"

// RoundTripsCell returns what the round trips alone would give for a latency. The cell is blank if that is unknown.
func RoundTripsCell(v result.Value) table.Cell {
	switch {
	case v.RoundTripsUpToUs > 0:
		return table.Of(fmt.Sprintf("%.4g–%.4g ms", v.RoundTripsUs/1000, v.RoundTripsUpToUs/1000))
	case v.RoundTripsUs > 0:
		return table.Of(fmt.Sprintf("%.4g ms", v.RoundTripsUs/1000))
	default:
		return table.Cell{Tone: table.Missing, Blank: true}
	}
}

// clientShares returns the regions of an arm's clients, or nil unless there are several.
func clientShares(a *model.Arm) []result.ClientShare {
	return cmp.Or(a.Topology, &result.Topology{}).ClientShares
}

// OverallMetrics lists the p50 and the p99 of the steady phase. With clients in several regions, each region has its
// own p50, beginning with the highest share. The p50 of all clients would ignore a minority, and would jump between two
// regions with equal shares.
func OverallMetrics(s *model.Study) (keys []analysis.Key) {
	p50 := analysis.Key{Name: metric.ResponseP50}
	if len(s.Arms) > 0 {
		byShare := func(a, b result.ClientShare) int { return cmp.Compare(b.Share, a.Share) }
		for _, region := range slices.SortedStableFunc(slices.Values(clientShares(s.Arms[0])), byShare) {
			keys = append(keys, p50.From(region.Name))
		}
	}

	if keys == nil {
		keys = append(keys, p50)
	}
	return append(keys, analysis.Key{Name: metric.ResponseP99})
}

// RegionHeadline has the response times of each region's clients, in the steady state and without a lost region. It is
// empty unless the clients are in several regions.
func RegionHeadline(s *model.Study) *table.Table {
	t := s.Table("Latency by the clients' region. A write takes their round trip to the leader, and the leader's round "+
		"trip to its nearest quorum.", 2, "clients in", "lost", "p50", "p99", "write p50", RoundTripsColumn)
	for _, a := range s.Arms {
		addRegions(t, s, a, "", table.Cell{Blank: true})
		if slices.ContainsFunc(a.Faults, func(f result.FaultSummary) bool { return f.Kind == faultkind.RegionLoss }) {
			addRegions(t, s, a, faultkind.RegionLoss, table.Of(a.Settings()["lost_region"]))
		}
	}
	return t.WithoutBlankColumns()
}

// addRegions adds a row to [RegionHeadline] for each region of an arm's clients.
func addRegions(t *table.Table, s *model.Study, a *model.Arm, at string, lost table.Cell) {
	for _, region := range clientShares(a) {
		of := func(name string) result.Value {
			return lookup.ValueOrDetail(s, a, analysis.Key{Name: name, At: at}.From(region.Name))
		}

		writes := of(metric.WriteResponseP50)
		trips := RoundTripsCell(writes)
		if writes.Value == 0 { // the load has only one kind of operation
			trips = RoundTripsCell(of(metric.ResponseP50))
		}
		a.Row(t, table.Of(regionLabel(region)), lost, lookup.Cell(of(metric.ResponseP50)),
			lookup.Cell(of(metric.ResponseP99)), lookup.Cell(writes), trips)
	}
}

// ClosedRegionHeadline is like [RegionHeadline] for the levels of a closed loop.
func ClosedRegionHeadline(s *model.Study) *table.Table {
	t := s.Table("Latency by the clients' region. Each region has its share of the clients.", 1,
		"clients in", "all clients", "p50", "p99")
	for _, a := range s.Arms {
		for _, level := range a.Closed {
			for _, region := range clientShares(a) {
				of := func(name string) table.Cell {
					key := analysis.Key{Name: name, At: analysis.ClosedPoint(level)}
					return lookup.Cell(lookup.ValueOrDetail(s, a, key.From(region.Name)))
				}
				a.Row(t, table.Of(regionLabel(region)), format.Count(level.Proposers), of(metric.ServiceP50),
					of(metric.ServiceP99))
			}
		}
	}
	return t
}

// RegionNumbers returns a latency of each region's clients as key numbers, if there are several regions. name is a
// format for the region's name.
func RegionNumbers(s *model.Study, a *model.Arm, key analysis.Key, name string) (numbers []page.Number) {
	for _, region := range clientShares(a) {
		v := lookup.ValueOrDetail(s, a, key.From(region.Name))
		numbers = append(numbers, lookup.Number(fmt.Sprintf(name, region.Name), v))
	}
	return numbers
}

// regionLabel names a region of the clients with its share.
func regionLabel(region result.ClientShare) string {
	return region.Name + " (" + format.Percent(region.Share) + ")"
}
