package plot

import (
	"cmp"
	"fmt"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// SystemLine is one line in a [Concurrency] chart. If Reference is set, the line is drawn dashed and uncolored.
type SystemLine struct {
	Label     string
	Reference bool
	Points    []PanelPoint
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
	l.X.Unit, l.X.Symbol = drawing.Count, "clients"
	styles := map[string]drawing.Style{}
	next := 0
	var measured plot.ConstantTicks
	for _, p := range panels {
		panel := drawing.Panel{Title: p.Title}
		for _, line := range p.Lines {
			style, known := styles[line.Label]
			if !known && line.Reference {
				style = drawing.Style{Tint: drawing.Ink, Dash: []vg.Length{5, 4}, Glyph: draw.CrossGlyph{}}
			} else if !known {
				style = drawing.Style{Tint: drawing.ArmTint(next, line.Label), Glyph: drawing.SeriesGlyph(next)}
				if next >= 6 { // the six colors repeat, so vary the dash pattern
					style.Dash = drawing.SeriesDash(1 + next/6)
				}
				next++
			}

			style.Label = line.Label
			style.Width = 1.75
			style.Radius = 2.8
			styles[line.Label] = style
			panel.Series = append(panel.Series, drawing.Series{Style: style, Points: line.Points})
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
