package plot

import (
	"fmt"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// ConfigOptions names the two settings on the axes of a [ConfigMap].
type ConfigOptions struct {
	Name, Title string
	Across, Up  ConfigAxis
}

// ConfigAxis is a setting and its values, in the order in which they are drawn.
type ConfigAxis struct {
	Key    string // column name in the CSV
	Words  string // label in the chart
	Values []string
}

// ConfigPanel is one metric for all pairs of setting values. A pair without a cell was not measured, and stays empty.
type ConfigPanel struct {
	Title string
	Unit  Unit
	Cells []ConfigCell
}

// ConfigCell is the metric at the zero-based position (Across, Up), with the minimum and maximum over its runs.
type ConfigCell struct {
	Across, Up       int
	Value, Low, High float64
}

// configSpan is the minimum ratio that the shades of a panel span, so that small differences look small.
const configSpan = 2

// ConfigMap draws metrics over two settings as shaded cells that show their values.
func ConfigMap(o ConfigOptions, panels []ConfigPanel) Figure {
	f := Figure{
		Name: o.Name, Title: o.Title,
		Alt:  fmt.Sprintf("Heat map with %s as columns and %s as rows. ", o.Across.Words, o.Up.Words),
		rows: [][]string{{"panel", o.Across.Key, o.Up.Key, "value", "low", "high"}},
	}
	for _, p := range panels {
		least, most := extremes(p.Cells)
		for _, c := range p.Cells {
			f.rows = append(f.rows, []string{p.Title, o.Across.Values[c.Across], o.Up.Values[c.Up], number(c.Value),
				number(c.Low), number(c.High)})
		}
		f.Alt += fmt.Sprintf("%s: from %s at %s to %s at %s. ", p.Title, written(p.Unit, least.Value), o.pair(least),
			written(p.Unit, most.Value), o.pair(most))
	}
	f.compose = func(s *sheet) { composeConfigMap(s, o, panels) }
	return f
}

// pair names the settings of a cell.
func (o ConfigOptions) pair(c ConfigCell) string {
	return fmt.Sprintf("%s %s, %s %s", o.Across.Words, o.Across.Values[c.Across], o.Up.Words, o.Up.Values[c.Up])
}

// extremes returns the cells with the minimum and the maximum.
func extremes(cells []ConfigCell) (least, most ConfigCell) {
	least.Value, most.Value = math.Inf(1), math.Inf(-1)
	for _, c := range cells {
		if c.Value < least.Value {
			least = c
		}
		if c.Value > most.Value {
			most = c
		}
	}
	return least, most
}

// configAlpha returns the opacity for a value, on a log scale.
func configAlpha(value, least, most float64) float64 {
	const palest, darkest = .05, .55 // the range in which text stays readable
	return palest + (darkest-palest)*math.Log(value/least)/math.Log(max(most/least, configSpan))
}

func composeConfigMap(s *sheet, o ConfigOptions, panels []ConfigPanel) {
	s.label(fmt.Sprintf("rows: %s; columns: %s", o.Up.Words, o.Across.Words))
	s.grid(len(panels), 1, 46*vg.Length(len(o.Up.Values))+46, func(i int) (string, *plot.Plot) {
		return panels[i].Title, configPlot(o, panels[i])
	})
}

func configPlot(o ConfigOptions, panel ConfigPanel) *plot.Plot {
	p := gridPlot(o)
	p.X.Label.Text = o.Across.Words
	least, most := extremes(panel.Cells)
	for _, c := range panel.Cells {
		x, y := float64(c.Across), float64(c.Up)
		const seam = .02
		p.Add(rectangle(x+seam, x+1-seam, y+seam, y+1-seam, purple.alpha(configAlpha(c.Value, least.Value, most.Value))))
		p.Add(configText(panel.Unit, c))
	}
	return p
}

// middles puts a label in the middle of each cell.
func middles(labels []string) plot.ConstantTicks {
	var ticks plot.ConstantTicks
	for i, label := range labels {
		ticks = append(ticks, plot.Tick{Value: float64(i) + .5, Label: label})
	}
	return ticks
}

// configText writes a cell's value and, if it fits, the range of its runs.
func configText(u Unit, c ConfigCell) mark {
	return func(canvas *draw.Canvas, x, y func(float64) vg.Length) {
		middle := vg.Point{X: x(float64(c.Across) + .5), Y: y(float64(c.Up) + .5)}
		width := x(float64(c.Across)+1) - x(float64(c.Across))
		value, runs := textStyle(ink, textSize+1, true), textStyle(ink, textSize-2, false)
		value.XAlign, value.YAlign, runs.XAlign, runs.YAlign = draw.XCenter, draw.YCenter, draw.XCenter, draw.YCenter
		span := written(u, c.Low) + "–" + written(u, c.High)
		if c.Low < c.High && runs.Width(span) < width-4 {
			canvas.FillText(runs, vg.Point{X: middle.X, Y: middle.Y - 9}, span)
			middle.Y += 7
		}
		canvas.FillText(value, middle, written(u, c.Value))
	}
}
