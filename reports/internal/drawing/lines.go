package drawing

import (
	"cmp"
	"image/color"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Lines draws series against two numeric axes, in panels that share both scales. The legend lists the labeled series
// and reference lines.
type Lines struct {
	X, Y      Axis // the X label appears below the last panel, the Y label above the first
	Panels    []Panel
	Key       []Style   // additional legend entries
	Height    vg.Length // height of each panel
	Columns   int       // panels per row; only a single column adapts to the width of the page
	OwnY      bool      // each panel has its own vertical range
	Markers   bool      // also assign a glyph to each series that has no explicit color
	EndLabels bool      // name each series at its right end instead of in the legend; requires a log x axis
}

// Panel is one plot of [Lines].
type Panel struct {
	Title      string
	Tint       Tint   // title color
	Label      string // y axis label of this panel
	X          *Axis  // if set, overrides the shared x axis; always shows its label
	Series     []Series
	Refs       []Ref
	Marks      []Mark  // drawn below the series
	Strips     []Strip // drawn below the panel; requires a single-column layout
	Attributes string  // extra HTML attributes of the panel's element
}

// Series is a line, a set of dots, a set of boxes, or a combination. If Tint is zero, the color and dash pattern are
// derived from the label. Dots and intervals outside the y range are clamped to it, and lines are clipped.
type Series struct {
	Style
	Points []Point
	Boxes  []Box
	Names  []string // a label for each point, or nil
	Band   float64  // if positive, the intervals are drawn as a band of this opacity instead of as error bars
	Dense  bool     // draw the points as small squares and merge nearby ones, for large data sets
}

// Add appends a point without an interval.
func (s *Series) Add(x, y float64) { s.AddInterval(x, y, math.NaN(), math.NaN()) }

// AddInterval appends a point with an interval.
func (s *Series) AddInterval(x, y, low, high float64) {
	s.Points = append(s.Points, Point{X: x, Y: y, Low: low, High: high})
}

// Strip is a labeled bar of segments that shares the x axis of the panel above it.
type Strip struct {
	Label    string
	Segments []Segment
}

// Segment is a part of a strip. Its name is shown if it fits.
type Segment struct {
	From, To float64
	Name     string
	Fill     color.Color
}

// Figure returns the chart as a [Figure]. It appends the first and last value of each series to the alt text. The CSV
// data has one row per point, with the columns panel, series, x, y, low and high, followed by the unit and the bound of
// x and of y. The arguments series and x set the names of those two columns.
func (l Lines) Figure(name, title, alt, series, x string) Figure {
	d := NewData(alt, "panel", series, x, "y", "low", "high", "x_unit", "y_unit", "x_bound", "y_bound")
	for _, p := range l.Panels {
		d.Alt += strings.TrimSuffix(" "+p.Title+":", " :")
		for _, s := range p.Series {
			seen := s.measured()
			for _, pt := range seen {
				d.Row(p.Title, s.Label, pt.X, pt.Y, NumberOrNone(pt.Low), NumberOrNone(pt.High),
					l.X.symbol(), l.Y.symbol(), pt.XBound, pt.YBound)
			}
			if n := len(seen); n > 0 {
				d.Sayf(" %s from %s to %s.", s.Label, Format(l.Y.Unit, seen[0].Y), Format(l.Y.Unit, seen[n-1].Y))
			}
		}
	}
	return d.Figure(name, title, l.Draw)
}

// measured returns the points whose Y is not NaN.
func (s Series) measured() []Point {
	return slices.DeleteFunc(slices.Clone(s.Points), func(pt Point) bool { return math.IsNaN(pt.Y) })
}

// Draw adds the legend and the panels to a sheet.
func (l Lines) Draw(s *Sheet) {
	l.Panels = l.styled()
	s.Key(l.key()...)
	s.Label(l.Y.Label)
	l.Y.Count = cmp.Or(l.Y.Count, 4)
	xs, ys := extent(l.Panels...)
	sharedX := l.X.Fit(xs...)
	sharedY := l.Y.Fit(ys...)
	columns := min(len(l.Panels), max(1, l.Columns))
	var titles []string
	var plots []*plot.Plot
	for i, panel := range l.Panels {
		x := sharedX
		y := sharedY
		if i+columns < len(l.Panels) { // not the bottom panel of its column
			x.Label = ""
		}

		xs, ys := extent(panel)
		if panel.X != nil {
			x = panel.X.Fit(xs...)
		}
		if l.OwnY {
			y = l.Y.Fit(ys...)
		}
		if l.EndLabels {
			x.Max = endForLabels(x, panel, (s.Width-2*Margin)/vg.Length(columns))
		}

		p := panel.plot(x, y, l.EndLabels)
		if columns > 1 {
			titles, plots = append(titles, panel.Title), append(plots, p)
			continue
		}
		if panel.Title != "" || panel.Label != "" {
			s.Gap(4)
		}

		s.Heading(panel.Title, panel.Tint)
		s.Label(panel.Label)
		s.panel(p, cmp.Or(l.Height, 220), panel.Attributes)
		for _, strip := range panel.Strips {
			strip.draw(s, x)
		}
	}

	s.inColumns(titles, plots, columns, cmp.Or(l.Height, 220))
}

// styled returns a copy of the panels in which every series without a color has a default style.
func (l Lines) styled() []Panel {
	var labels []string
	panels := slices.Clone(l.Panels)
	for i := range panels {
		panels[i].Series = slices.Clone(panels[i].Series)
		for _, s := range panels[i].Series {
			if s.Tint == 0 && !slices.Contains(labels, s.Label) {
				labels = append(labels, s.Label)
			}
		}
	}

	for _, p := range panels {
		for i := range p.Series {
			if s := &p.Series[i]; s.Tint == 0 {
				at := slices.Index(labels, s.Label)
				pattern := patternOf(labels, at)
				s.Tint, s.Dash = ArmTint(at, s.Label), SeriesDash(pattern)
				if l.Markers {
					s.Glyph = SeriesGlyph(pattern)
					s.Width = 1.75
				}
			}
		}
	}

	return panels
}

// patternOf returns the index of the dash pattern and glyph for label i. Labels that share a color get different
// indexes.
func patternOf(labels []string, i int) int {
	var same []int
	for j, label := range labels {
		if ArmTint(j, label) == ArmTint(i, labels[i]) {
			same = append(same, j)
		}
	}
	if len(same) > 1 {
		return slices.Index(same, i)
	}
	return i
}

func (l Lines) key() (key []Style) {
	for _, p := range l.Panels {
		for _, s := range p.Series {
			if len(s.Points) == 1 && s.Glyph != nil { // a single point has no line
				s.Width = 0
			}
			if !l.EndLabels {
				key = append(key, s.Style)
			}
		}
	}

	key = append(key, l.Key...)
	for _, p := range l.Panels {
		for _, s := range p.Series {
			for _, pt := range s.measured() {
				key = append(key, boundKey(pt.YBound, upwards), boundKey(pt.XBound, rightwards))
			}
		}
		for _, r := range p.Refs {
			key = append(key, r.Style)
		}
	}
	return key
}

// extent returns the values that the axes of the panels must cover.
func extent(panels ...Panel) (xs, ys []float64) {
	for _, p := range panels {
		for _, s := range p.Series {
			for _, pt := range s.Points {
				xs, ys = append(xs, pt.X), append(ys, pt.Y, pt.Low, pt.High)
			}
			for _, b := range s.Boxes {
				xs, ys = append(xs, b.Left, b.Right), append(ys, b.Bottom, b.Top)
			}
		}

		for _, r := range p.Refs {
			if r.Level {
				ys = append(ys, r.values()...)
			} else {
				xs = append(xs, r.values()...)
			}
		}
	}

	return xs, ys
}

func (panel Panel) plot(x, y Axis, endLabels bool) *plot.Plot {
	p := newFrame(x, y)
	addBackground(p, x, y, panel.Refs)
	for _, m := range panel.Marks {
		p.Add(m)
	}

	var series []Series
	for _, s := range panel.Series {
		s = s.within(x, y)
		series = append(series, s)
		if s.Band > 0 { // add bands first, so that they are drawn below all lines
			p.Add(area(s.Points, s.Tint.Alpha(s.Band)))
		}
	}

	for _, s := range series {
		p.Add(boxes(s.Boxes, s.color()))
		if s.Dense {
			p.Add(Mark(s.drawDense))
			continue
		}
		if s.hasLine() {
			p.Add(line(s.Points, s.line()))
		}
		p.Add(s.dots(y))
	}

	p.Add(pointLabels(series, y))
	if endLabels {
		p.Add(endNames(series))
	}
	return p
}

// within returns a copy of the series with its values adjusted to the axes and its intervals clamped to the y range.
func (s Series) within(x, y Axis) Series {
	s.Points, s.Boxes = slices.Clone(s.Points), slices.Clone(s.Boxes)
	for i, pt := range s.Points {
		if math.IsNaN(pt.X) || math.IsInf(pt.X, 0) {
			pt.X, pt.Y = x.Min, math.NaN()
		}
		pt.X, pt.Y = x.mappable(pt.X), y.mappable(pt.Y)
		pt.Low, pt.High = y.clamp(pt.Low), y.clamp(pt.High)
		s.Points[i] = pt
	}
	for i, b := range s.Boxes {
		s.Boxes[i] = Box{x.clamp(b.Left), x.clamp(b.Right), y.clamp(b.Bottom), y.clamp(b.Top)}
	}
	return s
}

// dots draws the error bars and then the point glyphs on top of them.
func (s Series) dots(yAxis Axis) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		points := slices.DeleteFunc(s.measured(), func(pt Point) bool { return x(pt.X) < c.Min.X-1 || x(pt.X) > c.Max.X+1 })
		for _, pt := range points {
			if s.Band == 0 && pt.High > pt.Low {
				const half = vg.Length(2.5)
				pos := x(pt.X)
				down := y(pt.Low)
				up := y(pt.High)
				style := s.Tint.Line(1.25)
				c.StrokeLine2(style, pos, down, pos, up)
				c.StrokeLine2(style, pos-half, down, pos+half, down)
				c.StrokeLine2(style, pos-half, up, pos+half, up)
			}
		}

		for _, pt := range points {
			at := vg.Point{X: x(pt.X), Y: y(yAxis.clamp(pt.Y))}
			c.DrawGlyphNoClip(s.glyph(), at)
			drawBound(c, s.Tint, at, pt.XBound, rightwards)
			drawBound(c, s.Tint, at, pt.YBound, upwards)
		}
	}
}

// drawDense snaps the points to a grid and draws one square per occupied cell. Each square is a short, thick line,
// which takes half as much SVG markup as a rectangle.
func (s Series) drawDense(c *draw.Canvas, x, y func(float64) vg.Length) {
	const size, cell = 2.2, 2.8
	seen := map[[2]int]bool{}
	var path vg.Path
	for _, pt := range s.Points {
		at := vg.Point{X: x(pt.X), Y: y(pt.Y)}
		if in := [2]int{int(at.X / cell), int(at.Y / cell)}; c.ContainsX(at.X) && !pt.undrawable() && !seen[in] {
			seen[in] = true
			path.Move(vg.Point{X: at.X - size/2, Y: at.Y})
			path.Line(vg.Point{X: at.X + size/2, Y: at.Y})
		}
	}

	if len(path) > 0 {
		c.SetLineStyle(draw.LineStyle{Color: s.color(), Width: size})
		c.Stroke(path)
	}
}

// draw adds the strip, unless it has no segments.
func (strip Strip) draw(s *Sheet, axis Axis) {
	if len(strip.Segments) == 0 {
		return
	}

	p := Bare(axis.Min, axis.Max)
	text := centred(Ink, TextSize-2, false, draw.XCenter)
	for _, one := range strip.Segments {
		p.Add(boxes([]Box{{one.From, one.To, 0, 1}}, one.Fill), Mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
			left := x(axis.clamp(one.From))
			right := x(axis.clamp(one.To))
			if right-left > text.Width(one.Name)+4 {
				c.FillText(text, vg.Point{X: (left + right) / 2, Y: y(.5)}, one.Name)
			}
		}))
	}

	s.Label(strip.Label)
	s.Panel(p, 20)
}

// undrawable reports whether the point's value has no position on an axis.
func (pt Point) undrawable() bool { return math.IsNaN(pt.Y) || math.IsInf(pt.Y, 0) }
