package drawing

import (
	"cmp"
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Grid is a heat map with one cell for each combination of two settings. All panels use the same color scale. They are
// placed side by side, or stacked on a narrow screen.
type Grid struct {
	Across, Up []string // the labels of the columns and the rows
	Label      string   // x axis label
	Panels     []GridPanel
	Key        []Style
	Row        vg.Length // height of a row
	TextSize   vg.Length
}

// GridPanel is one plot of a [Grid].
type GridPanel struct {
	Title string
	Cells []Cell
}

// Cell is the cell at the zero-based position (Across, Up).
type Cell struct {
	Across, Up int
	Value      float64     // selects the shade: a darker cell has a larger value
	Fill       color.Color // if set, overrides the shade
	Text       string
	Notes      []string // small lines below the text
	Detail     string   // an additional note, omitted if it does not fit
	Bold       bool
	Void       bool // marks an invalid measurement; the cell is hatched
}

// Draw adds the legend and the panels to a sheet.
func (g Grid) Draw(s *Sheet) {
	key := slices.Clone(g.Key)
	least := math.Inf(1)
	most := 0.0
	for _, panel := range g.Panels {
		for _, c := range panel.Cells {
			least = min(least, c.Value)
			most = max(most, c.Value)
			if c.Void {
				key = append(key, Style{Label: "not valid", Tint: Rule, Glyph: hatchGlyph{}})
			}
		}
	}

	s.Key(key...)
	var titles []string
	var plots []*plot.Plot
	for _, panel := range g.Panels {
		p := newFrame(Axis{Label: g.Label, Max: float64(len(g.Across)), Ticks: middles(g.Across)},
			Axis{Max: float64(len(g.Up)), Ticks: middles(g.Up)})
		p.X.Tick.Length = 0
		p.X.LineStyle.Width = 0
		for _, c := range panel.Cells {
			if c.Fill == nil {
				c.Fill = Purple.Alpha(opacity(c.Value, least, most))
			}
			p.Add(c.mark(cmp.Or(g.TextSize, TextSize)))
		}
		titles, plots = append(titles, panel.Title), append(plots, p)
	}

	height := g.Row*vg.Length(len(g.Up)) + tickLine
	if len(plots) == 1 {
		s.Label(titles[0])
		s.Panel(plots[0], height)
		return
	}

	s.columns(titles, plots, max(2, len(plots)), height)
	s.rows[len(s.rows)-1].html = func() string { return s.beside(titles, plots, height) }
}

// opacity returns the shade of a value, on a log scale or, if the minimum is zero, on a linear scale.
func opacity(value, least, most float64) float64 {
	const palest, darkest = .08, .6 // the opacity range in which text stays readable
	const span = 2                  // the scale covers at least this ratio, so that small differences look small
	if least > 0 {
		return palest + (darkest-palest)*math.Log(value/least)/math.Log(max(most/least, span))
	}
	return palest + (darkest-palest)*value/max(most, 1)
}

// middles returns ticks that place each label at the centre of its cell.
func middles(labels []string) plot.ConstantTicks {
	var ticks plot.ConstantTicks
	for i, label := range labels {
		ticks = append(ticks, plot.Tick{Value: float64(i) + .5, Label: label})
	}
	return ticks
}

// mark returns a Mark that fills the cell and draws its centred text and notes.
func (cell Cell) mark(size vg.Length) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		const seam, lineHeight = 1, (TextSize - 2) * 1.25
		at := vg.Point{X: x(float64(cell.Across) + .5), Y: y(float64(cell.Up) + .5)}
		box := Around(at.X, at.Y, (x(1)-x(0))/2-seam, (y(1)-y(0))/2-seam)
		if cell.Void {
			c.FillPolygon(Shade.Light(), Corners(box)[:4])
			c.SetLineStyle(draw.LineStyle{Color: Rule.Alpha(.5), Width: 1})
			c.Stroke(slants(box, 10))
		} else {
			c.FillPolygon(cell.Fill, Corners(box)[:4])
		}

		value := centred(Ink, size, cell.Bold, draw.XCenter)
		small := centred(Ink, TextSize-2, false, draw.XCenter)
		notes := slices.Clip(cell.Notes)
		if cell.Detail != "" && small.Width(cell.Detail) < box.Size().X-2 {
			notes = append(notes, cell.Detail)
		}
		at.Y += lineHeight * vg.Length(len(notes)) / 2
		if len(notes) == 0 {
			at.Y += value.FontExtents().Descent // align with gonum/plot's axis labels
		}

		write(c, value, at, cell.Text)
		at.Y -= size/2 + lineHeight/2 + 1
		for _, note := range notes {
			write(c, small, at, note)
			at.Y -= lineHeight
		}
	}
}

// slants returns diagonal hatching for a box, with a distance of step between the lines.
func slants(box vg.Rectangle, step vg.Length) vg.Path {
	var path vg.Path
	size := box.Size()
	for from := step - size.Y; from < size.X; from += step { // from is the line's x offset at the bottom edge
		left := max(from, 0)
		right := min(from+size.Y, size.X)
		path.Move(vg.Point{X: box.Min.X + left, Y: box.Min.Y + left - from})
		path.Line(vg.Point{X: box.Min.X + right, Y: box.Min.Y + right - from})
	}
	return path
}

// hatchGlyph represents a hatched cell in a legend.
type hatchGlyph struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (hatchGlyph) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	c.SetLineStyle(draw.LineStyle{Color: style.Color, Width: 1})
	c.Stroke(slants(vg.Rectangle{
		Min: vg.Point{X: at.X - keyMark/2, Y: at.Y - 5},
		Max: vg.Point{X: at.X + keyMark/2, Y: at.Y + 5},
	}, 5))
}
