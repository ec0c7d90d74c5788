package longrun

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/series"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/page"
)

// The columns of one arm's chart, and of all arms together, are limited so that the page stays small.
const columnsMax, allColumnsMax = 240, 1200

// column is a group of consecutive intervals of one run. An empty column separates two runs.
type column []series.Interval

// timeScale is the unit of the time axis.
type timeScale struct {
	axis drawing.Axis
	us   float64
}

func scaleOf(arms []arm) timeScale {
	end := int64(0)
	for _, a := range arms {
		end = max(end, a.intervals[len(a.intervals)-1].ToUs)
	}
	unit, symbol, us := "minutes", "min", 60e6
	if end > 3*3600e6 {
		unit, symbol, us = "hours", "h", 3600e6
	}
	return timeScale{
		drawing.Axis{
			Label:  unit + " since the start",
			Unit:   drawing.Plain,
			Symbol: symbol,
			Max:    float64(end) / us,
			Count:  12,
			NoGrid: true,
		}, us,
	}
}

func (s timeScale) span(c column) (from, to float64) {
	return float64(c[0].FromUs) / s.us, float64(c[len(c)-1].ToUs) / s.us
}

// line returns the series of a value of each column.
func (s timeScale) line(style drawing.Style, columns []column, value func(column) float64) drawing.Series {
	line := drawing.Series{Style: style}
	for _, c := range columns {
		x := math.NaN()
		y := math.NaN()
		if len(c) > 0 {
			from, to := s.span(c)
			x, y = (from+to)/2, value(c)
		}
		if math.IsInf(y, 0) {
			y = math.NaN()
		}
		line.Add(x, y)
	}
	return line
}

func (a arm) columns(arms int) (columns []column) {
	wanted := min(columnsMax, max(1, allColumnsMax/arms))
	for _, run := range series.Runs(a.intervals) {
		for c := range slices.Chunk(run, (len(a.intervals)+wanted-1)/wanted) {
			columns = append(columns, c)
		}
		columns = append(columns, nil)
	}
	return columns
}

func (a arm) title(arms []arm) string {
	if len(arms) == 1 {
		return ""
	}
	return a.Label
}

func latencyFigure(arms []arm) page.Block {
	scale := scaleOf(arms)
	l := drawing.Lines{
		X:      scale.axis,
		Y:      drawing.Axis{Label: "response time (log)", Unit: drawing.Microseconds, Log: true},
		Height: 200,
	}

	for _, a := range arms {
		columns := a.columns(len(arms))
		p := drawing.Panel{Title: a.title(arms), Strips: strips(a, columns, scale)}
		p.Series = append(p.Series, scale.line(drawing.Style{Label: "slowest", Tint: drawing.Muted, Width: .75}, columns,
			func(c column) float64 { return nonZero(series.Merge(c).SlowestUs) }))
		for _, band := range []struct {
			q     float64
			style drawing.Style
		}{
			{.999, drawing.Style{Label: "p99.9", Tint: drawing.Orange, Width: 1}},
			{.99, drawing.Style{Label: "p99", Tint: drawing.Purple, Width: 1.5}},
			{.5, drawing.Style{Label: "p50", Tint: drawing.Blue, Width: 2}},
		} {
			p.Series = append(p.Series,
				scale.line(band.style, columns, func(c column) float64 { return series.Merge(c).Quantile(band.q) }))
		}

		l.Panels = append(l.Panels, p)
	}

	return page.Figure{
		Figure: l.Figure("long-run-latency", "Response time over the whole load, and what the cluster was doing",
			"Percentiles of the response time over time.", "percentile", "time"),
		Caption: "Percentiles of the operations that completed in each column. A line has a gap where the sample is too " +
			"small, or reaches the unsuccessful operations. In a strip, a darker shade means more time in that activity.",
	}
}

func nonZero(n int64) float64 {
	if n == 0 {
		return math.NaN()
	}
	return float64(n)
}

// strips returns one strip for each kind of activity that occurred.
func strips(a arm, columns []column, scale timeScale) (all []drawing.Strip) {
	for _, row := range []struct {
		kind  series.Kind
		label string
		tint  drawing.Tint
	}{
		{series.Fault, "faults", drawing.Danger}, {series.Election, "elections", drawing.Ink},
		{series.Snapshot, "snapshots", drawing.Green}, {series.Flush, "flushes", drawing.Sky},
		{series.Compaction, "compactions", drawing.Vermilion},
	} {
		strip := drawing.Strip{Label: row.label}
		event := row.kind == series.Fault || row.kind == series.Election
		if total := busyShare(a.intervals, row.kind); !event {
			strip.Label += fmt.Sprintf(" (%.2f%% of a node's time)", 100*total)
		}

		for _, c := range columns {
			share := busyShare(c, row.kind)
			if share == 0 {
				continue
			}

			alpha := min(1, .25+.25*math.Floor(4*math.Sqrt(share)))
			if event {
				alpha = 1
			}

			from, to := scale.span(c)
			if n := len(strip.Segments); n > 0 && strip.Segments[n-1].To == from &&
				strip.Segments[n-1].Fill == row.tint.Alpha(alpha) {
				strip.Segments[n-1].To = to
				continue
			}
			strip.Segments = append(strip.Segments, drawing.Segment{From: from, To: to, Fill: row.tint.Alpha(alpha)})
		}

		all = append(all, strip)
	}

	return all
}

// busyShare returns the fraction of the time that the average node with this activity spent on it.
func busyShare(intervals []series.Interval, kind series.Kind) float64 {
	busy := int64(0)
	length := int64(0)
	nodes := map[uint64]bool{}
	for k := range intervals {
		length += intervals[k].Us()
		for _, a := range intervals[k].Activities {
			nodes[a.Node] = true
			if a.Kind == kind {
				busy += max(1, a.BusyUs)
			}
		}
	}

	delete(nodes, 0)
	if busy == 0 {
		return 0
	}
	return float64(busy) / float64(length) / float64(max(1, len(nodes), len(intervals[0].Nodes)))
}

func resourceFigure(arms []arm) page.Block {
	scale := scaleOf(arms)
	var charts []drawing.Lines
	for _, y := range []drawing.Axis{
		{Label: "throughput (ops/s)", Unit: drawing.Count, Symbol: "1/s"},
		{Label: "resident memory (MiB)", Unit: drawing.Count, Symbol: "MiB"},
		{Label: "disk space (MiB)", Unit: drawing.Count, Symbol: "MiB"},
	} {
		charts = append(charts, drawing.Lines{X: scale.axis, Y: y, Height: 120})
	}

	d := drawing.NewData("Throughput, and each node's memory and disk space over time.", "arm", "quantity", "series",
		"time", "value", "time_unit", "unit")
	for _, a := range arms {
		for i, lines := range resources(a, a.columns(len(arms)), scale) {
			if len(lines) > 0 {
				charts[i].Panels = append(charts[i].Panels, drawing.Panel{Title: a.title(arms), Series: lines})
			}
			for _, line := range lines {
				for _, pt := range line.Points {
					if !math.IsNaN(pt.Y) {
						d.Row(a.Label, charts[i].Y.Label, line.Label, pt.X, pt.Y, scale.axis.Symbol, charts[i].Y.Symbol)
					}
				}
			}
		}
	}

	charts = slices.DeleteFunc(charts, func(l drawing.Lines) bool { return len(l.Panels) == 0 })
	for i := range charts[1:] {
		charts[i].X.Label = ""
	}

	return page.Figure{
		Figure: d.Figure("long-run-resources", "Throughput, memory and disk space over the whole load",
			func(s *drawing.Sheet) {
				for _, l := range charts {
					l.Draw(s)
					s.Gap(8)
				}
			}),
		Caption: "The mean rate and the highest usage in each column. Usage is measured only for nodes on this host.",
	}
}

// resources returns the lines of an arm's throughput, memory and disk space.
func resources(a arm, columns []column, scale timeScale) (lines [3][]drawing.Series) {
	lines[0] = []drawing.Series{
		scale.line(drawing.Style{Label: "acknowledged", Tint: drawing.Ink}, columns,
			func(c column) float64 { t := series.Merge(c); return t.PerS(t.OK) }),
		scale.line(drawing.Style{Label: "failed, unknown or shed", Tint: drawing.Danger, Width: 1}, columns,
			func(c column) float64 { t := series.Merge(c); return t.PerS(t.NotOK) }),
	}

	for k, id := range series.NodeIDs(a.intervals) {
		style := drawing.Style{Label: fmt.Sprintf("node %d", id), Tint: drawing.SeriesTint(k), Dash: drawing.SeriesDash(k)}
		for i, bytes := range []func(series.Node) int64{
			func(n series.Node) int64 { return n.MemoryBytes }, func(n series.Node) int64 { return n.DiskBytes },
		} {
			lines[1+i] = append(lines[1+i], scale.line(style, columns, func(c column) float64 {
				highest := int64(0)
				for j := range c {
					highest = max(highest, bytes(c[j].Node(id)))
				}
				return nonZero(highest) / (1 << 20)
			}))
		}
	}

	return lines
}
