package drawing

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
)

// Mark draws on a plot. x and y convert data coordinates to canvas coordinates.
type Mark func(c *draw.Canvas, x, y func(float64) vg.Length)

// Plot implements plot.Plotter.
func (m Mark) Plot(c draw.Canvas, p *plot.Plot) {
	x, y := p.Transforms(&c)
	m(&c, x, y)
}

// Point is a position in data coordinates. A NaN in Y leaves a gap in a line. Low and High bound an interval around Y,
// and are NaN if there is no interval.
type Point struct {
	X, Y, Low, High float64
	XBound, YBound  result.Limit // a bound gets an arrow towards the true value
}

// Box is a rectangle in data coordinates.
type Box struct{ Left, Right, Bottom, Top float64 }

// Ref is a vertical reference line at x = At. If Box is set, a shaded band is drawn instead, from At to To. Text is
// drawn inside the panel.
type Ref struct {
	Style
	At, To float64
	Text   string
	Level  bool // draw a horizontal line at y = At instead
	Right  bool // with Level, draw Text below the right end of the line
}

// Band returns a shaded range of the x axis.
func Band(from, to float64, text string) Ref {
	return Ref{Tint: Shade, Box: true, At: from, To: to, Text: text}
}

// Dashed returns a thin dashed reference line.
func Dashed(at float64, t Tint, text string) Ref {
	return Ref{Tint: t, Width: 1, Dash: []vg.Length{3, 3}, At: at, Text: text}
}

// values returns the values that the reference's axis must cover.
func (r Ref) values() []float64 {
	if r.Box {
		return []float64{r.At, r.To}
	}
	return []float64{r.At}
}

// addBackground adds, from back to front, the bands, the grid lines, and the reference lines with their labels.
func addBackground(p *plot.Plot, xAxis, yAxis Axis, refs []Ref) {
	for _, r := range refs {
		if r.Box {
			p.Add(boxes([]Box{{xAxis.clamp(r.At), xAxis.clamp(r.To), yAxis.Min, yAxis.Max}}, r.color()))
		}
	}

	g := plotter.NewGrid()
	g.Horizontal, g.Vertical = Faint.Line(.75), Faint.Line(.75)
	if yAxis.NoGrid {
		g.Horizontal.Width = 0
	}
	if xAxis.NoGrid {
		g.Vertical.Width = 0
	}

	p.Add(g)
	for _, r := range refs {
		if r.Box {
			r.At = xAxis.clamp(r.At)
			r.Tint = Muted
		}
		if r.Level {
			p.Add(Mark(r.drawLevel))
		} else if r.At == xAxis.clamp(r.At) {
			p.Add(Mark(r.drawVertical))
		}
	}
}

// drawVertical draws a full-height line with its label at the top right, or at the top left if it would not fit.
func (r Ref) drawVertical(c *draw.Canvas, x, _ func(float64) vg.Length) {
	pos := x(r.At)
	text := Text(r.Tint, TextSize-1, false)
	if !r.Box {
		c.StrokeLine2(r.line(), pos, c.Min.Y, pos, c.Max.Y)
	}
	place := vg.Point{X: pos + 4, Y: c.Max.Y - 2}
	if place.X+text.Width(r.Text) > c.Max.X {
		place.X = pos - 4
		text.XAlign = draw.XRight
	}
	write(c, text, place, r.Text)
}

func (r Ref) drawLevel(c *draw.Canvas, _, y func(float64) vg.Length) {
	pos := y(r.At)
	text := Text(r.Tint, TextSize-1, false)
	c.StrokeLine2(r.line(), c.Min.X, pos, c.Max.X, pos)
	if r.Right {
		text.XAlign = draw.XRight
		write(c, text, vg.Point{X: c.Max.X - 3, Y: pos - 3}, r.Text)
		return
	}
	text.YAlign = draw.YBottom
	write(c, text, vg.Point{X: c.Min.X + 3, Y: pos + 2}, r.Text)
}

// write draws text. Empty text adds no element.
func write(c *draw.Canvas, style draw.TextStyle, at vg.Point, text string) {
	if text != "" {
		c.FillText(style, at, text)
	}
}

// centred returns the style of text that is centred vertically.
func centred(t Tint, size vg.Length, bold bool, align draw.XAlignment) draw.TextStyle {
	style := Text(t, size, bold)
	style.XAlign = align
	style.YAlign = draw.YCenter
	return style
}

// segments splits points into contiguous runs, dropping the points for which gap returns true.
func segments(points []Point, gap func(Point) bool) (all [][]Point) {
	for len(points) > 0 {
		end := slices.IndexFunc(points, gap)
		if end < 0 {
			return append(all, points)
		}
		if end > 0 {
			all = append(all, points[:end])
		}
		points = points[end+1:]
	}
	return all
}

// line connects points with a line. A NaN or infinite Y leaves a gap, and an isolated point is drawn as a dot.
func line(points []Point, style draw.LineStyle) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		for _, segment := range segments(points, Point.undrawable) {
			var path []vg.Point
			for _, pt := range segment {
				path = append(path, vg.Point{X: x(pt.X), Y: y(pt.Y)})
			}
			if len(path) == 1 {
				c.DrawGlyph(draw.GlyphStyle{Color: style.Color, Radius: style.Width * .8, Shape: draw.CircleGlyph{}}, path[0])
			} else {
				c.StrokeLines(style, c.ClipLinesXY(path)...)
			}
		}
	}
}

// area fills the region between the Low and High of points. It leaves a gap where either is NaN.
func area(points []Point, fill color.Color) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		for _, segment := range segments(points, func(pt Point) bool { return math.IsNaN(pt.Low + pt.High) }) {
			outline := make([]vg.Point, 2*len(segment))
			for i, pt := range segment {
				outline[i] = vg.Point{X: x(pt.X), Y: y(pt.High)}
				outline[len(outline)-1-i] = vg.Point{X: x(pt.X), Y: y(pt.Low)}
			}
			if len(segment) > 1 {
				c.FillPolygon(fill, c.ClipPolygonXY(outline))
			}
		}
	}
}

// boxes fills rectangles as one path, which keeps the file small.
func boxes(all []Box, fill color.Color) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		var path vg.Path
		for _, b := range all {
			left := max(x(b.Left), c.Min.X)
			right := min(x(b.Right), c.Max.X)
			bottom := max(y(b.Bottom), c.Min.Y)
			top := min(y(b.Top), c.Max.Y)
			if right > left && top > bottom {
				path = append(path, vg.Rectangle{Min: vg.Point{X: left, Y: bottom}, Max: vg.Point{X: right, Y: top}}.Path()...)
			}
		}
		if len(path) > 0 {
			c.SetColor(fill)
			c.Fill(path)
		}
	}
}

// Around returns the rectangle that extends dx and dy to each side of a point.
func Around(x, y, dx, dy vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: vg.Point{X: x - dx, Y: y - dy}, Max: vg.Point{X: x + dx, Y: y + dy}}
}

// Corners returns the closed outline of a rectangle.
func Corners(r vg.Rectangle) []vg.Point {
	return []vg.Point{r.Min, {X: r.Max.X, Y: r.Min.Y}, r.Max, {X: r.Min.X, Y: r.Max.Y}, r.Min}
}
