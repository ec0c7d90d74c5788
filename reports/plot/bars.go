package plot

import (
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// Bar holds one arm's metric. Value sets the length of the bar. Runs holds the value of each run.
type Bar struct {
	Label   string
	Value   float64
	Runs    []float64
	Numbers []int // the number of each run; nil counts from 1
	Bound   bool  // the bar is a reference, such as the baseline, and is drawn gray
}

// number returns the number of the run Runs[i].
func (b Bar) number(i int) int {
	if i < len(b.Numbers) {
		return b.Numbers[i]
	}
	return i + 1
}

// BarPanel is a group of bars with its own scale.
type BarPanel struct {
	Title string
	Bars  []Bar
}

// Bars draws labeled bars with a dot per run.
func Bars(name, title, unit string, panels []BarPanel) Figure {
	d := drawing.NewData("One bar per arm. ", "panel", "arm", "run", "value")
	// The padding leaves space for the values.
	rows := drawing.Rows{X: drawing.Axis{Label: unit, Unit: drawing.Count, Pad: .25}, OwnX: true, Lane: 18, Gap: 10}
	for _, p := range panels {
		var panel drawing.RowPanel
		series := 0
		for _, b := range p.Bars {
			d.Sayf("%s: %s. ", b.Label, format.Significant(b.Value))
			d.Row(p.Title, b.Label, "all", b.Value)
			for i, value := range b.Runs {
				d.Row(p.Title, b.Label, b.number(i), value)
			}

			t := drawing.Muted
			if !b.Bound {
				t = drawing.ArmTint(series, b.Label)
				series++
			}

			var lane drawing.Lane
			lane.AddRange(drawing.Style{Tint: t, Box: true, Alpha: .4}, 0, b.Value)
			lane.Add(dot(t, 2.5, 1), b.Runs...)
			value := format.Significant(b.Value)
			panel.Rows = append(panel.Rows, drawing.Row{Label: b.Label, Value: value, Lanes: []drawing.Lane{lane}})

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
