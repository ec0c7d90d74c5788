package plot

import (
	"fmt"
	"html"
	"image/color"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/svg"
)

// Size is the width for which a chart was laid out. It no longer has an effect, because [Figure.HTML] fits any width.
type Size int

// Values of Size.
const (
	Wide Size = iota
	Narrow
)

// Sizes returns all sizes.
func Sizes() []Size { return []Size{Wide, Narrow} }

const (
	sheetWidth = vg.Length(860)
	margin     = vg.Length(6)
)

// sheet lays out a chart as rows from top to bottom. Its height grows with each row.
type sheet struct {
	width  vg.Length
	height vg.Length
	rows   []row
}

// row is a strip of the sheet.
type row struct {
	height vg.Length
	draw   func(c draw.Canvas)
	panels []*plot.Plot
	html   func() string // renders the row as responsive HTML; nil if it cannot
	data   string        // extra HTML attributes of the panel's element
}

func newSheet() *sheet { return &sheet{width: sheetWidth, height: 2 * margin} }

func (s *sheet) add(r row) {
	s.rows = append(s.rows, r)
	s.height += r.height
}

func (s *sheet) gap(height vg.Length) {
	s.add(row{height: height, html: func() string { return "" }})
}

// title adds the chart's title, wrapped to the sheet's width.
func (s *sheet) title(title string) { s.text("title", title, textStyle(ink, textSize+2, true), 4) }

// label adds the y axis label above the next panel.
func (s *sheet) label(label string) { s.text("unit", label, textStyle(muted, textSize, false), 4) }

// heading adds a panel's name in the given colour.
func (s *sheet) heading(name string, t tint) {
	s.text("series", show.Arm(name), textStyle(t, textSize, true), 2)
}

func (s *sheet) text(class, words string, style draw.TextStyle, after vg.Length) {
	words = show.Words(words)
	lines := wrap(words, style, s.width-2*margin)
	lineHeight := style.Font.Size * 1.3
	s.add(row{height: lineHeight*vg.Length(len(lines)) + after, draw: func(c draw.Canvas) {
		for i, line := range lines {
			c.FillText(style, vg.Point{X: c.Min.X, Y: c.Max.Y - lineHeight*vg.Length(i)}, line)
		}
	}, html: func() string { return "<p class=\"" + class + "\">" + html.EscapeString(words) + "</p>\n" }})
}

func wrap(words string, style draw.TextStyle, width vg.Length) []string {
	var lines []string
	line := ""
	for _, word := range strings.Fields(words) {
		longer := strings.TrimSpace(line + " " + word)
		if line != "" && style.Width(longer) > width {
			lines = append(lines, line)
			longer = word
		}
		line = longer
	}
	return append(lines, line)
}

// keyEntry is an entry of a legend.
type keyEntry struct {
	label string
	tint  tint
	dash  []vg.Length
	box   bool             // a filled box: a bar or a band
	alpha float64          // opacity of the box or line; 0 means opaque
	width vg.Length        // line width; 0 means the default
	glyph draw.GlyphDrawer // drawn instead of a line
}

const keyMark = vg.Length(22)

// key adds a legend, wrapped onto several lines if needed.
func (s *sheet) key(entries ...keyEntry) {
	style := textStyle(ink, textSize, false)
	lineHeight := style.Font.Size * 1.45
	type placed struct {
		x    vg.Length
		line int
	}
	var places []placed
	x, line := vg.Length(0), 0
	for i := range entries {
		e := &entries[i]
		e.label = show.Arm(e.label)
		width := keyMark + 6 + style.Width(e.label) + 16
		if x > 0 && x+width-16 > s.width-2*margin {
			x, line = 0, line+1
		}
		places = append(places, placed{x, line})
		x += width
	}
	s.add(row{height: lineHeight*vg.Length(line+1) + 4, draw: func(c draw.Canvas) {
		for i, e := range entries {
			left := c.Min.X + places[i].x
			middle := c.Max.Y - lineHeight*(vg.Length(places[i].line)+.45)
			drawKeyMark(&c, e, left, middle)
			label := style
			label.YAlign = draw.YCenter
			c.FillText(label, vg.Point{X: left + keyMark + 6, Y: middle}, e.label)
		}
	}, html: func() string { return keyHTML(entries) }})
}

func keyHTML(entries []keyEntry) string {
	const height = vg.Length(12)
	var b strings.Builder
	b.WriteString("<ul class=\"key\">\n")
	for _, e := range entries {
		v := svg.New(keyMark, height, classOf)
		c := draw.New(v)
		drawKeyMark(&c, e, 0, height/2)
		fmt.Fprintf(&b, "<li><svg width=\"%s\" height=\"%s\">%s</svg>%s</li>\n", svg.Number(keyMark),
			svg.Number(height), strings.TrimSpace(v.Markup()), html.EscapeString(e.label))
	}
	b.WriteString("</ul>\n")
	return b.String()
}

func drawKeyMark(c *draw.Canvas, e keyEntry, left, middle vg.Length) {
	alpha := e.alpha
	if alpha == 0 {
		alpha = 1
	}
	switch {
	case e.glyph != nil:
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: e.tint.light, Radius: 4.5, Shape: e.glyph}, vg.Point{X: left + keyMark/2,
			Y: middle})
	case e.box:
		c.FillPolygon(e.tint.alpha(alpha), []vg.Point{
			{X: left, Y: middle - 5}, {X: left + keyMark, Y: middle - 5},
			{X: left + keyMark, Y: middle + 5}, {X: left, Y: middle + 5},
		})
	default:
		style := e.tint.line(max(e.width, 2), e.dash...)
		style.Color = e.tint.alpha(alpha)
		c.StrokeLine2(style, left, middle, left+keyMark, middle)
	}
}

// panel adds a full-width plot. The data areas of all such panels in a sheet are aligned.
func (s *sheet) panel(p *plot.Plot, height vg.Length) {
	label := axisLabelOf(p)
	if label == "" {
		s.add(row{height: height, panels: []*plot.Plot{p}})
		return
	}
	line := s.axisLine()
	s.add(row{height: height - line, panels: []*plot.Plot{p}})
	s.add(row{
		height: line, draw: func(c draw.Canvas) { s.axisLabel(&c, label, c.Min.X, c.Max.X, c.Max.Y) },
		html: func() string { return "<p class=\"unit axis\">" + html.EscapeString(label) + "</p>\n" },
	})
}

// axisLabelOf removes and returns the x axis label, which the sheet draws itself. In a page it needs its own line, and
// the library centres it by value, which is far to the right on a log axis.
func axisLabelOf(p *plot.Plot) string {
	label := p.X.Label.Text
	p.X.Label.Text = ""
	return label
}

func (s *sheet) axisLine() vg.Length { return textSize * 1.3 }

// axisLabel draws a label centred between left and right.
func (s *sheet) axisLabel(c *draw.Canvas, label string, left, right, top vg.Length) {
	style := textStyle(muted, textSize, false)
	style.XAlign = draw.XCenter
	c.FillText(style, vg.Point{X: (left + right) / 2, Y: top}, label)
}

// draw draws the rows on a canvas of the sheet's size.
func (s *sheet) draw(c draw.Canvas) {
	left, right := s.dataEnds(c)
	top := c.Max.Y - margin
	for _, r := range s.rows {
		strip := c
		strip.Min = vg.Point{X: c.Min.X + margin, Y: top - r.height}
		strip.Max = vg.Point{X: c.Max.X - margin, Y: top}
		top -= r.height
		if r.draw != nil {
			r.draw(strip)
		}
		for _, p := range r.panels {
			data := p.DataCanvas(strip)
			strip.Min.X += max(0, left-data.Min.X)
			strip.Max.X -= max(0, data.Max.X-right)
			p.Draw(strip)
		}
	}
}

// dataEnds returns the left and right edges of the data area that all panels share.
func (s *sheet) dataEnds(c draw.Canvas) (left, right vg.Length) {
	left, right = c.Min.X, c.Max.X
	for _, r := range s.rows {
		for _, p := range r.panels {
			strip := c
			strip.Min.X += margin
			strip.Max = vg.Point{X: c.Max.X - margin, Y: c.Min.Y + r.height}
			data := p.DataCanvas(strip)
			left, right = max(left, data.Min.X), min(right, data.Max.X)
		}
	}
	return left, right
}

// elements returns the rows as responsive HTML. ok is false if any row cannot be rendered that way.
func (s *sheet) elements() (parts string, ok bool) {
	for _, r := range s.rows {
		if r.html == nil && len(r.panels) == 0 {
			return "", false
		}
	}
	var b strings.Builder
	for _, r := range s.rows {
		if r.html != nil {
			b.WriteString(r.html())
		}
		for _, p := range r.panels {
			b.WriteString(elementOf(p, s.width, r.height, r.data, s.dataEnds))
		}
	}
	return b.String(), true
}

// elementOf returns a plot as a responsive element. ends returns the left and right edges of its data area.
func elementOf(
	p *plot.Plot, width, height vg.Length, attributes string, ends func(draw.Canvas) (left, right vg.Length),
) string {
	e := svg.NewElastic(width, height, classOf)
	c := draw.New(e)
	data := p.DataCanvas(c)
	e.Data = attributes
	e.Left, e.Right = ends(c)
	c.Min.X += e.Left - data.Min.X
	c.Max.X -= data.Max.X - e.Right
	p.Draw(c)
	return e.Element()
}

// stretch is a segment of a strip. Its name is shown if it fits.
type stretch struct {
	Span
	name string
	look color.Color
}

// strip returns a plot of labelled segments, to be placed below a panel with the same x axis.
func strip(from, to float64, all []stretch) *plot.Plot {
	p := bare(from, to)
	text := textStyle(ink, textSize-2, false)
	text.XAlign, text.YAlign = draw.XCenter, draw.YCenter
	for _, one := range all {
		p.Add(rectangle(one.FromS, one.ToS, 0, 1, one.look))
		p.Add(mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
			left, right := max(x(one.FromS), c.Min.X), min(x(one.ToS), c.Max.X)
			if right-left > text.Width(one.name)+4 {
				c.FillText(text, vg.Point{X: (left + right) / 2, Y: y(.5)}, one.name)
			}
		}))
	}
	return p
}

// bare returns a plot with invisible axes, the given x range, and a y range of 0 to 1.
func bare(from, to float64) *plot.Plot {
	p := newPlot()
	p.X.Min, p.X.Max = from, to
	p.X.Tick.Marker = plot.ConstantTicks{{Value: to, Label: " "}}
	p.X.Tick.Label.Color = shade.alpha(0)
	p.X.Tick.Label.Font.Size = .1
	p.X.Tick.Length, p.X.LineStyle.Width, p.X.Tick.LineStyle.Width = 0, 0, 0
	p.Y.Min, p.Y.Max, p.Y.Padding = 0, 1, 0
	p.Y.Tick.Marker = plot.ConstantTicks{}
	return p
}
