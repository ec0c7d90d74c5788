package plot

import (
	"gonum.org/v1/plot/vg"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// PanelSeries is one line in a panel. Colours and dash patterns are assigned in the order in which labels first appear.
type PanelSeries struct {
	Label  string
	Points []PanelPoint
}

// Panel is one of several plots that share both scales.
type Panel struct {
	Title  string
	Series []PanelSeries
}

// PanelOptions describes the content of [Panels].
type PanelOptions struct {
	Name, Title, Alt string
	XLabel, YLabel   string
	X, Y             Unit
	Columns          int // number of columns on a wide page
}

func (o PanelOptions) lines(height vg.Length) drawing.Lines {
	return drawing.Lines{
		X:       drawing.Axis{Label: o.XLabel, Unit: o.X, Log: true, Ends: drawing.Tight, Pad: .4},
		Y:       drawing.Axis{Label: o.YLabel, Unit: o.Y, Log: true},
		Columns: o.Columns,
		Height:  height,
		Markers: true,
	}
}

// Panels draws small multiples on shared log scales.
func Panels(o PanelOptions, panels []Panel) Figure {
	l := o.lines(185)
	if len(panels) == 1 {
		l.Height = 265
	}
	for _, p := range panels {
		panel := drawing.Panel{Title: p.Title}
		for _, s := range p.Series {
			panel.Series = append(panel.Series, drawing.Series{Label: s.Label, Points: s.Points})
		}
		l.Panels = append(l.Panels, panel)
	}
	return l.Figure(o.Name, o.Title, o.Alt, "series", "x")
}
