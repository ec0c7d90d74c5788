package plot

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"

	"github.com/raftmark/raftmark/internal/view/chart"
	"github.com/raftmark/raftmark/internal/view/format"
)

// RatioRow is a ratio with its interval. Low and High are NaN if it has no interval.
type RatioRow struct {
	Label            string
	Ratio, Low, High float64
	HigherIsBetter   bool // swaps the colors for improvement and regression
	Neutral          bool // avoid red and green, for pages where colors identify transports
}

// RatioPanel is a group of ratios.
type RatioPanel struct {
	Title string
	Rows  []RatioRow
}

// Ratios draws ratios between arms with their intervals, and a reference line at 1.
func Ratios(name, title string, panels []RatioPanel, columns int) Figure {
	d := chart.NewData("", "panel", "row", "ratio", "low", "high")
	rows := chart.Rows{
		Refs:    []chart.Ref{{Style: chart.Style{Tint: chart.Rule, Width: 1}, At: 1}},
		Columns: columns,
		Above:   true,
		Lane:    9,
		Gap:     4,
	}

	reach := []float64{1}
	for _, p := range panels {
		panel := chart.RowPanel{Title: p.Title}
		for _, r := range p.Rows {
			d.Row(p.Title, r.Label, r.Ratio, chart.NumberOrNone(r.Low), chart.NumberOrNone(r.High))
			d.Sayf("%s, %s: %.3g. ", p.Title, r.Label, r.Ratio)
			// A very wide interval runs off the axis instead of compressing the other rows.
			reach = append(reach, r.Ratio, max(r.Low, r.Ratio/ratioReach), min(r.High, r.Ratio*ratioReach))
			var lane chart.Lane
			lane.AddRange(chart.Style{Tint: r.tint(), Width: .75, Dash: []vg.Length{2, 2}}, 1, r.Ratio)
			lane.AddRange(chart.Style{Tint: r.tint(), Width: 3}, r.Low, r.High)
			lane.Add(dot(r.tint(), 4, 1), r.Ratio)
			value := "×" + chart.Format(chart.Plain, r.Ratio)
			panel.Rows = append(panel.Rows, chart.Row{Label: r.Label, Value: value, Lanes: []chart.Lane{lane}})
		}
		rows.Panels = append(rows.Panels, panel)
	}

	rows.X = chart.Axis{Log: true, Ends: chart.Tight, Pad: .15, Ticks: plot.TickerFunc(ratioTicks)}.Fit(reach...)
	return d.Figure(name, title, rows.Draw)
}

// ratioReach limits how far a confidence interval extends the axis: by at most this factor on each side of the ratio.
const ratioReach = 4

// tint returns green for a significant improvement, vermilion for a regression, and gray otherwise.
func (r RatioRow) tint() chart.Tint {
	switch {
	case !(r.Low > 1 || r.High < 1):
		return chart.Rule
	case r.Neutral:
		return chart.Ink
	case (r.Low > 1) == r.HigherIsBetter:
		return chart.Green
	default:
		return chart.Vermilion
	}
}

// ratioTicks returns the ticks for a log axis of ratios. A narrower range gets finer labels.
func ratioTicks(low, high float64) []plot.Tick {
	var ticks []plot.Tick
	labelled := []float64{.1, .2, .5, 1, 2, 5, 10, 20, 50, 100}
	if high/low > 200 {
		labelled = []float64{.0001, .001, .01, .1, 1, 10, 100, 1000, 10_000}
	}

	for _, x := range labelled {
		if x >= low && x <= high {
			ticks = append(ticks, plot.Tick{Value: x, Label: "×" + chart.Number(x)})
		}
	}

	for _, x := range []float64{.25, .75, 1.25, 1.5, 1.75, 3, 4} {
		if x >= low && x <= high {
			tick := plot.Tick{Value: x}
			if high/low < 3 {
				tick.Label = "×" + chart.Number(x)
			}
			ticks = append(ticks, tick)
		}
	}
	return ticks
}

// LaneGroup holds the heartbeat latencies under one kind of background traffic, with one row per transport.
type LaneGroup struct {
	Title string
	Rows  []LaneRow
}

// LaneRow holds heartbeat round trips in microseconds. P99 is NaN if the sample was too small.
type LaneRow struct {
	Label         string
	P50, P99, Max float64
}

// LaneDelays draws heartbeat round trips while other lanes are saturated, and the limit that they must meet.
func LaneDelays(name string, groups []LaneGroup, boundUs float64) Figure {
	d := chart.NewData("", "beside", "transport", "p50_us", "p99_us", "max_us")
	rows := chart.Rows{X: logTime(""), Above: true, Lane: 15, Gap: 3}
	var panel chart.RowPanel
	for _, g := range groups {
		row := chart.Row{Label: g.Title}
		for i, r := range g.Rows {
			d.Row(g.Title, r.Label, r.P50, chart.NumberOrNone(r.P99), r.Max)
			d.Sayf("%s, %s: p50 %s, maximum %s. ", g.Title, r.Label, format.ShortDuration(r.P50), format.ShortDuration(r.Max))
			var lane chart.Lane
			t := chart.ArmTint(i, r.Label)
			lane.AddRange(chart.Style{Tint: t, Width: 2}, r.P50, r.P99)
			lane.Add(chart.Style{Label: r.Label, Tint: t, Glyph: chart.SeriesGlyph(i)}, r.P50)
			lane.Add(chart.Style{Tint: t, Glyph: chart.Diamond{}}, r.Max)
			row.Lanes = append(row.Lanes, lane)
		}
		panel.Rows = append(panel.Rows, row)
	}

	if boundUs > 0 {
		rows.Refs = []chart.Ref{chart.Dashed(boundUs, chart.Danger, "limit")}
	}

	rows.X.Pad = .1
	rows.Panels = []chart.RowPanel{panel}
	return d.Figure(name,
		"Heartbeat round trip by background traffic (dot: p50; line: to p99; diamond: maximum; log scale)", rows.Draw)
}

// CalibrationRow is one timed operation, in microseconds. P99 is NaN if the sample was too small.
type CalibrationRow struct {
	Label    string
	P50, P99 float64
	Measured bool // true for the system under test, false for a host calibration
}

// Calibration draws the host's calibration latencies and the cluster's response time on one scale.
func Calibration(name string, rows []CalibrationRow) Figure {
	d := chart.NewData("Ranges from p50 to p99 on one logarithmic scale of time. ", "what", "p50_us", "p99_us", "measured")
	host := chart.Style{Label: "idle host", Tint: chart.Rule, Box: true}
	cluster := chart.Style{Label: "cluster", Tint: chart.Purple, Box: true}
	var panel chart.RowPanel
	for _, r := range rows {
		measured := "machine"
		bar := host
		if r.Measured {
			measured = "cluster"
			bar = cluster
		}
		d.Row(r.Label, r.P50, r.P99, measured)
		d.Sayf("%s %s. ", r.Label, format.ShortDuration(r.P50))
		var lane chart.Lane
		lane.AddRange(bar, max(r.P50, .1), r.P99)
		lane.Add(dot(chart.Ink, 3.5, 1), max(r.P50, .1))
		panel.Rows = append(panel.Rows, chart.Row{Label: r.Label, Lanes: []chart.Lane{lane}})
	}

	return d.Figure(name, "Host calibration and measured response time (p50 to p99, log scale)", chart.Rows{
		X:       logTime(""),
		Panels:  []chart.RowPanel{panel},
		Key:     []chart.Style{dot(chart.Ink, 0, 1).With("p50")},
		Above:   true,
		Striped: true,
		Lane:    11,
		Gap:     9,
	}.Draw)
}
