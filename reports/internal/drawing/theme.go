package drawing

import (
	"cmp"
	"image/color"
	"math"
	"regexp"
	"slices"
	"strings"
	"unicode"

	xfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing/svg"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Tint is a theme color. The zero value means unset and is rendered as Ink.
type Tint uint8

// The text and line colors, followed by the Okabe–Ito palette in the order in which series use it.
const (
	Ink Tint = iota + 1
	Muted
	Rule
	Faint // grid lines
	Shade
	Danger
	Ground // page background
	Blue
	Vermilion
	Green
	Purple
	Orange
	Sky
)

// palette holds the CSS name of each color and its values in light and dark mode. In dark mode, the series colors are
// lighter shades of the same hues.
var palette = [...]struct {
	name        string
	light, dark uint32
}{
	Ink:       {"ink", 0x1F2328, 0xE6EDF3},
	Muted:     {"muted", 0x59636E, 0xA4AEBA},
	Rule:      {"rule", 0x8C959F, 0x6E7681},
	Faint:     {"grid", 0xE3E7EB, 0x2B323A},
	Shade:     {"shade", 0xF0F3F6, 0x1C232B},
	Danger:    {"danger", 0xB42318, 0xFF7B72},
	Ground:    {"ground", 0xFFFFFF, 0x0D1117},
	Blue:      {"blue", 0x0072B2, 0x58A6E8},
	Vermilion: {"vermilion", 0xD55E00, 0xF0803C},
	Green:     {"green", 0x009E73, 0x2BC495},
	Purple:    {"purple", 0xCC79A7, 0xDE9CC0},
	Orange:    {"orange", 0xE69F00, 0xE6A93A},
	Sky:       {"sky", 0x56B4E9, 0x8AD0F5},
}

func rgb(hex uint32) color.NRGBA {
	return color.NRGBA{R: uint8(hex >> 16), G: uint8(hex >> 8), B: uint8(hex), A: 0xFF}
}

// Name returns the name of the color in the style sheet.
func (t Tint) Name() string { return palette[max(t, Ink)].name }

// Light returns the light-mode color. Charts are always drawn with this color. The style sheet overrides it in dark
// mode.
func (t Tint) Light() color.NRGBA { return rgb(palette[max(t, Ink)].light) }

func (t Tint) dark() color.NRGBA { return rgb(palette[max(t, Ink)].dark) }

func tints() []Tint {
	return []Tint{Ink, Muted, Rule, Faint, Shade, Danger, Ground, Blue, Vermilion, Green, Purple, Orange, Sky}
}

// classOf returns the CSS class that StyleSheet defines for a color, or "" if there is none.
func classOf(c color.NRGBA) string {
	for _, t := range tints() {
		if t.Light() == (color.NRGBA{R: c.R, G: c.G, B: c.B, A: 0xFF}) {
			return t.Name()
		}
	}
	return ""
}

// SeriesTint returns the color of series i.
func SeriesTint(i int) Tint {
	series := [...]Tint{Blue, Vermilion, Green, Purple, Orange, Sky}
	return series[i%len(series)]
}

// ArmTint returns the color of the i-th experiment arm. If the label names a transport, it returns that transport's
// fixed color. A variant of a transport, such as QUIC/FEC, has another fixed color.
func ArmTint(i int, label string) Tint {
	transports := transportkind.Networked()
	plain := [...]Tint{Blue, Green, Vermilion} // in the order of transports
	variants := [...]Tint{Sky, Orange, Purple}
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

	label = strings.ReplaceAll(strings.ToLower(label), "/cubic", "") // the usual congestion control is no variant
	for word := range strings.FieldsFuncSeq(label, isSeparator) {
		switch at := slices.Index(transports, word); {
		case at < 0:
		case strings.Contains(label, word+"/") || withFEC.MatchString(label):
			return variants[at%len(variants)]
		default:
			return plain[at%len(plain)]
		}
	}
	return SeriesTint(i)
}

// withFEC matches the label of an arm whose axis quic_fec is on.
var withFEC = regexp.MustCompile(`^quic fec$|quic[ _]fec[ =](true|on)`)

// SeriesDash returns the dash pattern of series i.
func SeriesDash(i int) []vg.Length {
	dashes := [...][]vg.Length{nil, {7, 3}, {2, 2.5}, {8, 3, 2, 3}, {4, 4}, {12, 4}}
	return dashes[i%len(dashes)]
}

// Alpha returns the color with an opacity.
func (t Tint) Alpha(a float64) color.NRGBA {
	c := t.Light()
	c.A = uint8(a * 0xFF)
	return c
}

// Line returns the style of a line in this color.
func (t Tint) Line(width vg.Length, dashes ...vg.Length) draw.LineStyle {
	return draw.LineStyle{Color: t.Light(), Width: width, Dashes: dashes}
}

// contrastMin is the minimum contrast ratio for text (WCAG 2.1, 1.4.3).
const contrastMin = 4.5

// legible returns t if text in that color has enough contrast, and otherwise the color of normal text.
func legible(t Tint) Tint {
	if contrast(t.Light(), Ground.Light()) < contrastMin || contrast(t.dark(), Ground.dark()) < contrastMin {
		return Ink
	}
	return t
}

// contrast returns the WCAG contrast ratio of two colors.
func contrast(a, b color.NRGBA) float64 {
	luminance := func(c color.NRGBA) float64 {
		part := func(v uint8) float64 {
			x := float64(v) / 0xFF
			if x <= .04045 {
				return x / 12.92
			}
			return math.Pow((x+.055)/1.055, 2.4)
		}
		return .2126*part(c.R) + .7152*part(c.G) + .0722*part(c.B)
	}
	x := luminance(a)
	y := luminance(b)
	return (max(x, y) + .05) / (min(x, y) + .05)
}

// Text returns a text style that is anchored at the upper left corner.
func Text(t Tint, size vg.Length, bold bool) draw.TextStyle {
	f := font.Font{Typeface: "Liberation", Variant: "Sans", Size: size}
	if bold {
		f.Weight = xfont.WeightBold
	}
	return draw.TextStyle{
		Color:   legible(t).Light(),
		Font:    f,
		XAlign:  draw.XLeft,
		YAlign:  draw.YTop,
		Handler: svg.Words{Handler: plot.DefaultTextHandler},
	}
}

// newPlot returns a plot with themed axes. It has no title, because Sheet draws the titles.
func newPlot() *plot.Plot {
	p := plot.New()
	p.BackgroundColor = nil
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Padding = 0
		axis.LineStyle = Rule.Line(1)
		axis.Tick.LineStyle = Rule.Line(.75)
		axis.Tick.Length = 4
		style := Text(Muted, TextSize, false)
		axis.Tick.Label.Font = style.Font
		axis.Tick.Label.Color = style.Color
		axis.Tick.Label.Handler = style.Handler
		axis.Label.TextStyle.Font = style.Font
		axis.Label.TextStyle.Color = style.Color
		axis.Label.TextStyle.Handler = style.Handler
		axis.Label.Padding = 3
	}

	p.Y.LineStyle.Width = 0
	p.Y.Tick.Length = 0
	p.Y.Padding = 2
	return p
}

// SeriesGlyph returns the shape of a series, so that color is not the only distinction.
func SeriesGlyph(i int) draw.GlyphDrawer {
	shapes := [...]draw.GlyphDrawer{
		draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}, draw.RingGlyph{},
		Diamond{}, draw.CrossGlyph{}, draw.PlusGlyph{}, draw.SquareGlyph{},
	}
	return shapes[i%len(shapes)]
}

// Style is the appearance of a series or a mark, and its entry in the legend.
type Style struct {
	Label  string // legend text; empty omits the legend entry
	Tint   Tint
	Alpha  float64   // 0 means opaque
	Width  vg.Length // line width; 0 means the default, or no line if there is a Glyph
	Dash   []vg.Length
	Glyph  draw.GlyphDrawer
	Radius vg.Length // glyph radius; 0 means the default
	Box    bool      // a filled box instead of a line
}

// ArmStyle returns the line style of arm i.
func ArmStyle(i int, label string) Style {
	return Style{Label: label, Tint: ArmTint(i, label), Dash: SeriesDash(i)}
}

// With returns a copy of the style with the given legend label. An empty label omits the legend entry.
func (s Style) With(label string) Style {
	s.Label = label
	return s
}

func (s Style) hasLine() bool { return !s.Box && (s.Glyph == nil || s.Width > 0) }

func (s Style) color() color.NRGBA { return s.Tint.Alpha(cmp.Or(s.Alpha, 1)) }

func (s Style) line() draw.LineStyle {
	return draw.LineStyle{Color: s.color(), Width: cmp.Or(s.Width, 1.75), Dashes: s.Dash}
}

func (s Style) glyph() draw.GlyphStyle {
	return draw.GlyphStyle{Color: s.color(), Radius: cmp.Or(s.Radius, 3.5), Shape: s.Glyph}
}
