package plot

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/chart"
	"github.com/raftmark/raftmark/internal/view/format"
)

// RunRow holds one arm's value for each run, in microseconds. A run without a value is NaN.
type RunRow struct {
	Label  string
	Values []float64
}

// RunPanel holds the values of one metric, with one row per arm.
type RunPanel struct {
	Metric string
	Rows   []RunRow
}

// RunDots draws each run as a dot, and the median of each arm.
func RunDots(name string, panels []RunPanel) Figure {
	d := chart.NewData("One dot per run, one row per arm. ", "metric", "arm", "run", "response_us")
	rows := chart.Rows{
		X:     chart.Axis{Unit: chart.Microseconds, Ends: chart.Tight, Pad: .08},
		OwnX:  true,
		Above: true,
		Lane:  22,
		Gap:   5,
		Key:   []chart.Style{dot(chart.Muted, 0, 1).With("run"), chart.Median("median of the runs")},
	}

	for _, p := range panels {
		panel := chart.RowPanel{Title: p.Metric + " response time"}
		for i, r := range p.Rows {
			var lane chart.Lane
			values := slices.Sorted(slices.Values(slices.DeleteFunc(slices.Clone(r.Values), math.IsNaN)))
			if len(values) > 0 {
				lane.Add(chart.Median(""), stats.Median(values))
				d.Sayf("%s, %s: %d runs from %s to %s, median %s. ", p.Metric, r.Label, len(values),
					format.ShortDuration(values[0]), format.ShortDuration(values[len(values)-1]),
					format.ShortDuration(stats.Median(values)))
			}

			for k, v := range r.Values {
				if !math.IsNaN(v) {
					d.Row(p.Metric, r.Label, k+1, v)
					lane.Items = append(lane.Items, chart.Item{
						Style: dot(chart.ArmTint(i, r.Label), 3, .8),
						From:  v,
						To:    v,
						Shift: .36 - .72*(float64(k)+.5)/float64(len(r.Values)), // draw later runs lower
					})
				}
			}

			label := fmt.Sprintf("%s (%d runs)", format.Arm(r.Label), len(values))
			panel.Rows = append(panel.Rows, chart.Row{Label: label, Lanes: []chart.Lane{lane}})
		}

		rows.Panels = append(rows.Panels, panel)
	}

	return d.Figure(name, "Response time of each run (the axes do not start at zero)", rows.Draw)
}

// Bar holds one arm's metric. Value is the median and sets the length of the bar. Runs holds the value of each run.
type Bar struct {
	Label string
	Value float64
	Runs  []float64
	Bound bool // the bar is a reference, such as the baseline, and is drawn gray
}

// BarPanel is a group of bars with its own scale.
type BarPanel struct {
	Title string
	Bars  []Bar
}

// Bars draws labeled bars with a dot per run.
func Bars(name, title, unit string, panels []BarPanel) Figure {
	d := chart.NewData("One bar per arm. ", "panel", "arm", "run", "value")
	// The padding leaves space for the values.
	rows := chart.Rows{X: chart.Axis{Label: unit, Unit: chart.Count, Pad: .25}, OwnX: true, Lane: 18, Gap: 10}
	for _, p := range panels {
		var panel chart.RowPanel
		series := 0
		for _, b := range p.Bars {
			d.Sayf("%s: %s. ", b.Label, format.ShortCount(b.Value))
			d.Row(p.Title, b.Label, "median", b.Value)
			for i, value := range b.Runs {
				d.Row(p.Title, b.Label, i+1, value)
			}

			t := chart.Muted
			if !b.Bound {
				t = chart.ArmTint(series, b.Label)
				series++
			}

			var lane chart.Lane
			lane.AddRange(chart.Style{Tint: t, Box: true, Alpha: .4}, 0, b.Value)
			lane.Add(dot(t, 2.5, 1), b.Runs...)
			value := format.Grouped(int64(math.Round(chart.Round3(b.Value))))
			panel.Rows = append(panel.Rows, chart.Row{Label: b.Label, Value: value, Lanes: []chart.Lane{lane}})

			if len(b.Label) > 20 { // the label would not fit next to the bar on a phone screen
				rows.Above = true
				rows.Lane = 12
				rows.Gap = 4
			}
		}

		if len(panels) > 1 {
			panel.Title = p.Title
		}
		rows.Panels = append(rows.Panels, panel)
	}

	return d.Figure(name, title, rows.Draw)
}
