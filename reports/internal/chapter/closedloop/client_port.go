package closedloop

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/table"
)

// backgroundShown is the share of the measured time from which a report mentions the nodes' background work.
const backgroundShown = 0.02

// clientPort reports whether the clients are connected to the nodes, instead of calling Raft in their process.
func (l *loops) clientPort() bool { return l.Setting("capacity.clients") != "" }

func (l *loops) verb() string {
	if l.clientPort() {
		return "serves"
	}
	return "commits"
}

// describeClientPort adapts the chapter to a closed loop through the client port.
func (l *loops) describeClientPort(c *layout.Chapter) {
	c.Question = "How many operations per second does the cluster serve, and at what latency?"
	c.Load = "closed loop, " + steady.Workload(l.Study) + layout.Settings(l.Study, "steady", ", %s per load")
	c.Tables = nil
	for _, points := range l.points {
		c.Tables = append(c.Tables, l.fullTable(points))
	}
	c.Tables = append(c.Tables, steady.ClosedRegionHeadline(l.Study))

	if len(l.points[0]) > 1 {
		slices.Reverse(c.Charts)
	}
	if curve := steady.LoadCurve(l.Study); curve != nil {
		c.Charts = append(c.Charts, curve)
		c.Tables = append(c.Tables, steady.LoadCurveTable(l.Study))
	}

	c.Method = []string{
		"Each client sends its next operation when it has the reply to the previous one. Latencies are therefore service " +
			"times, and omit the queueing that an open loop would show.",
		"Flushes and compactions that local nodes finish after their turn count against their arm: their CPU time, divided " +
			"by the number of CPUs, is added to the measured time.",
	}
	c.Caveats = slices.Concat(c.Caveats, layout.CaveatsOf(layout.RankSkew, l.skewCaution()...),
		layout.CaveatsOf(layout.RankScope, l.peakCaution()...).About(layout.TopicState))
}

// skewed names the arms and loads whose mean latency, by Little's law, is far above their median. That is normal in a
// mix of reads and writes.
func (l *loops) skewed() (all []string) {
	const meanPerMedianMax = 3
	if !l.clientPort() {
		return nil
	}

	for _, a := range l.Arms {
		if share, _ := model.Flatten(a.Config)["load.read_share"].(float64); share > 0 && share < 1 {
			continue
		}
		for _, p := range a.Closed {
			waiting := float64(p.Proposers) * (1 - p.Unsent) * (1 - p.Background)
			if p.PerS > 0 && p.P50Us > 0 && 1e6*waiting/p.PerS >= meanPerMedianMax*p.P50Us {
				all = append(all, fmt.Sprintf("%s with %s", format.Arm(a.Plain()), format.Plural(p.Proposers, "client")))
			}
		}
	}
	return all
}

// skewCaution warns that a throughput does not follow from the typical operation.
func (l *loops) skewCaution() []string {
	skewed := l.skewed()
	if len(skewed) == 0 {
		return nil
	}
	return []string{"A minority of slow operations limits the throughput of " + format.Listed(skewed) + ": the mean " +
		"latency is at least three times the median. Find their cause before you rank the arms at that load."}
}

// peakCaution says how small the state was, because throughput falls as it grows.
func (l *loops) peakCaution() []string {
	const largeBytes = 1 << 30
	var bytes, background float64
	for _, a := range l.Arms {
		if a.Safety.Acked == 0 || len(a.ClosedRuns) == 0 {
			continue
		}
		bytes = max(bytes, float64(a.Safety.Acked)*float64(a.Closed[0].PayloadBytes)/float64(len(a.ClosedRuns)))
		for _, p := range a.Closed {
			background = max(background, p.Background)
		}
	}

	if bytes == 0 || bytes >= largeBytes || l.OfService() {
		return nil
	}

	text := fmt.Sprintf("This is the throughput on a small state: a run wrote at most %.0f MB.", max(1, bytes/1e6))
	if background >= backgroundShown {
		text += fmt.Sprintf(" Background work after the load makes up as much as %.0f%% of the measured time.",
			100*background)
	}
	return []string{text}
}

func (l *loops) knowsConnections() bool {
	return slices.ContainsFunc(l.Arms, func(a *model.Arm) bool { return a.Connections.N > 0 })
}

// costColumns names the columns that costCells fills.
func (l *loops) costColumns() []string {
	if l.knowsConnections() {
		return []string{"connections", "pipeline depth", "nodes' CPU per op", "generator's CPU per op"}
	}
	if l.clientPort() {
		return []string{"nodes' CPU per op", "generator's CPU per op"}
	}
	return []string{"CPU per op", "allocations per op"}
}

func (l *loops) costCells(a *model.Arm, p result.ClosedPoint) []table.Cell {
	cells := []table.Cell{
		lookup.Cell(l.value(a, pointOf(p), metric.CPU)), lookup.Cell(l.value(a, pointOf(p), metric.Allocations)),
	}
	if l.clientPort() {
		cells[1] = format.TimeCell(p.GeneratorCPUUsPerOp)
	}

	if c := p.Connections; c.N > 0 {
		return slices.Insert(cells, 0, table.Of(strconv.Itoa(c.Max)), table.Of(fmt.Sprintf("%.1f", c.DepthMean)))
	}
	if l.knowsConnections() {
		return slices.Insert(cells, 0, format.Missing(), format.Missing())
	}
	return cells
}
