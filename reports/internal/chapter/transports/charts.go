package transports

import (
	"cmp"
	"fmt"
	"math"

	"github.com/raftmark/raftmark/bench/analysis"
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
			panel.Bars = append(panel.Bars, plot.Bar{Label: a.Label, Value: v})
		}
	}

	o := plot.BarOptions{Name: "there-and-back", Title: "p50 round trip of one " + format.Size(at.size) + " message"}
	return page.Figure{
		Figure:  plot.Bars(o, []plot.BarPanel{panel}),
		Caption: "A bar is the geometric mean of the runs, and a dot is one run.",
	}
}

// cellValue returns a metric of one of an arm's measurements in the result's table.
func cellValue(s *model.Study, a *model.Arm, c *result.ExchangeCell, name string) result.Value {
	at := analysis.ExchangePoint(c.Mode, c.SizeBytes, c.InFlight)
	return lookup.ValueOrDetail(s, a, analysis.Key{Name: name, At: at})
}

// panel plots a metric against message size, with one line per arm. It converts a throughput to bytes per second.
func panel(s *model.Study, mode string, inFlight int, name string) plot.Panel {
	p := plot.Panel{Title: pointName(mode, inFlight)}
	for _, a := range armsOf(s) {
		series := plot.PanelSeries{Label: a.Label}
		for _, size := range sizesOf(s, mode) {
			c := cellOf(a, mode, size, inFlight)
			if c == nil {
				continue
			}

			pt := plot.PointOf(float64(size), cellValue(s, a, c, name))
			if name == metric.Throughput {
				pt.Y, pt.Low, pt.High = pt.Y*pt.X, pt.Low*pt.X, pt.High*pt.X
			}
			series.Points = append(series.Points, pt)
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
		Caption: "A point is the geometric mean of the runs, and a bar is their range. The panels share both scales. " +
			"Points that would exceed a transport's queue were not measured.",
	}
}

func roundTripFigure(s *model.Study) page.Block {
	var all []plot.Panel
	for _, n := range flightsOf(s, result.ModeEcho) {
		all = append(all, panel(s, result.ModeEcho, n, metric.ServiceP50))
	}
	return panels("round-trip", "round trip p50", plot.UnitMicroseconds, 3, all...)
}

func throughputFigure(s *model.Study) page.Block {
	return panels("throughput", "throughput", plot.UnitBytesPerSecond, 1,
		panel(s, result.ModeStream, anyWindow, metric.Throughput),
		panel(s, result.ModeEcho, busyFlight(s), metric.Throughput))
}

func cpuFigure(s *model.Study) page.Block {
	return panels("cpu", "CPU time of both processes per message", plot.UnitMicroseconds, 3,
		panel(s, result.ModeEcho, 1, metric.CPU),
		panel(s, result.ModeEcho, busyFlight(s), metric.CPU), panel(s, result.ModeStream, anyWindow, metric.CPU))
}

// backgrounds lists the kinds of background traffic under which heartbeats are measured, with their display names.
var backgrounds = [][2]string{
	{result.BesideIdle, "idle"}, {result.BesideAppend, "saturated append lane"},
	{result.BesideSnapshot, "snapshot transfer"},
	{result.BesideOneLane, "control: heartbeats in the append lane"},
}

// heartbeatTail returns the p99 and the maximum round trip of all runs, including those on a busy host.
func heartbeatTail(s *model.Study, a *model.Arm, h *result.LaneDelay) (p99, slowest result.Value) {
	slowest = result.Value{Value: *cmp.Or(h.RoundTripUs.Max, new(0.0)), Unit: metric.Micros}
	for i := range s.Exchange {
		if row := &s.Exchange[i]; row.Arm == a.Name && row.Mode == result.ModeHeartbeat && row.Beside == h.Beside {
			slowest.Value = max(slowest.Value, row.MaxUs)
		}
	}

	key := analysis.Key{Name: metric.ServiceP99, At: "mode=heartbeat,beside=" + h.Beside}
	return lookup.ValueOrDetail(s, a, key), slowest
}

func heartbeatFigure(s *model.Study) page.Block {
	var groups []plot.LaneGroup
	limit := 0.0
	for _, background := range backgrounds {
		group := plot.LaneGroup{Title: background[1]}
		for _, a := range armsOf(s) {
			if h := delayOf(a, background[0]); h != nil && h.RoundTripUs.P50 != nil && h.RoundTripUs.Max != nil {
				p99, slowest := heartbeatTail(s, a, h)
				limit = max(limit, h.BoundUs)
				group.Rows = append(group.Rows, plot.LaneRow{
					Label:    a.Label,
					P50:      *h.RoundTripUs.P50,
					P99:      cmp.Or(p99.Value, math.NaN()),
					P99Bound: p99.Bound,
					Max:      slowest.Value,
				})
			}
		}
		if len(group.Rows) > 0 {
			groups = append(groups, group)
		}
	}

	return page.Figure{
		Figure: plot.LaneDelays("lane-isolation", groups, limit),
		Caption: "Heartbeats on the control lane, all runs pooled; only the p50 omits the runs on a busy host. In the last " +
			"group they share the saturated append lane, as they would in a transport without lanes.",
	}
}
