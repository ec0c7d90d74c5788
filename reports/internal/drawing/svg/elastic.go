package svg

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Elastic is a canvas for a panel that stretches to any width, while text and marks keep their size. Elements between
// Left and Right are positioned proportionally. Elements outside that range keep their distance from the nearer end.
// Lines and areas stretch, but stroke widths do not.
type Elastic struct {
	*Canvas
	Left, Right vg.Length
	Data        string     // extra attributes of the svg element
	aligned     *alignment // alignment of the text being drawn
	marks       strings.Builder
	pen         gridPoint // end position of the last rectangle drawn by cell
	words       []elasticWord
	link        Link // applied to subsequent marks
}

// Link is the hyperlink target and tooltip of a mark in HTML output. Standalone SVG files omit both.
type Link struct {
	Href, Text string
	Arm        string  // the experiment arm whose timeline shows the mark
	AtS        float64 // the position on that timeline, in seconds
}

// elasticOf unwraps nested gonum/plot canvases and returns the underlying Elastic, or nil.
func elasticOf(c vg.Canvas) *Elastic {
	for {
		switch on := c.(type) {
		case *Elastic:
			return on
		case *draw.Canvas:
			c = on.Canvas
		case draw.Canvas:
			c = on.Canvas
		default:
			return nil
		}
	}
}

// Linked runs the callback and turns every mark that the callback draws into a hyperlink.
func Linked(c *draw.Canvas, to Link, drawn func()) {
	if e := elasticOf(c); e != nil {
		e.link = to
		defer func() { e.link = Link{} }()
	}
	drawn()
}

type alignment struct {
	at  vg.Length
	how draw.XAlignment
}

// elasticWord is a text element. narrow is the CSS class that hides it in a narrow container, if any.
type elasticWord struct {
	font   font.Font
	at     alignment
	y      vg.Length
	paint  string
	text   string
	width  vg.Length
	narrow string
}

// glyphMax is the maximum width and height of a shape that is drawn at a fixed size instead of being stretched.
const glyphMax = vg.Length(13)

// NewElastic returns an empty canvas. width and height are the panel's size on a wide screen.
func NewElastic(width, height vg.Length, classes Classes) *Elastic {
	return &Elastic{Canvas: New(width, height, classes), Right: width}
}

// place returns x as a percentage of the data area's width, plus a fixed offset if x is outside that area.
func (e *Elastic) place(x vg.Length) (share string, beside vg.Length) {
	within := min(max(x, e.Left), e.Right)
	return trimmed(fmt.Sprintf("%.2f", 100*float64(within-e.Left)/float64(e.Right-e.Left))) + "%", x - within
}

// Fill fills a path. Small shapes become fixed-size marks.
func (e *Elastic) Fill(path vg.Path) {
	box := e.bounds(path)
	switch {
	case isCircle(path) && e.link.Href == "":
		e.dot(box)
	case areBoxes(path):
		for corners := range slices.Chunk(path, boxSteps) {
			e.cell(e.bounds(corners))
		}
	case e.small(box):
		e.mark(box, func(v *Canvas) { v.Fill(path) })
	default:
		e.Canvas.Fill(path)
	}
}

func isCircle(path vg.Path) bool {
	return len(path) > 1 && path[1].Type == vg.ArcComp && math.Abs(path[1].Angle) >= 2*math.Pi
}

// boxSteps is the number of path components of a rectangle: four corners and a close.
const boxSteps = 5

// areBoxes reports whether a path consists only of axis-aligned rectangles.
func areBoxes(path vg.Path) bool {
	if len(path) == 0 || len(path)%boxSteps != 0 {
		return false
	}
	for i, step := range path {
		last := i%boxSteps == boxSteps-1
		if last != (step.Type == vg.CloseComp) {
			return false
		}
		if i%boxSteps > 0 && !last && step.Pos.X != path[i-1].Pos.X && step.Pos.Y != path[i-1].Pos.Y {
			return false
		}
	}
	return true
}

// cell draws a rectangle as a thick line, which needs half the markup. Rectangles of the same width and color share a
// path, and must not overlap.
func (e *Elastic) cell(box vg.Rectangle) {
	paint, _ := e.paint("stroke", e.state().color)
	paint = strings.Replace(paint, "class=\"", "class=\"w ", 1) + " stroke-width=\"" + Number(box.Size().X) + "\""
	foot := gridPoint{tenths((box.Min.X + box.Max.X) / 2), tenths(e.height - box.Min.Y)}
	t := pathWriter{out: &e.out, began: paint == e.open, at: e.pen}
	if !t.began {
		e.end()
		e.out.WriteString("<path" + paint + " d=\"")
		e.open = paint
	}
	if !t.began || foot != t.at { // no move is needed if the cell is stacked on the previous one
		t.move(foot)
	}

	t.line(gridPoint{foot.x, tenths(e.height - box.Max.Y)})
	t.flush()
	e.pen = t.at
}

// dot draws a circle as a zero-length line with round caps, which does not stretch. Dots of one style share a path.
func (e *Elastic) dot(box vg.Rectangle) {
	paint, _ := e.paint("stroke", e.state().color)
	paint += " stroke-linecap=\"round\" stroke-width=\"" + Number(box.Size().X) + "\""
	if paint != e.open {
		e.end()
		e.out.WriteString("<path" + paint + " d=\"")
		e.open = paint
	}
	x := (box.Min.X + box.Max.X) / 2
	y := (box.Min.Y + box.Max.Y) / 2
	e.out.WriteString("M" + Number(x) + " " + Number(e.height-y) + "h0")
}

// Stroke draws the outline of a path. Small rings and crosses become fixed-size marks.
func (e *Elastic) Stroke(path vg.Path) {
	box := e.bounds(path)
	round := len(path) > 1 && path[1].Type == vg.ArcComp
	slanted := len(path) == 2 && box.Size().X > 1 && box.Size().Y > 1
	if e.small(box) && (round || slanted) {
		e.mark(box, func(v *Canvas) { v.Stroke(path) })
		return
	}
	e.Canvas.Stroke(path)
}

func (e *Elastic) small(box vg.Rectangle) bool {
	return box.Size().X <= glyphMax && box.Size().Y <= glyphMax
}

// bounds returns the bounding box of a path in canvas coordinates.
func (e *Elastic) bounds(path vg.Path) vg.Rectangle {
	at := e.state().at
	low := vg.Point{X: math.MaxFloat64, Y: math.MaxFloat64}
	high := vg.Point{X: -math.MaxFloat64, Y: -math.MaxFloat64}
	for _, part := range path {
		if part.Type == vg.CloseComp {
			continue
		}
		for _, pt := range append([]vg.Point{part.Pos}, part.Control...) {
			pt = at.of(pt)
			low.X = min(low.X, pt.X-part.Radius)
			low.Y = min(low.Y, pt.Y-part.Radius)
			high.X = max(high.X, pt.X+part.Radius)
			high.Y = max(high.Y, pt.Y+part.Radius)
		}
	}

	return vg.Rectangle{Min: low, Max: high}
}

// mark draws a fixed-size shape. Only the centre of its bounding box moves with the panel's width.
func (e *Elastic) mark(box vg.Rectangle, drawn func(*Canvas)) {
	middle := vg.Point{X: (box.Min.X + box.Max.X) / 2, Y: (box.Min.Y + box.Max.Y) / 2}
	share, beside := e.place(middle.X)
	v := New(0, 0, e.classes)
	now := *e.state()
	now.at = transform{a: 1, d: 1, e: float64(beside - middle.X), f: -float64(middle.Y)}.after(now.at)
	v.states = []state{now}
	drawn(v)

	element := fmt.Sprintf("<svg x=\"%s\" y=\"%s\">%s</svg>", share, Number(e.height-middle.Y),
		strings.TrimSpace(v.Markup()))
	if e.link.Href != "" {
		text := html.EscapeString(e.link.Text)
		element = fmt.Sprintf("<a href=\"%s\" aria-label=\"%s\" data-arm=\"%s\" data-at=\"%.2f\">%s</a>",
			html.EscapeString(e.link.Href), text, html.EscapeString(e.link.Arm), e.link.AtS, element)
	}
	e.marks.WriteString(element + "\n")
}

// FillString draws text, with the alignment that [Words] recorded.
func (e *Elastic) FillString(face font.Face, pt vg.Point, words string) {
	paint, _ := e.paint("fill", e.state().color)
	w := elasticWord{at: alignment{at: pt.X}, y: e.height - pt.Y, paint: paint, text: words, width: face.Width(words)}
	if e.aligned != nil {
		w.at = *e.aligned
	}
	w.font = face.Font
	e.words = append(e.words, w)
}

// Words is a text handler that passes the text alignment to an Elastic. It is needed because a vg.Canvas receives only
// the start position of the text.
type Words struct{ text.Handler }

// Draw implements text.Handler.
func (w Words) Draw(c vg.Canvas, txt string, style text.Style, pt vg.Point) {
	if e := elasticOf(c); e != nil && style.Rotation == 0 {
		e.aligned = &alignment{pt.X, style.XAlign}
		defer func() { e.aligned = nil }()
	}
	w.Handler.Draw(c, txt, style, pt)
}

// thin sets the class of each centred label that would overlap a neighbor in a narrow container.
func (e *Elastic) thin() {
	lines := map[int][]*elasticWord{}
	for i := range e.words {
		if w := &e.words[i]; w.at.how == draw.XCenter {
			lines[tenths(w.y)] = append(lines[tenths(w.y)], w)
		}
	}
	data := e.Right - e.Left
	for _, line := range lines {
		slices.SortStableFunc(line, func(a, b *elasticWord) int { return cmp.Compare(a.at.at, b.at.at) })
		scales := MinScales(len(line), func(i int) (at, width vg.Length) { return line[i].at.at, line[i].width })
		for i, scale := range scales {
			line[i].narrow = hiddenBelow(e.width - data + data*scale)
		}
	}
}

// phoneWidth is the width of the narrowest container that must show every label in full.
const phoneWidth = vg.Length(280)

// keepInside returns the style attribute for a word that would stick out of a narrow container, or "". The style moves
// the word back in, and shrinks it if it is wider than the container.
func (e *Elastic) keepInside(w elasticWord) string {
	// In a container of width c, the word starts at share*c + offset.
	within := min(max(w.at.at, e.Left), e.Right)
	share := (within - e.Left) / (e.Right - e.Left)
	margins := e.Left + e.width - e.Right
	offset := e.Left - share*margins + w.at.at - within + vg.Length(w.at.how)*w.width
	if start := share*phoneWidth + offset; start > -1 && start+w.width < phoneWidth+1 {
		return ""
	}

	style := fmt.Sprintf("translate:clamp(%.1fcqw + %.0fpx,0px,%.1fcqw + %.0fpx)", -100*share, -offset, 100*(1-share),
		-offset-w.width)
	if w.width > phoneWidth && w.at.how == draw.XLeft {
		style += fmt.Sprintf(";font-size:min(%.1fpx,%.2fcqw)", w.font.Size, 100*w.font.Size/w.width)
	}
	return " style=\"" + style + "\""
}

// Element returns the panel as an svg element.
func (e *Elastic) Element() string {
	e.thin()
	var b strings.Builder
	fmt.Fprintf(&b, "<svg class=\"panel\"%s style=\"--l:%spx;--r:%spx;height:%spx\">\n<svg viewBox=\"%s 0 %s %s\" "+
		"preserveAspectRatio=\"none\">\n%s</svg>\n%s", e.Data, Number(e.Left), Number(e.width-e.Right),
		Number(e.height), Number(e.Left), Number(e.Right-e.Left), Number(e.height),
		e.Canvas.Markup(), e.marks.String())

	for _, w := range e.words {
		share, beside := e.place(w.at.at)
		attributes := "x=\"" + share + "\""
		if d := tenths(beside); d != 0 {
			attributes += " dx=\"" + short(d) + "\""
		}
		attributes += " y=\"" + Number(w.y) + "\"" + w.paint

		class := map[draw.XAlignment]string{draw.XCenter: " m", draw.XRight: " e"}[w.at.how] + w.narrow
		attributes = strings.Replace(attributes, "class=\"", "class=\""+strings.TrimPrefix(class+" ", " "), 1)
		if size := w.font.Size; size != TextSize {
			attributes += " font-size=\"" + hundredths(tenths(size*10)) + "\""
		}
		if w.font.Weight > 0 {
			attributes += " font-weight=\"bold\""
		}
		fmt.Fprintf(&b, "<text %s%s>%s</text>\n", attributes, e.keepInside(w), html.EscapeString(w.text))
	}

	b.WriteString("</svg>\n")
	return b.String()
}
