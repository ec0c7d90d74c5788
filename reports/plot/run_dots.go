package plot

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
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
