package plot

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// RunPanel holds the values of one metric, in microseconds, with one row per arm. Each has runs.
type RunPanel struct {
	Metric string
	Rows   []Bar
}

// RunDots draws each run as a dot, and a tick at each arm's value.
func RunDots(name string, panels []RunPanel) Figure {
	d := drawing.NewData("One dot per run, one row per arm. ", "metric", "arm", "run", "response_us")
	rows := drawing.Rows{
		X:     drawing.Axis{Unit: drawing.Microseconds, Ends: drawing.Tight, Pad: .08},
		OwnX:  true,
		Above: true,
		Lane:  22,
		Gap:   5,
		Key:   []drawing.Style{dot(drawing.Muted, 0, 1).With("run"), drawing.Median("geometric mean of the runs")},
	}

	for _, p := range panels {
		panel := drawing.RowPanel{Title: p.Metric + " response time"}
		for i, r := range p.Rows {
			var lane drawing.Lane
			lane.Add(drawing.Median(""), r.Value)
			d.Sayf("%s, %s: %d runs from %s to %s. ", p.Metric, r.Label, len(r.Runs),
				format.ShortDuration(slices.Min(r.Runs)), format.ShortDuration(slices.Max(r.Runs)))

			for k, v := range r.Runs {
				d.Row(p.Metric, r.Label, r.number(k), v)
				lane.Items = append(lane.Items, drawing.Item{
					Style: dot(drawing.ArmTint(i, r.Label), 3, .8),
					From:  v,
					To:    v,
					Shift: .36 - .72*(float64(k)+.5)/float64(len(r.Runs)), // draw later runs lower
				})
			}

			label := fmt.Sprintf("%s (%d runs)", format.Arm(r.Label), len(r.Runs))
			panel.Rows = append(panel.Rows, drawing.Row{Label: label, Lanes: []drawing.Lane{lane}})
		}

		rows.Panels = append(rows.Panels, panel)
	}

	return d.Figure(name, "Response time of each run (the axes do not start at zero)", rows.Draw)
}
