package observe

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// ClientRegions lists the regions of the clients by the origin of their operations. It is empty unless there are
// several. The latencies of all clients then have one mode per region, so a test that compares them with their median
// must take one region at a time.
type ClientRegions []result.ClientShare

// Each returns the operations of each region. Without regions, that is only ops itself.
func (c ClientRegions) Each(ops Ops) (each []Ops) {
	if len(c) == 0 {
		return []Ops{ops}
	}
	for origin := range c {
		each = append(each, ops.from(origin))
	}
	return each
}

func (ops Ops) from(origin int) Ops {
	return ops.Where(func(e *loadgen.Entry) bool { return int(e.Origin) == origin })
}

// largest returns the operations of the region with the highest share.
func (c ClientRegions) largest(ops Ops) Ops {
	if len(c) == 0 {
		return ops
	}
	region := slices.MaxFunc(c, func(a, b result.ClientShare) int { return cmp.Compare(a.Share, b.Share) })
	return ops.from(slices.Index(c, region))
}

// nameOf returns the region of an operation, or "" without regions.
func (c ClientRegions) nameOf(e *loadgen.Entry) string {
	if len(c) == 0 {
		return ""
	}
	return c[e.Origin].Name
}

// Latencies returns each region's latencies for the operations that were scheduled in [from, to).
func (c ClientRegions) Latencies(ops Ops, from, to time.Duration) (all []result.RegionLatencies) {
	for origin, region := range c {
		all = append(all, regionLatencies(region.Name, ops.from(origin).Stats(from, to)))
	}
	return all
}

func regionLatencies(name string, s loadgen.Stats) result.RegionLatencies {
	return result.RegionLatencies{
		Name:            name,
		ResponseUs:      result.Quantiles(s.ResponseUs),
		ReadResponseUs:  result.Quantiles(s.ReadResponseUs),
		WriteResponseUs: result.Quantiles(s.WriteResponseUs),
	}
}

// RegionTotals is the record of one region's operations in a [Period].
type RegionTotals struct {
	Name string
	loadgen.Totals
}

// Totals returns each region's record of the operations that were scheduled in [from, to).
func (c ClientRegions) Totals(ops Ops, from, to time.Duration) (all []RegionTotals) {
	for origin, region := range c {
		all = append(all, RegionTotals{Name: region.Name, Totals: ops.from(origin).histograms(from, to).Totals()})
	}
	return all
}

// poolRegions returns each region's latencies over the records of several periods.
func poolRegions(records []RegionTotals) (all []result.RegionLatencies) {
	var names []string
	sums := map[string]*loadgen.Histograms{}
	for i := range records {
		r := &records[i]
		if sums[r.Name] == nil {
			names = append(names, r.Name)
			sums[r.Name] = loadgen.NewHistograms()
		}
		sums[r.Name].AddTotals(&r.Totals)
	}

	for _, name := range names {
		all = append(all, regionLatencies(name, sums[name].Stats()))
	}
	return all
}

// Baseline is like [BaselineOf], and adds the median of each region.
func (c ClientRegions) Baseline(ops Ops, from, to time.Duration) Baseline {
	b := BaselineOf(ops, from, to)
	for origin := range c {
		if own := BaselineOf(ops.from(origin), from, to); own.P50 > 0 {
			b.farther[origin] = own.P50 - b.P50
		}
	}
	return b
}

// stallMin returns the latency from which an operation counts as stalled. The slowest region decides.
func (p SteadyPhase) stallMin(waited distribution) time.Duration {
	limit := stallMinOf(waited)
	for origin := range p.Regions {
		limit = max(limit, stallMinOf(waitedOf(p.Ops.from(origin), p.From, p.To)))
	}
	return limit
}

// withRegionalLag replaces the finding about send lag if a lower quantile of a region's own latencies is inflated. A
// lag that is immaterial for all clients can be material for those next to the leader.
func (p SteadyPhase) withRegionalLag(findings []result.Finding, host *hostwatch.Meter) []result.Finding {
	for origin := range p.Regions {
		own := p
		own.Ops = p.Ops.from(origin)
		stats := own.Ops.Stats(p.From, p.To)
		stats.AchievedPerS = stats.OfferedPerS // the rate is tested for all clients
		lag := slices.DeleteFunc(own.Check(host, stats), func(f result.Finding) bool { return !IsLag(f) })
		if q := Inflated(lag); q != "" && !finding.Inflates(Inflated(findings), q) {
			findings = append(slices.DeleteFunc(findings, IsLag), lag...)
		}
	}
	return findings
}
