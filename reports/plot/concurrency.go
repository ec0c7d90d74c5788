package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// SystemLine is a line of [Concurrency]. With Bound, it is a reference line, drawn dashed and without a colour.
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

// Concurrency plots metrics of several systems against the number of proposers, on log-log axes. Each line is labelled
// at its right end. Its colour follows from its position among the non-reference lines of the first panel that has it.
func Concurrency(o PanelOptions, panels []SystemPanel) Figure {
	var all []Panel
	for _, p := range panels {
		all = append(all, plainPanel(p))
	}
	f := Figure{
		Name: o.Name, Title: o.Title, Alt: o.Alt,
		rows: seriesRows(all, "panel", "system", "proposers", "y", "low", "high"),
	}
	for _, p := range all {
		f.Alt += describeSeries(p, func(y float64) string { return written(o.Y, y) })
	}
	f.compose = func(s *sheet) { composeConcurrency(s, o, panels, all) }
	return f
}

func plainPanel(p SystemPanel) Panel {
	plain := Panel{Title: p.Title}
	for _, l := range p.Lines {
		plain.Series = append(plain.Series, PanelSeries{Label: l.Label, Points: l.Points})
	}
	return plain
}

// systemLook is the style of a system in all panels.
type systemLook struct {
	tint  tint
	dash  []vg.Length
	glyph draw.GlyphDrawer
}

// systemLooks assigns the styles. After six systems the colours repeat with other dashes and glyphs.
func systemLooks(panels []SystemPanel) map[string]systemLook {
	looks := map[string]systemLook{}
	next := 0
	for _, p := range panels {
		for _, l := range p.Lines {
			if _, known := looks[l.Label]; known {
				continue
			}
			if l.Bound {
				looks[l.Label] = systemLook{tint: ink, dash: []vg.Length{5, 4}, glyph: draw.CrossGlyph{}}
				continue
			}
			look := systemLook{tint: armTint(next, l.Label), glyph: seriesGlyph(next)}
			if again := next / 6; again > 0 {
				look.dash = seriesDash(1 + again)
			}
			looks[l.Label] = look
			next++
		}
	}
	return looks
}

func composeConcurrency(s *sheet, o PanelOptions, panels []SystemPanel, all []Panel) {
	looks := systemLooks(panels)
	xLow, xHigh, yLow, yHigh := panelBounds(all)
	s.label(o.YLabel)
	columns := min(len(panels), max(1, o.Columns))
	s.grid(len(panels), columns, 270, func(i int) (string, *plot.Plot) {
		p := newPlot()
		p.X.Scale, p.Y.Scale = plot.LogScale{}, plot.LogScale{}
		p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = xLow, axisEndForLabels(s, all[i], columns, xLow, xHigh), yLow, yHigh
		p.X.Tick.Marker, p.Y.Tick.Marker = measuredTicks(all), unitTicks(o.Y)
		if i+columns >= len(panels) { // bottom panel of its column
			p.X.Label.Text = o.XLabel
		}
		addGrid(p, true, true)
		for _, l := range panels[i].Lines {
			addSystemLine(p, l, looks[l.Label])
		}
		p.Add(endNames(panels[i].Lines, looks))
		return panels[i].Title, p
	})
}

// axisEndForLabels returns an x axis maximum that leaves space for the labels after the last point.
func axisEndForLabels(s *sheet, p Panel, columns int, low, high float64) float64 {
	style, widest := textStyle(ink, textSize-1, false), vg.Length(0)
	for _, series := range p.Series {
		widest = max(widest, style.Width(series.Label))
	}
	const axis = vg.Length(52) // approximate width of the y axis labels
	width := (s.width-2*margin)/vg.Length(columns) - axis
	share := min(.6, float64((widest+namesGap+4)/width))
	return low * math.Pow(high/1.4*1.06/low, 1/(1-share))
}

// namesGap is the distance between the last points and their labels.
const namesGap = vg.Length(16)

// measuredTicks marks the numbers of proposers that were measured.
func measuredTicks(panels []Panel) plot.TickerFunc {
	var at []float64
	for _, p := range panels {
		for _, series := range p.Series {
			for _, pt := range series.Points {
				at = append(at, pt.X)
			}
		}
	}
	slices.Sort(at)
	at = slices.Compact(at)
	return func(low, high float64) []plot.Tick {
		var ticks []plot.Tick
		for _, x := range at {
			if x >= low && x <= high {
				ticks = append(ticks, plot.Tick{Value: x, Label: fmt.Sprintf("%.0f", x)})
			}
		}
		return ticks
	}
}

func addSystemLine(p *plot.Plot, l SystemLine, look systemLook) {
	var points, dots []point
	for _, pt := range l.Points {
		points = append(points, point{pt.X, pt.Y})
		if math.IsNaN(pt.Y) {
			continue
		}
		dots = append(dots, point{pt.X, pt.Y})
		if pt.Low > 0 && pt.High > pt.Low {
			p.Add(interval(pt.X, pt.Low, pt.High, look.tint.line(1)))
		}
	}
	p.Add(line(points, look.tint.line(1.75, look.dash...)))
	p.Add(glyphs(dots, draw.GlyphStyle{Color: look.tint.light, Radius: 2.8, Shape: look.glyph}))
}

// endName is the label at the end of a line.
type endName struct {
	label     string
	look      systemLook
	end       point
	wanted, y vg.Length
}

// endNames labels the last point of each line, without overlaps.
func endNames(lines []SystemLine, looks map[string]systemLook) mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		var names []endName
		right := vg.Length(0)
		for _, l := range lines {
			for i := len(l.Points) - 1; i >= 0; i-- {
				if pt := l.Points[i]; !math.IsNaN(pt.Y) {
					names = append(names, endName{
						label: l.Label, look: looks[l.Label], end: point{pt.X, pt.Y}, wanted: y(pt.Y), y: y(pt.Y),
					})
					right = max(right, x(pt.X))
					break
				}
			}
		}
		style := textStyle(ink, textSize-1, false)
		spread(names, style.Font.Size*1.15, c.Min.Y+style.Font.Size/2, c.Max.Y-style.Font.Size/2)
		for _, n := range names {
			text := style
			text.YAlign = draw.YCenter
			if n.look.tint != ink {
				text.Color = legible(n.look.tint).light
			}
			from := vg.Point{X: x(n.end.X) + 4, Y: n.wanted}
			c.StrokeLines(n.look.tint.line(.75), []vg.Point{from, {X: right + namesGap - 2, Y: n.y}})
			c.FillText(text, vg.Point{X: right + namesGap, Y: n.y}, n.label)
		}
	}
}

// spread moves overlapping labels apart, within low and high.
func spread(names []endName, height, low, high vg.Length) {
	slices.SortStableFunc(names, func(a, b endName) int { return cmp.Compare(a.wanted, b.wanted) })
	for range 100 { // each iteration halves the remaining overlap
		moved := false
		for i := range names {
			names[i].y = min(max(names[i].y, low+height*vg.Length(i)), high-height*vg.Length(len(names)-1-i))
			if i > 0 && names[i].y-names[i-1].y < height-.01 {
				middle := (names[i].y + names[i-1].y) / 2
				names[i-1].y, names[i].y = middle-height/2, middle+height/2
				moved = true
			}
		}
		if !moved {
			return
		}
	}
}
