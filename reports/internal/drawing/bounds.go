package drawing

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
)

// arrow is a glyph that points from a bound towards the true value.
type arrow struct {
	direction vg.Point  // of length 1
	shift     vg.Length // from the bound to the middle of the arrow
}

// The directions in which the values of an axis grow.
var (
	rightwards = vg.Point{X: 1}
	upwards    = vg.Point{Y: 1}
)

// arrowHalf is half of the length of an arrow. A whole one fits into a line of the legend.
const arrowHalf = vg.Length(6)

// DrawGlyph implements draw.GlyphDrawer.
func (a arrow) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	along := func(length vg.Length) vg.Point { return at.Add(a.direction.Scale(a.shift + length)) }
	across := vg.Point{X: a.direction.Y, Y: a.direction.X}.Scale(3.5)

	c.StrokeLines(draw.LineStyle{Color: style.Color, Width: 1.5}, []vg.Point{along(-arrowHalf), along(0)})
	c.FillPolygon(style.Color, []vg.Point{along(0).Add(across), along(arrowHalf), along(0).Sub(across)})
}

func arrowOf(bound result.Limit, axis vg.Point) arrow {
	if bound == result.AtMost {
		return arrow{direction: axis.Scale(-1)}
	}
	return arrow{direction: axis}
}

// drawBound marks the value at a position, unless it is exact.
func drawBound(c *draw.Canvas, t Tint, at vg.Point, bound result.Limit, axis vg.Point) {
	if bound != result.Exact {
		glyph := arrowOf(bound, axis)
		glyph.shift = arrowHalf + 1
		c.DrawGlyphNoClip(Style{Tint: t, Glyph: glyph}.glyph(), at)
	}
}

// boundKey returns the legend entry of a bound. That of an exact value has no label, so the legend omits it.
func boundKey(bound result.Limit, axis vg.Point) Style {
	if bound == result.Exact {
		return Style{}
	}
	return Style{Label: string(bound) + " bound", Tint: Muted, Glyph: arrowOf(bound, axis)}
}
