package site

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/label"
)

// metric is a quantity that is tracked over commits.
type metric struct{ name, unit string }

// measured is a value of a metric. It is NaN if the sample was too small.
type measured struct {
	metric
	value float64
}

// measuredOf returns an arm's values for all tracked metrics. Lower is better for all of them.
func measuredOf(arm *result.Arm) []measured {
	var all []measured
	add := func(name, unit string, value *float64, per float64) {
		m := measured{metric: metric{name, unit}, value: math.NaN()}
		if value != nil {
			m.value = *value / per
		}
		all = append(all, m)
	}
	if s := arm.Steady; s != nil {
		add("response p50", "ms", s.ResponseUs.P50, 1000)
		add("response p99", "ms", s.ResponseUs.P99, 1000)
	}
	for _, f := range arm.Faults {
		if f.Kind != result.KindNoOp {
			add("outage p50 after "+f.Kind, "ms", f.OutageMs.P50, 1)
			add("leaderless p50 after "+f.Kind, "ms", f.LeaderlessMs.P50, 1)
		}
	}
	if arm.Exchange != nil {
		for _, c := range arm.Exchange.Cells {
			if c.Mode == result.ModeEcho && c.SizeBytes == 256 && c.InFlight == 1 {
				add("round trip p50, 256 B, 1 in flight", "µs", c.P50Us.Median, 1)
				add("CPU per message, 256 B, 1 in flight", "µs", c.CPUUsPerMessage.Median, 1)
			}
		}
	}
	return all
}

// lines returns the metrics of a family of results, and one trend line per metric, arm and configuration.
func (f *family) lines() ([]metric, []*line) {
	var metrics []metric
	var all []*line
	calls := f.calls()
	for at, e := range f.entries {
		for i := range e.result.Summary.Arms {
			arm := &e.result.Summary.Arms[i]
			class, err := classOf(arm)
			if err != nil { // unreachable: the configuration was decoded from JSON
				continue
			}
			for _, m := range measuredOf(arm) {
				if !slices.Contains(metrics, m.metric) {
					metrics = append(metrics, m.metric)
				}
				c := find(&all, calls, arm, m.name, class, len(f.entries))
				if e.rendered.Stamp == "" {
					c.values[at] = m.value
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

// find returns the trend line for the given arm, metric and configuration class. It adds an empty line if there is
// none.
func find(all *[]*line, calls label.Arms, arm *result.Arm, metric, class string, results int) *line {
	classes := 1
	for _, c := range *all {
		if c.metric != metric || c.arm != arm.Name {
			continue
		}
		if c.class == class {
			return c
		}
		if c.durability == arm.Durability {
			classes++
		}
	}
	c := &line{
		label: nameOf(calls.Of(arm.Name), arm, classes), name: nameOf(arm.Name, arm, classes), arm: arm.Name,
		durability: arm.Durability, metric: metric, class: class,
	}
	for range results {
		c.values = append(c.values, math.NaN())
	}
	*all = append(*all, c)
	return c
}
