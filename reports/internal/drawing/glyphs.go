package drawing

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Diamond is a glyph: an unfilled diamond.
type Diamond struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (Diamond) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	c.SetLineStyle(draw.LineStyle{Color: style.Color, Width: 1.25})
	var path vg.Path
	path.Move(vg.Point{X: at.X, Y: at.Y + r})
	path.Line(vg.Point{X: at.X + r, Y: at.Y})
	path.Line(vg.Point{X: at.X, Y: at.Y - r})
	path.Line(vg.Point{X: at.X - r, Y: at.Y})
	path.Close()
	c.Stroke(path)
}

// ArrowDown is a glyph: a triangle that marks a fault.
type ArrowDown struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (ArrowDown) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	c.FillPolygon(style.Color, []vg.Point{
		{X: at.X - 4, Y: at.Y + 4}, {X: at.X + 4, Y: at.Y + 4}, {X: at.X, Y: at.Y - 4},
	})
}

// upright is a glyph: a short vertical line.
type upright struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (upright) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, pt vg.Point) {
	c.StrokeLine2(draw.LineStyle{Color: style.Color, Width: 2}, pt.X, pt.Y-style.Radius, pt.X, pt.Y+style.Radius)
}

// Cross is a glyph: a bold diagonal cross.
type Cross struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (Cross) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius
	line := draw.LineStyle{Color: style.Color, Width: 2}
	c.StrokeLine2(line, at.X-r, at.Y-r, at.X+r, at.Y+r)
	c.StrokeLine2(line, at.X-r, at.Y+r, at.X+r, at.Y-r)
}
