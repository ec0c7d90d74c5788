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
	d := drawing.NewData("One dot per run, one row per arm. ", "metric", "arm", "run", "response_us", "value_us",
		"bound")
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
			v := r.Value
			lane := drawing.Lane{Items: []drawing.Item{tick(v.Value, v.Bound)}}
			d.Sayf("%s, %s: %d runs from %s to %s. ", p.Metric, r.Label, len(v.PerRun),
				format.ShortDuration(slices.Min(v.PerRun)), format.ShortDuration(slices.Max(v.PerRun)))

			for k, us := range v.PerRun {
				d.Row(p.Metric, r.Label, v.Runs[k], us, v.Value, v.Bound)
				lane.Items = append(lane.Items, drawing.Item{
					Style: dot(drawing.ArmTint(i, r.Label), 3, .8),
					From:  us,
					To:    us,
					Shift: .36 - .72*(float64(k)+.5)/float64(len(v.PerRun)), // draw later runs lower
				})
			}

			label := fmt.Sprintf("%s (%d runs)", format.Arm(r.Label), len(v.PerRun))
			panel.Rows = append(panel.Rows, drawing.Row{Label: label, Lanes: []drawing.Lane{lane}})
		}

		rows.Panels = append(rows.Panels, panel)
	}

	return d.Figure(name, "Response time of each run (the axes do not start at zero)", rows.Draw)
}
