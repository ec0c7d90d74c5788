package site

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	named "github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/bench/result/outage"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
)

// metric is a quantity that is tracked over results.
type metric struct {
	name, unit     string
	higherIsBetter bool
}

// measured is a value of a metric. It is NaN if the sample was too small.
type measured struct {
	metric
	value float64
	bound bool // the true value may be better
}

// measurements collects the values of an arm.
type measurements []measured

// cost adds a metric for which lower is better. per is the number of stored units in one unit.
func (all *measurements) cost(name, unit string, value *float64, per float64, bound bool) {
	m := measured{metric: metric{name: name, unit: unit}, value: math.NaN()}
	if value != nil {
		m.value = *value / per
		m.bound = bound
	}
	*all = append(*all, m)
}

// rate adds a throughput. A throughput of 0 leaves a gap.
func (all *measurements) rate(name, unit string, perS float64, lowerBound bool) {
	if perS <= 0 {
		perS = math.NaN()
		lowerBound = false
	}
	*all = append(*all, measured{metric{name, unit, true}, perS, lowerBound})
}

// measuredOf returns an arm's values for all tracked metrics. The throughput of an open loop is not among them, because
// the scenario sets it.
func measuredOf(arm *result.Arm) (all measurements) {
	if s := arm.Saturation; s != nil {
		all.rate("sustained throughput", "ops/s", s.MaxPerS, s.LowerBound)
	}
	if s := arm.Steady; s != nil {
		if q := arm.StagesUs["answered"]; q.N > 0 {
			all.cost("commit p50", "ms", q.P50, 1000, s.Disturbed)
			all.cost("commit p99", "ms", q.P99, 1000, s.Disturbed)
		}
		all.cost("response p50", "ms", s.ResponseUs.P50, 1000, s.Bounded("p50"))
		all.cost("response p99", "ms", s.ResponseUs.P99, 1000, s.Bounded("p99"))
	}

	listed := analysis.ListedLevels(arm)
	if peak := analysis.Peak(arm); len(listed) < len(arm.Closed) {
		all.rate("peak throughput, "+format.Bytes(float64(peak.PayloadBytes)), "ops/s", peak.PerS, peak.Disturbed)
	}
	all.closed(listed)
	for _, f := range arm.Faults {
		if f.Kind != faultkind.NoOp {
			coarse := outage.CoarseStatistic(f.OutageLowMs.P50, f.OutageMs.P50)
			all.cost("outage p50 after "+f.Kind, "ms", f.OutageMs.P50, 1, f.Disturbed || coarse)
			all.cost("leaderless p50 after "+f.Kind, "ms", f.LeaderlessMs.P50, 1, f.Disturbed)
		}
	}

	if arm.Exchange != nil {
		all.exchange(arm.Exchange.Cells)
	}
	return all
}

// ratiosOf returns the ratios of an arm to the first one, if the arms of one axis were measured in turns. Unlike times,
// they survive a change of the host's speed.
func ratiosOf(r *result.Result, arm *result.Arm) (all measurements) {
	first := &r.Summary.Arms[0]
	axes, values := analysis.Axes(first.Name)
	if _, paired := analysis.Stopping(r, arm); !paired || arm == first || len(axes) != 1 {
		return nil
	}

	keys := []analysis.Key{{Name: named.CommitP50}, {Name: named.ResponseP50}}
	levels := analysis.ListedLevels(arm)
	if n := len(levels); n > 0 {
		keys = []analysis.Key{{Name: named.Throughput, At: analysis.ClosedPoint(levels[n-1])}}
	}

	base := values[0]
	driver := analysis.SystemOf(&r.Manifest, first).Driver
	if driver != analysis.SystemOf(&r.Manifest, arm).Driver { // classOf covers only the arm's own driver
		base += " through " + driver
	}

	ratios := analysis.Ratios(r, first.Name, arm.Name)
	for _, key := range keys {
		if c, ok := ratios(key); ok {
			name := strings.ReplaceAll(key.Name, ".", " ")
			if key.At != "" {
				name += ", " + format.Plural(levels[len(levels)-1].Proposers, "client") + ","
			}
			all = append(all, measured{
				metric: metric{name + " relative to " + base, "multiples", key.HigherIsBetter()},
				value:  c.Ratio,
			})
		}
	}

	return all
}

// closed adds, for each payload size, the throughput with the most clients and the latency with the fewest.
func (all *measurements) closed(points []result.ClosedPoint) {
	for _, p := range points {
		most := true
		fewest := true
		for _, other := range points {
			if other.PayloadBytes == p.PayloadBytes {
				most = most && other.Proposers <= p.Proposers
				fewest = fewest && other.Proposers >= p.Proposers
			}
		}

		load := fmt.Sprintf(", %s, %s", format.Plural(p.Proposers, "client"), format.Bytes(float64(p.PayloadBytes)))
		if most {
			all.rate("throughput"+load, "ops/s", p.PerS, p.Disturbed)
		}
		if fewest && p.N > 0 {
			all.cost("service p50"+load, "ms", &p.P50Us, 1000, p.Disturbed)
		}
	}
}

// exchange adds the cost of one small message, and the throughput with the most small messages in flight.
func (all *measurements) exchange(cells []result.ExchangeCell) {
	var busiest *result.ExchangeCell
	for i := range cells {
		c := &cells[i]
		if c.Mode != result.ModeEcho || c.SizeBytes != 256 {
			continue
		}
		if c.InFlight == 1 {
			all.cost("round trip p50, 256 B, 1 in flight", "µs", c.P50Us.Median, 1, false)
			all.cost("CPU per message, 256 B, 1 in flight", "µs", c.CPUUsPerMessage.Median, 1, false)
		}
		if c.PerS.Median != nil && (busiest == nil || c.InFlight > busiest.InFlight) {
			busiest = c
		}
	}

	if busiest != nil {
		all.rate(fmt.Sprintf("throughput, 256 B, %d in flight", busiest.InFlight), "messages/s", *busiest.PerS.Median, false)
	}
}

// lines returns the metrics of a family of results, and one trend line per metric, arm and configuration.
func (f *family) lines() ([]metric, []*line) {
	var metrics []metric
	var all []*line
	calls := f.calls()
	ambiguous := f.ambiguous()
	for at, e := range f.entries {
		for i := range e.result.Summary.Arms {
			arm := &e.result.Summary.Arms[i]
			class := classOf(e.result, arm)
			if ambiguous[class] {
				class += arm.Name
			}

			for _, m := range append(measuredOf(arm), ratiosOf(e.result, arm)...) {
				if !slices.Contains(metrics, m.metric) {
					metrics = append(metrics, m.metric)
				}
				c := find(&all, calls, arm, m.name, class, len(f.entries))
				if e.rendered.Stamp == "" {
					c.values[at] = m.value
					if m.bound {
						c.bounds = append(c.bounds, at)
					}
				}
			}
		}
	}

	return metrics, all
}

// calls labels the arms of all results together, so that an arm has the same label in each result.
func (f *family) calls() label.Arms {
	var names []string
	for _, e := range f.entries {
		for i := range e.result.Summary.Arms {
			if name := e.result.Summary.Arms[i].Name; !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return label.Of(names)
}

// find returns the trend line for the given metric and configuration class. If there is none, it adds an empty line
// with the name of the arm.
func find(all *[]*line, calls label.Arms, arm *result.Arm, metric, class string, results int) *line {
	classes := 1
	for _, c := range *all {
		if c.metric != metric {
			continue
		}
		if c.class == class {
			return c
		}
		if c.arm == arm.Name && c.durability == arm.Durability {
			classes++
		}
	}

	c := &line{
		label:      nameOf(calls.Of(arm.Name), arm, classes),
		name:       nameOf(arm.Name, arm, classes),
		arm:        arm.Name,
		durability: arm.Durability,
		metric:     metric,
		class:      class,
	}

	for range results {
		c.values = append(c.values, math.NaN())
	}
	*all = append(*all, c)
	return c
}
