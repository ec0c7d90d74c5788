package overview

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// batching describes the throughput of each combination of batching and pipelining, and its latency at a fixed rate.
func (p Part) batching() content {
	throughput := p.peakKey()
	latency := analysis.Key{Name: metric.ResponseP50, At: "open"}
	c := content{
		metrics: []analysis.Key{throughput, latency},
		load:    "of the Raft core alone",
		lead: "The Raft core runs alone. Without batching, a message carries one entry. Without pipelining, one " +
			"message is in flight per follower, and a write waits for the previous round trip.",
	}

	if g, ok := gainsOf(p, c.metrics); ok && len(g.metrics) > 0 {
		c.title = g.title()
		c.lines = g.lines()
		c.charts = []page.Block{page.Table{Table: g.table()}}
	}

	c.charts = append(c.charts, bars{
		id:    "rates",
		title: "Throughput with and without batching and pipelining",
		axis:  "maximum ops/s",
		key:   throughput,
	}.of(p))

	if p.has(latency) && !slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return len(a.Open) == 0 }) {
		c.charts = append(c.charts, bars{
			id:      "fixed-rate",
			title:   "Latency with and without batching and pipelining",
			axis:    "p50 latency at " + format.About(p.Arms[0].Open[0].OfferedPerS, math.Round) + " ops/s",
			caption: "An open loop, timed from the intended start of each command.",
			key:     latency,
			absent:  func(a *model.Arm) string { return p.missedFixedRate(a, latency) },
		}.of(p))
	}
	return c
}

// missedFixedRate says why an arm has no valid latency at the first rate of the open loop, or returns "".
func (p Part) missedFixedRate(a *model.Arm, latency analysis.Key) string {
	switch v, ok := p.value(a, latency); {
	case a.Open[0].Valid(), ok && v.Bound == result.Exact:
		return ""
	case overview.Overloaded(a.Open[0]):
		return "cannot carry this rate"
	}
	return "no valid measurement"
}
