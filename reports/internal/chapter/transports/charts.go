package transports

import (
	"cmp"
	"fmt"
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

func roundTripBars(s *model.Study, at point) page.Block {
	var panel plot.BarPanel
	for _, a := range armsOf(s) {
		if v := at.value(s, a); v.Metric == metric.ServiceP50 {
			panel.Bars = append(panel.Bars, lookup.Bar(a.Label, v))
		}
	}
	return page.Figure{
		Figure: plot.Bars("there-and-back", "p50 round trip of one "+format.Size(at.size)+" message", "µs",
			[]plot.BarPanel{panel}),
		Caption: "A bar is the geometric mean of the runs, and a dot is one run.",
	}
}

// panel plots a metric against message size, with one line per arm.
func panel(s *model.Study, mode string, inFlight int, of statistic) plot.Panel {
	p := plot.Panel{Title: pointName(mode, inFlight)}
	for _, a := range armsOf(s) {
		series := plot.PanelSeries{Label: a.Label}
		for _, size := range sizesOf(s, mode) {
			if c := cellOf(a, mode, size, inFlight); c != nil && of(c).Median != nil && *of(c).Median > 0 {
				m := of(c)
				none := new(math.NaN())
				series.Points = append(series.Points,
					plot.PanelPoint{X: float64(size), Y: *m.Median, Low: *cmp.Or(m.Low, none), High: *cmp.Or(m.High, none)})
			}
		}
		p.Series = append(p.Series, series)
	}
	return p
}

func pointName(mode string, inFlight int) string {
	if mode == result.ModeStream {
		return "one-way stream"
	}
	return fmt.Sprintf("echo, %d in flight", inFlight)
}

func panels(name, quantity string, unit plot.Unit, columns int, all ...plot.Panel) page.Block {
	return page.Figure{
		Figure: plot.Panels(plot.PanelOptions{
			Name:  name,
			Title: format.Titled(quantity) + " by message size (log scales)",
			Alt: quantity +
				" against message size.",
			XLabel:  "message size",
			YLabel:  quantity,
			X:       plot.UnitBytes,
			Y:       unit,
			Columns: columns,
		}, all),
		Caption: "Medians over runs, with 95% confidence intervals from 6 runs on. The panels share both scales. Points " +
			"that would exceed a transport's queue were not measured.",
	}
}

func roundTripFigure(s *model.Study) page.Block {
	var all []plot.Panel
	for _, n := range flightsOf(s, result.ModeEcho) {
		all = append(all, panel(s, result.ModeEcho, n, roundTrip))
	}
	return panels("round-trip", "round trip p50", plot.UnitMicroseconds, 3, all...)
}

func throughputFigure(s *model.Study) page.Block {
	return panels("throughput", "throughput", plot.UnitBytesPerSecond, 1,
		panel(s, result.ModeStream, anyWindow, bandwidth), panel(s, result.ModeEcho, busyFlight(s), bandwidth))
}

func cpuFigure(s *model.Study) page.Block {
	cpu := func(c *result.ExchangeCell) result.Median { return c.CPUUsPerMessage }
	return panels("cpu", "CPU time of both processes per message", plot.UnitMicroseconds, 3,
		panel(s, result.ModeEcho, 1, cpu),
		panel(s, result.ModeEcho, busyFlight(s), cpu), panel(s, result.ModeStream, anyWindow, cpu))
}

// backgrounds lists the kinds of background traffic under which heartbeats are measured, with their display names.
var backgrounds = [][2]string{
	{result.BesideIdle, "idle"}, {result.BesideAppend, "saturated append lane"},
	{result.BesideSnapshot, "snapshot transfer"},
	{result.BesideOneLane, "control: heartbeats in the append lane"},
}

func heartbeatFigure(s *model.Study) page.Block {
	var groups []plot.LaneGroup
	limit := 0.0
	for _, background := range backgrounds {
		group := plot.LaneGroup{Title: background[1]}
		for _, a := range armsOf(s) {
			if h := delayOf(a, background[0]); h != nil && h.RoundTripUs.P50 != nil && h.RoundTripUs.Max != nil {
				q := h.RoundTripUs
				limit = max(limit, h.BoundUs)
				group.Rows = append(group.Rows,
					plot.LaneRow{Label: a.Label, P50: *q.P50, P99: *cmp.Or(q.P99, new(math.NaN())), Max: *q.Max})
			}
		}
		if len(group.Rows) > 0 {
			groups = append(groups, group)
		}
	}

	return page.Figure{
		Figure: plot.LaneDelays("lane-isolation", groups, limit),
		Caption: "Heartbeats on the control lane, all runs pooled. In the last group they share the saturated append lane, " +
			"as they would in a transport without lanes.",
	}
}
