package plot

import (
	"image/color"
	"math"
	"strings"
	"unicode"

	xfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/svg"
)

// tint is a colour with its name in the style sheet and its variant for dark pages.
type tint struct {
	name        string
	light, dark color.NRGBA
}

func rgb(hex uint32) color.NRGBA {
	return color.NRGBA{R: uint8(hex >> 16), G: uint8(hex >> 8), B: uint8(hex), A: 0xFF}
}

// Colours of text and lines.
var (
	ink    = tint{"ink", rgb(0x1F2328), rgb(0xE6EDF3)}
	muted  = tint{"muted", rgb(0x59636E), rgb(0xA4AEBA)}
	rule   = tint{"rule", rgb(0x8C959F), rgb(0x6E7681)}
	grid   = tint{"grid", rgb(0xE3E7EB), rgb(0x2B323A)}
	shade  = tint{"shade", rgb(0xF0F3F6), rgb(0x1C232B)}
	danger = tint{"danger", rgb(0xB42318), rgb(0xFF7B72)}
	ground = tint{"ground", rgb(0xFFFFFF), rgb(0x0D1117)} // page background
)

// The Okabe–Ito palette, in the order in which series use it. The dark variants are lighter shades of the same hues.
var (
	blue      = tint{"blue", rgb(0x0072B2), rgb(0x58A6E8)}
	vermilion = tint{"vermilion", rgb(0xD55E00), rgb(0xF0803C)}
	green     = tint{"green", rgb(0x009E73), rgb(0x2BC495)}
	purple    = tint{"purple", rgb(0xCC79A7), rgb(0xDE9CC0)}
	orange    = tint{"orange", rgb(0xE69F00), rgb(0xE6A93A)}
	sky       = tint{"sky", rgb(0x56B4E9), rgb(0x8AD0F5)}
)

func tints() []tint {
	return []tint{ink, muted, rule, grid, shade, danger, ground, blue, vermilion, green, purple, orange, sky}
}

// classOf returns the class of a colour in StyleSheet.
func classOf(c color.NRGBA) string {
	for _, t := range tints() {
		if t.light.R == c.R && t.light.G == c.G && t.light.B == c.B {
			return t.name
		}
	}
	return ""
}

func seriesTint(i int) tint {
	series := [...]tint{blue, vermilion, green, purple, orange, sky}
	return series[i%len(series)]
}

// armTint returns the colour of an arm. A transport has the same colour in every chart, wherever the label names it.
func armTint(i int, label string) tint {
	for word := range strings.FieldsFuncSeq(strings.ToLower(label), func(r rune) bool { return !unicode.IsLetter(r) }) {
		switch word {
		case "tcp":
			return blue
		case "quic":
			return vermilion
		case "tls":
			return green
		}
	}
	return seriesTint(i)
}

func seriesDash(i int) []vg.Length {
	dashes := [...][]vg.Length{nil, {7, 3}, {2, 2.5}, {8, 3, 2, 3}, {4, 4}, {12, 4}}
	return dashes[i%len(dashes)]
}

func (t tint) alpha(a float64) color.NRGBA {
	c := t.light
	c.A = uint8(a * 0xFF)
	return c
}

func (t tint) line(width vg.Length, dashes ...vg.Length) draw.LineStyle {
	return draw.LineStyle{Color: t.light, Width: width, Dashes: dashes}
}

// contrastMin is the minimum contrast of text (WCAG 2.1, 1.4.3).
const contrastMin = 4.5

// legible returns t if text in that colour has enough contrast, and otherwise the colour of normal text.
func legible(t tint) tint {
	if contrast(t.light, ground.light) < contrastMin || contrast(t.dark, ground.dark) < contrastMin {
		return ink
	}
	return t
}

// contrast returns the WCAG contrast ratio of two colours.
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
	x, y := luminance(a), luminance(b)
	return (max(x, y) + .05) / (min(x, y) + .05)
}

func textStyle(t tint, size vg.Length, bold bool) draw.TextStyle {
	f := font.Font{Typeface: "Liberation", Variant: "Sans", Size: size}
	if bold {
		f.Weight = xfont.WeightBold
	}
	return draw.TextStyle{
		Color: legible(t).light, Font: f, XAlign: draw.XLeft, YAlign: draw.YTop,
		Handler: svg.Words{Handler: plot.DefaultTextHandler},
	}
}

// newPlot returns a plot with the theme's axes and no title: the sheet writes titles.
func newPlot() *plot.Plot {
	p := plot.New()
	p.BackgroundColor = nil
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Padding = 0
		axis.LineStyle = rule.line(1)
		axis.Tick.LineStyle = rule.line(.75)
		axis.Tick.Length = 4
		style := textStyle(muted, textSize, false)
		axis.Tick.Label.Font, axis.Tick.Label.Color, axis.Tick.Label.Handler = style.Font, style.Color, style.Handler
		axis.Label.TextStyle.Font, axis.Label.TextStyle.Color = style.Font, style.Color
		axis.Label.TextStyle.Handler = style.Handler
		axis.Label.Padding = 3
	}
	p.Y.LineStyle.Width = 0
	p.Y.Tick.Length = 0
	p.Y.Padding = 2
	return p
}
