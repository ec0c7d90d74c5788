package drawing

import (
	"fmt"
	"html"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing/svg"
)

// The default width of a sheet, and the margin on each of its sides.
const (
	sheetWidth = vg.Length(860)
	Margin     = vg.Length(6)
)

// Sheet lays out a chart as rows from top to bottom. Its height grows with each row.
type Sheet struct {
	Width  vg.Length
	height vg.Length
	rows   []row
}

// row is a horizontal slice of the sheet.
type row struct {
	height vg.Length
	draw   func(c draw.Canvas)
	panels []*plot.Plot
	html   func() string // renders the row as responsive HTML; nil if unsupported
	data   string        // extra HTML attributes of the panel's element
}

// NewSheet returns an empty sheet.
func NewSheet() *Sheet { return &Sheet{Width: sheetWidth, height: 2 * Margin} }

func (s *Sheet) add(r row) {
	s.rows = append(s.rows, r)
	s.height += r.height
}

// Custom adds a row that is drawn by paint. A sheet with a custom row scrolls on a narrow screen.
func (s *Sheet) Custom(height vg.Length, paint func(draw.Canvas)) {
	s.add(row{height: height, draw: paint})
}

// Gap adds empty space.
func (s *Sheet) Gap(height vg.Length) {
	s.add(row{height: height, html: func() string { return "" }})
}

// title adds the chart's title, wrapped to the sheet's width.
func (s *Sheet) title(title string) { s.Text("title", title, Text(Ink, TextSize+2, true), 4) }

// Label adds the y axis label above the next panel.
func (s *Sheet) Label(label string) { s.Text("unit", label, Text(Muted, TextSize, false), 4) }

// Heading adds a panel's name in the given color.
func (s *Sheet) Heading(name string, t Tint) {
	s.Text("series", format.Arm(name), Text(t, TextSize, true), 2)
}

// Text adds a paragraph with the given CSS class, followed by vertical space. Empty text adds nothing.
func (s *Sheet) Text(class, words string, style draw.TextStyle, after vg.Length) {
	if words == "" {
		return
	}

	words = format.Words(words)
	lines := Wrap(words, style, s.Width-2*Margin)
	lineHeight := style.Font.Size * 1.3
	s.add(row{
		height: lineHeight*vg.Length(len(lines)) + after,
		draw: func(c draw.Canvas) {
			for i, line := range lines {
				c.FillText(style, vg.Point{X: c.Min.X, Y: c.Max.Y - lineHeight*vg.Length(i)}, line)
			}
		},
		html: func() string { return "<p class=\"" + class + "\">" + html.EscapeString(words) + "</p>\n" },
	})
}

// Wrap breaks text into lines of at most the given width.
func Wrap(words string, style draw.TextStyle, width vg.Length) []string {
	var lines []string
	line := ""
	for word := range strings.FieldsSeq(words) {
		longer := strings.TrimSpace(line + " " + word)
		if line != "" && style.Width(longer) > width {
			lines = append(lines, line)
			longer = word
		}
		line = longer
	}
	return append(lines, line)
}

const keyMark = vg.Length(22)

// Key adds a legend, wrapped onto several lines if needed. It lists each label once and omits unlabelled styles.
func (s *Sheet) Key(styles ...Style) {
	entries := labelled(styles)
	if len(entries) == 0 {
		return
	}

	style := Text(Ink, TextSize, false)
	lineHeight := style.Font.Size * 1.45
	type placed struct {
		x    vg.Length
		line int
	}
	var places []placed
	x := vg.Length(0)
	line := 0
	for i := range entries {
		e := &entries[i]
		e.Label = format.Arm(e.Label)
		width := keyMark + 6 + style.Width(e.Label) + 16
		if x > 0 && x+width-16 > s.Width-2*Margin {
			x = 0
			line++
		}
		places = append(places, placed{x, line})
		x += width
	}

	s.add(row{
		height: lineHeight*vg.Length(line+1) + 4,
		draw: func(c draw.Canvas) {
			for i, e := range entries {
				left := c.Min.X + places[i].x
				middle := c.Max.Y - lineHeight*(vg.Length(places[i].line)+.45)
				drawKeyMark(&c, e, left, middle)
				label := style
				label.YAlign = draw.YCenter
				c.FillText(label, vg.Point{X: left + keyMark + 6, Y: middle}, e.Label)
			}
		},
		html: func() string { return keyHTML(entries) },
	})
}

// labeled returns the first style with each label.
func labelled(styles []Style) (entries []Style) {
	for _, s := range styles {
		if s.Label != "" && !slices.ContainsFunc(entries, func(e Style) bool { return e.Label == s.Label }) {
			entries = append(entries, s)
		}
	}
	return entries
}

func keyHTML(entries []Style) string {
	const height = vg.Length(12)
	var b strings.Builder
	b.WriteString("<ul class=\"key\">\n")
	for _, e := range entries {
		v := svg.New(keyMark, height, classOf)
		c := draw.New(v)
		drawKeyMark(&c, e, 0, height/2)
		fmt.Fprintf(&b, "<li><svg width=\"%s\" height=\"%s\">%s</svg>%s</li>\n", svg.Number(keyMark),
			svg.Number(height), strings.TrimSpace(v.Markup()), html.EscapeString(e.Label))
	}
	b.WriteString("</ul>\n")
	return b.String()
}

func drawKeyMark(c *draw.Canvas, e Style, left, middle vg.Length) {
	if e.Box {
		c.FillPolygon(e.color(), Corners(Around(left+keyMark/2, middle, keyMark/2, 5))[:4])
	}
	if e.hasLine() {
		e.Width = max(e.Width, 2)
		c.StrokeLine2(e.line(), left, middle, left+keyMark, middle)
	}
	if e.Glyph != nil {
		e.Alpha = 1
		if e.Width == 0 { // enlarge only glyphs without a line, so that the dash pattern stays visible
			e.Radius = 4.5
		}
		c.DrawGlyphNoClip(e.glyph(), vg.Point{X: left + keyMark/2, Y: middle})
	}
}

// Panel adds a full-width plot, and the label of its x axis. The data areas of all such panels in a sheet are aligned.
func (s *Sheet) Panel(p *plot.Plot, height vg.Length) { s.panel(p, height, "") }

// panel is like Panel, but adds extra HTML attributes.
func (s *Sheet) panel(p *plot.Plot, height vg.Length, attributes string) {
	label := axisLabelOf(p)
	s.add(row{height: height, panels: []*plot.Plot{p}, data: attributes})
	if label != "" {
		s.add(row{
			height: axisLine,
			draw:   func(c draw.Canvas) { axisLabel(&c, label, c.Min.X, c.Max.X, c.Max.Y) },
			html:   func() string { return "<p class=\"unit axis\">" + html.EscapeString(label) + "</p>\n" },
		})
	}
}

// axisLine is the height of the label of an x axis.
const axisLine = TextSize * 1.3

// axisLabelOf removes the x axis label from p and returns it, so that the sheet can draw it. HTML output needs the
// label on its own line. In addition, gonum/plot centres it in data coordinates, which would place it far to the right
// on a log axis.
func axisLabelOf(p *plot.Plot) string {
	label := p.X.Label.Text
	p.X.Label.Text = ""
	return label
}

// axisLabel draws a label centred between left and right.
func axisLabel(c *draw.Canvas, label string, left, right, top vg.Length) {
	style := Text(Muted, TextSize, false)
	style.XAlign = draw.XCenter
	c.FillText(style, vg.Point{X: (left + right) / 2, Y: top}, label)
}

// draw draws the rows on a canvas of the sheet's size.
func (s *Sheet) draw(c draw.Canvas) {
	left, right := s.dataEnds(c)
	top := c.Max.Y - Margin
	for _, r := range s.rows {
		strip := c
		strip.Min = vg.Point{X: c.Min.X + Margin, Y: top - r.height}
		strip.Max = vg.Point{X: c.Max.X - Margin, Y: top}
		top -= r.height
		if r.draw != nil {
			r.draw(strip)
		}
		for _, p := range r.panels {
			data := p.DataCanvas(strip)
			strip.Min.X += max(0, left-data.Min.X)
			strip.Max.X -= max(0, data.Max.X-right)
			drawPlot(p, strip)
		}
	}
}

// dataEnds returns the left and right edges of the data area that all panels share.
func (s *Sheet) dataEnds(c draw.Canvas) (left, right vg.Length) {
	left = c.Min.X
	right = c.Max.X
	for _, r := range s.rows {
		for _, p := range r.panels {
			strip := c
			strip.Min.X += Margin
			strip.Max = vg.Point{X: c.Max.X - Margin, Y: c.Min.Y + r.height}
			data := p.DataCanvas(strip)
			left = max(left, data.Min.X)
			right = min(right, data.Max.X)
		}
	}
	return left, right
}

// elements returns the rows as responsive HTML. ok is false if any row cannot be rendered that way.
func (s *Sheet) elements() (parts string, ok bool) {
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
			b.WriteString(elementOf(p, s.Width, r.height, r.data, s.dataEnds))
		}
	}
	return b.String(), true
}

// elementOf renders a plot as a responsive SVG element. ends returns the left and right edges of the plot's data area.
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
