package plot

import (
	"cmp"
	"fmt"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/internal/view/chart"
)

// PanelPoint is a measured point (X, Y) with an interval from Low to High around Y. Low and High are NaN if there is no
// interval, and Y is NaN if nothing was measured.
type PanelPoint = chart.Point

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

func (o PanelOptions) lines(height vg.Length) chart.Lines {
	return chart.Lines{
		X:       chart.Axis{Label: o.XLabel, Unit: o.X, Log: true, Ends: chart.Tight, Pad: .4},
		Y:       chart.Axis{Label: o.YLabel, Unit: o.Y, Log: true},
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
		panel := chart.Panel{Title: p.Title}
		for _, s := range p.Series {
			panel.Series = append(panel.Series, chart.Series{Style: chart.Style{Label: s.Label}, Points: s.Points})
		}
		l.Panels = append(l.Panels, panel)
	}
	return l.Figure(o.Name, o.Title, o.Alt, "series", "x")
}

// SystemLine is one line in a [Concurrency] chart. If Bound is set, the line is a reference and is drawn dashed and
// uncoloured.
type SystemLine struct {
	Label  string
	Bound  bool
	Points []PanelPoint
}

// SystemPanel is one of several plots that share both scales.
type SystemPanel struct {
	Title string
	Lines []SystemLine
}

// Concurrency plots metrics of several systems against the number of concurrent clients, on log-log axes. Each line is
// labeled at its right end. Colours are assigned to the non-reference lines in the order in which their labels first
// appear.
func Concurrency(o PanelOptions, panels []SystemPanel) Figure {
	l := o.lines(255)
	styles := map[string]chart.Style{}
	next := 0
	var measured plot.ConstantTicks
	for _, p := range panels {
		panel := chart.Panel{Title: p.Title}
		for _, line := range p.Lines {
			style, known := styles[line.Label]
			if !known && line.Bound {
				style = chart.Style{Tint: chart.Ink, Dash: []vg.Length{5, 4}, Glyph: draw.CrossGlyph{}}
			} else if !known {
				style = chart.Style{Tint: chart.ArmTint(next, line.Label), Glyph: chart.SeriesGlyph(next)}
				if next >= 6 { // the six colors repeat, so vary the dash pattern
					style.Dash = chart.SeriesDash(1 + next/6)
				}
				next++
			}

			style.Label = line.Label
			style.Width = 1.75
			style.Radius = 2.8
			styles[line.Label] = style
			panel.Series = append(panel.Series, chart.Series{Style: style, Points: line.Points})
			for _, pt := range line.Points {
				measured = append(measured, plot.Tick{Value: pt.X, Label: fmt.Sprintf("%.0f", pt.X)})
			}
		}

		l.Panels = append(l.Panels, panel)
	}

	slices.SortFunc(measured, func(a, b plot.Tick) int { return cmp.Compare(a.Value, b.Value) })
	l.X.Ticks = slices.Compact(measured)
	l.EndLabels = true
	return l.Figure(o.Name, o.Title, o.Alt, "system", "proposers")
}
