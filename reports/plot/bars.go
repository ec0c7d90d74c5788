package plot

import (
	"cmp"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// Bar holds one arm's value in a result's table.
type Bar struct {
	Label     string
	Value     result.Value
	Reference bool   // the arm does not compete, like the baseline, and is drawn gray
	Absent    string // if set, says why the arm has no bar
}

// BarPanel is a group of bars with its own scale.
type BarPanel struct {
	Title string
	Bars  []Bar
}

// BarOptions describes the content of [Bars].
type BarOptions struct {
	Name, Title, Axis string
	ValueRow          string // what the CSV file has in place of a run's number, in the row of a bar; "all" by default
}

// Bars draws labeled bars with a dot per run.
func Bars(o BarOptions, panels []BarPanel) Figure {
	const labelMax = 20 // a longer label does not fit next to its bar on a phone

	d := drawing.NewData("One bar per arm, and a dot per run. ", "panel", "arm", "run", "value", "unit", "bound")
	rows := drawing.Rows{
		X:    drawing.Axis{Label: o.Axis, Unit: drawing.Count, Pad: .25, Count: 4}, // the padding is for the values
		OwnX: true,
		Lane: 18,
		Gap:  10,
	}

	for _, p := range panels {
		var panel drawing.RowPanel
		series := 0
		for _, b := range p.Bars {
			t := drawing.Muted
			if !b.Reference {
				t = drawing.ArmTint(series, b.Label)
				series++
			}

			row := drawing.Row{Label: b.Label, Lanes: []drawing.Lane{{Text: b.Absent, Tint: drawing.Muted}}}
			if v := b.Value; b.Absent == "" {
				d.Row(p.Title, b.Label, cmp.Or(o.ValueRow, "all"), v.Value, v.Unit, v.Bound)
				for i, value := range v.PerRun {
					d.Row(p.Title, b.Label, v.Runs[i], value, v.Unit, v.Bound)
				}

				row.Value = format.Value(v)
				bar := drawing.Item{Tint: t, Box: true, Alpha: .4, To: v.Value, Bound: v.Bound}
				row.Lanes[0].Items = []drawing.Item{bar}
				row.Lanes[0].Add(dot(t, 2.5, 1), v.PerRun...)
			}

			d.Sayf("%s: %s. ", b.Label, cmp.Or(b.Absent, row.Value))
			panel.Rows = append(panel.Rows, row)
			if b.Value.Unit == metric.Micros {
				rows.X.Unit = drawing.Microseconds
			}
			if len(b.Label) > labelMax {
				rows.Above, rows.Lane, rows.Gap = true, 12, 4
			}
		}

		if len(panels) > 1 {
			panel.Title = p.Title
		}
		rows.Panels = append(rows.Panels, panel)
	}

	return d.Figure(o.Name, o.Title, rows.Draw)
}
