package plot

import (
	"image/color"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// gridSeam is the margin on each side of a cell.
const gridSeam = vg.Length(1)

// gridPlot returns an empty plot with a cell for each combination of two settings.
func gridPlot(o ConfigOptions) *plot.Plot {
	p := newPlot()
	p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = 0, float64(len(o.Across.Values)), 0, float64(len(o.Up.Values))
	p.X.Tick.Marker, p.Y.Tick.Marker = middles(o.Across.Values), middles(o.Up.Values)
	p.X.Tick.Length, p.X.LineStyle.Width = 0, 0
	return p
}

// fillCell fills a cell, or hatches it if it is invalid.
func fillCell(p *plot.Plot, across, up int, fill color.Color, void bool) {
	p.Add(mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
		box := vg.Rectangle{
			Min: vg.Point{X: x(float64(across)) + gridSeam, Y: y(float64(up)) + gridSeam},
			Max: vg.Point{X: x(float64(across)+1) - gridSeam, Y: y(float64(up)+1) - gridSeam},
		}
		if void {
			fill = shade.light
		}
		c.FillPolygon(fill, []vg.Point{
			box.Min, {X: box.Max.X, Y: box.Min.Y}, box.Max, {X: box.Min.X, Y: box.Max.Y},
		})
		if void {
			c.SetLineStyle(draw.LineStyle{Color: rule.alpha(.5), Width: 1})
			c.Stroke(slants(box, 10))
		}
	}))
}

// slants returns diagonal hatching for a box, with lines step apart.
func slants(box vg.Rectangle, step vg.Length) vg.Path {
	var path vg.Path
	size := box.Size()
	for from := step - size.Y; from < size.X; from += step { // from is the line's x offset at the bottom edge
		left, right := max(from, 0), min(from+size.Y, size.X)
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
		Min: vg.Point{X: at.X - keyMark/2, Y: at.Y - 5}, Max: vg.Point{X: at.X + keyMark/2, Y: at.Y + 5},
	}, 5))
}

// cellText draws text in the centre of a cell, with notes below it.
func cellText(across, up int, text string, notes []string, size vg.Length, bold bool) mark {
	return func(canvas *draw.Canvas, x, y func(float64) vg.Length) {
		value, small := textStyle(ink, size, bold), textStyle(ink, textSize-2, false)
		value.XAlign, value.YAlign, small.XAlign, small.YAlign = draw.XCenter, draw.YCenter, draw.XCenter, draw.YCenter
		const lineHeight = (textSize - 2) * 1.25
		at := vg.Point{X: x(float64(across) + .5), Y: y(float64(up)+.5) + lineHeight*vg.Length(len(notes))/2}
		if len(notes) == 0 {
			at.Y += value.FontExtents().Descent // align with the library's axis labels
		}
		canvas.FillText(value, at, text)
		at.Y -= size/2 + lineHeight/2 + 1
		for _, note := range notes {
			canvas.FillText(small, at, note)
			at.Y -= lineHeight
		}
	}
}
