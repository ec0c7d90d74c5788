package analysis

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
)

// regionSetting precedes the region of the clients in a [Key.At] value.
const regionSetting = "region="

// From returns the key of the same latency for the clients of one region. It returns k if region is "".
func (k Key) From(region string) Key {
	if region != "" {
		k.At = strings.TrimPrefix(k.At+","+regionSetting+region, ",")
	}
	return k
}

// CutRegion is the inverse of [Key.From].
func (k Key) CutRegion() (all Key, region string) {
	k.At, region, _ = strings.Cut(","+k.At, ","+regionSetting)
	k.At = strings.TrimPrefix(k.At, ",")
	return k, region
}

// regionalSamples lists the latencies of each region's clients, if there are several. They have the same bounds as
// those of all clients.
func regionalSamples(r *result.Result, arm *result.Arm) (all []*result.Series) {
	if arm.Topology == nil {
		return nil
	}

	for _, region := range arm.Topology.ClientShares {
		own := arm.From(region.Name)
		own.Topology = nil
		own.SteadyRates = nil // the steps of a load and the open loops are not divided by region
		own.Open = nil

		for _, s := range Samples(r, &own) {
			if !dividedByRegion(s) {
				continue
			}
			s.Thresholds = result.NoThreshold
			if s.Point == "" { // the steady phase
				s.Thresholds = result.NamedThreshold
			}
			s.Point = Key{At: s.Point}.From(region.Name).At
			s.Entry.Name = "clients in " + region.Name + " / " + s.Entry.Name
			s.Supplement = true
			all = append(all, s)
		}
	}
	return all
}

// dividedByRegion reports whether [result.Arm.From] restricts a series to a region, and the table lists it.
func dividedByRegion(s *result.Series) bool {
	families := []string{"response", "read_response", "write_response", "service"}
	return slices.Contains(families, s.Definition().Family()) && s.Entry.Name != "" && s.Point != allOperations
}
