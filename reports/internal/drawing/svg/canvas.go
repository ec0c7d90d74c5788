package svg

import (
	"fmt"
	"html"
	"image"
	"image/color"
	"math"
	"strconv"
	"strings"

	xfont "golang.org/x/image/font"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
)

// TextSize is the default font size.
const TextSize = vg.Length(13)

// Classes returns the CSS class of a color, ignoring its alpha, or "" if the page's style sheet has none.
type Classes func(color.NRGBA) string

// Canvas is a vg.Canvas that writes SVG elements. It merges consecutive strokes of the same style into one path.
type Canvas struct {
	out           strings.Builder
	width, height vg.Length
	classes       Classes // if nil, colors are written as literals
	states        []state
	open          string // attributes of the open path element, or "" if there is none
}

// state is the graphics state that Push saves.
type state struct {
	color  color.Color
	dashes []vg.Length
	offset vg.Length
	width  vg.Length
	at     transform
}

// transform is an affine map from user to canvas coordinates: x' = a·x + c·y + e, y' = b·x + d·y + f.
type transform struct{ a, b, c, d, e, f float64 }

func (p transform) of(pt vg.Point) vg.Point {
	x := float64(pt.X)
	y := float64(pt.Y)
	return vg.Point{X: vg.Length(p.a*x + p.c*y + p.e), Y: vg.Length(p.b*x + p.d*y + p.f)}
}

// after returns the transform that applies q and then p.
func (p transform) after(q transform) transform {
	return transform{
		p.a*q.a + p.c*q.b, p.b*q.a + p.d*q.b, p.a*q.c + p.c*q.d, p.b*q.c + p.d*q.d,
		p.a*q.e + p.c*q.f + p.e, p.b*q.e + p.d*q.f + p.f,
	}
}

// New returns an empty canvas. For inline SVG, classes maps colors to CSS classes. For a standalone file, pass nil.
func New(width, height vg.Length, classes Classes) *Canvas {
	v := &Canvas{width: width, height: height, classes: classes, states: []state{{at: transform{a: 1, d: 1}}}}
	vg.Initialize(v)
	return v
}

func (v *Canvas) state() *state { return &v.states[len(v.states)-1] }

// Size implements vg.CanvasSizer.
func (v *Canvas) Size() (w, h vg.Length) { return v.width, v.height }

// SetLineWidth sets the width of subsequent strokes.
func (v *Canvas) SetLineWidth(width vg.Length) { v.state().width = width }

// SetLineDash sets the dash pattern of subsequent strokes.
func (v *Canvas) SetLineDash(pattern []vg.Length, offset vg.Length) {
	v.state().dashes, v.state().offset = pattern, offset
}

// SetColor sets the drawing color.
func (v *Canvas) SetColor(c color.Color) { v.state().color = c }

// Rotate rotates the coordinate system by rad radians.
func (v *Canvas) Rotate(rad float64) {
	sin, cos := math.Sincos(rad)
	v.place(transform{cos, sin, -sin, cos, 0, 0})
}

// Translate moves the origin to pt.
func (v *Canvas) Translate(pt vg.Point) { v.place(transform{1, 0, 0, 1, float64(pt.X), float64(pt.Y)}) }

// Scale scales the coordinate system.
func (v *Canvas) Scale(x, y float64) { v.place(transform{x, 0, 0, y, 0, 0}) }

func (v *Canvas) place(p transform) { v.state().at = v.state().at.after(p) }

// Push saves the graphics state.
func (v *Canvas) Push() { v.states = append(v.states, *v.state()) }

// Pop restores the state saved by the last Push.
func (v *Canvas) Pop() { v.states = v.states[:len(v.states)-1] }

// Stroke draws the outline of a path. Opaque strokes of one style share an element, because their order is irrelevant.
func (v *Canvas) Stroke(path vg.Path) {
	l := v.state()
	if l.width <= 0 || len(path) == 0 {
		return
	}

	paint, opaque := v.paint("stroke", l.color)
	if width := tenths(l.width * 10); width != 100 {
		paint += " stroke-width=\"" + hundredths(width) + "\""
	}

	if len(l.dashes) > 0 {
		var parts []string
		for _, dash := range l.dashes {
			parts = append(parts, hundredths(tenths(dash*10)))
		}
		paint += " stroke-dasharray=\"" + strings.Join(parts, " ") + "\""
		if l.offset != 0 {
			paint += " stroke-dashoffset=\"" + hundredths(tenths(l.offset*10)) + "\""
		}
	}

	if paint != v.open {
		v.end()
		v.out.WriteString("<path" + paint + " d=\"")
	}

	v.trace(path)
	v.open = paint
	if !opaque {
		v.end()
	}
}

// Fill fills a path.
func (v *Canvas) Fill(path vg.Path) {
	if len(path) == 0 {
		return
	}
	v.end()
	paint, _ := v.paint("fill", v.state().color)
	v.out.WriteString("<path" + paint + " d=\"")
	v.trace(path)
	v.out.WriteString("\"/>\n")
}

// FillString draws text with an explicit width. Otherwise a viewer's fallback font could overlap adjacent elements or
// overflow the edge.
func (v *Canvas) FillString(face font.Face, pt vg.Point, text string) {
	v.end()
	paint, _ := v.paint("fill", v.state().color)
	at := v.state().at
	pt = at.of(pt)
	x := Number(pt.X)
	y := Number(v.height - pt.Y)

	if size := face.Font.Size; size != TextSize {
		paint += " font-size=\"" + hundredths(tenths(size*10)) + "\""
	}
	if face.Font.Weight == xfont.WeightBold {
		paint += " font-weight=\"bold\""
	}
	if at.b != 0 {
		paint += fmt.Sprintf(" transform=\"rotate(%.4g %s %s)\"", -math.Atan2(at.b, at.a)*180/math.Pi, x, y)
	}

	paint += " textLength=\"" + Number(face.Width(text)) + "\" lengthAdjust=\"spacingAndGlyphs\""
	v.out.WriteString("<text x=\"" + x + "\" y=\"" + y + "\"" + paint + ">" + html.EscapeString(text) + "</text>\n")
}

// DrawImage does nothing, because no chart contains raster images.
func (v *Canvas) DrawImage(vg.Rectangle, image.Image) {}

// Markup returns the elements that were drawn.
func (v *Canvas) Markup() string {
	v.end()
	return v.out.String()
}

// end closes the open path element, if any.
func (v *Canvas) end() {
	if v.open != "" {
		v.out.WriteString("\"/>\n")
		v.open = ""
	}
}

// paint returns the SVG attributes that set a fill or stroke color, and whether the color is opaque.
func (v *Canvas) paint(what string, c color.Color) (attributes string, opaque bool) {
	n, _ := color.NRGBAModel.Convert(c).(color.NRGBA)
	class := ""
	if v.classes != nil {
		class = v.classes(n)
	}
	if class != "" {
		attributes = " class=\"" + what[:1] + "-" + class + "\""
	} else {
		attributes = fmt.Sprintf(" %s=\"#%02X%02X%02X\"", what, n.R, n.G, n.B)
	}
	if n.A == 0xFF {
		return attributes, true
	}
	return attributes + " " + what + "-opacity=\"" + hundredths(int(math.Round(float64(n.A)/0xFF*100))) + "\"", false
}

// Number formats a length as the canvas does, rounded to tenths.
func Number(x vg.Length) string { return short(tenths(x)) }

// tenths rounds a length to tenths of a unit.
func tenths(x vg.Length) int { return int(math.Round(float64(x) * 10)) }

// short formats n tenths without redundant zeros: 12.5, -.5, 3.
func short(n int) string { return trimmed(strconv.FormatFloat(float64(n)/10, 'f', -1, 64)) }

func hundredths(n int) string { return trimmed(strconv.FormatFloat(float64(n)/100, 'f', -1, 64)) }

func trimmed(s string) string {
	if rest, ok := strings.CutPrefix(s, "-0."); ok {
		return "-." + rest
	}
	if rest, ok := strings.CutPrefix(s, "0."); ok {
		return "." + rest
	}
	return s
}
