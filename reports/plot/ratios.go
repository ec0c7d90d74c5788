package plot

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"

	"github.com/raftmark/raftmark/reports/internal/drawing"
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
	d := drawing.NewData("", "panel", "row", "ratio", "low", "high")
	rows := drawing.Rows{
		Refs:    []drawing.Ref{{Tint: drawing.Rule, Width: 1, At: 1}},
		Columns: columns,
		Above:   true,
		Lane:    9,
		Gap:     4,
	}

	reach := []float64{1}
	for _, p := range panels {
		panel := drawing.RowPanel{Title: p.Title}
		for _, r := range p.Rows {
			d.Row(p.Title, r.Label, r.Ratio, drawing.NumberOrNone(r.Low), drawing.NumberOrNone(r.High))
			d.Sayf("%s, %s: %.3g. ", p.Title, r.Label, r.Ratio)
			// A very wide interval runs off the axis instead of compressing the other rows.
			reach = append(reach, r.Ratio, max(r.Low, r.Ratio/ratioReach), min(r.High, r.Ratio*ratioReach))
			var lane drawing.Lane
			lane.AddRange(drawing.Style{Tint: r.tint(), Width: .75, Dash: []vg.Length{2, 2}}, 1, r.Ratio)
			lane.AddRange(drawing.Style{Tint: r.tint(), Width: 3}, r.Low, r.High)
			lane.Add(dot(r.tint(), 4, 1), r.Ratio)
			value := "×" + drawing.Format(drawing.Plain, r.Ratio)
			panel.Rows = append(panel.Rows, drawing.Row{Label: r.Label, Value: value, Lanes: []drawing.Lane{lane}})
		}
		rows.Panels = append(rows.Panels, panel)
	}

	rows.X = drawing.Axis{Log: true, Ends: drawing.Tight, Pad: .15, Ticks: plot.TickerFunc(ratioTicks)}.Fit(reach...)
	return d.Figure(name, title, rows.Draw)
}

// ratioReach limits how far a confidence interval extends the axis: by at most this factor on each side of the ratio.
const ratioReach = 4

// tint returns green for a significant improvement, vermilion for a regression, and gray otherwise.
func (r RatioRow) tint() drawing.Tint {
	switch {
	case !(r.Low > 1 || r.High < 1):
		return drawing.Rule
	case r.Neutral:
		return drawing.Ink
	case (r.Low > 1) == r.HigherIsBetter:
		return drawing.Green
	default:
		return drawing.Vermilion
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
			ticks = append(ticks, plot.Tick{Value: x, Label: "×" + drawing.Number(x)})
		}
	}

	for _, x := range []float64{.25, .75, 1.25, 1.5, 1.75, 3, 4} {
		if x >= low && x <= high {
			tick := plot.Tick{Value: x}
			if high/low < 3 {
				tick.Label = "×" + drawing.Number(x)
			}
			ticks = append(ticks, tick)
		}
	}
	return ticks
}
