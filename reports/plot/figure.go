package plot

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/internal/chart"
)

// Figure is a chart that can be rendered in several formats. Its fields are Name, the base name of its files, Title,
// and Alt, the alternative text. Its methods SVG, Inline, HTML, PNG and CSV return the formats that the package comment
// lists, and Named replaces the labels of arms in its data.
type Figure = chart.Figure

// Size is the width for which a chart was laid out. It no longer has an effect, because HTML output fits any width.
type Size = chart.Size

// Values of Size.
const (
	Wide   = chart.Wide
	Narrow = chart.Narrow
)

// Sizes returns all sizes.
func Sizes() []Size { return []Size{Wide, Narrow} }

// Unit selects the number format of an axis.
type Unit = chart.Unit

// Values of Unit.
const (
	UnitMicroseconds   = chart.Microseconds
	UnitBytes          = chart.Bytes
	UnitBytesPerSecond = chart.BytesPerSecond
	UnitCount          = chart.Count
)

// StyleSheet returns the charts' CSS variables for a light and a dark page, and the rules that use them.
func StyleSheet() (light, dark, rules string) { return chart.StyleSheet() }

// Write creates dir, and writes each chart into it as SVG, PNG and CSV.
func Write(dir string, figures []Figure) error { return chart.Write(dir, figures, true) }

// WriteVectors is [Write] without the PNG files, which take most of the space.
func WriteVectors(dir string, figures []Figure) error { return chart.Write(dir, figures, false) }

// duration formats microseconds with three significant digits.
func duration(us float64) string { return chart.Format(chart.Microseconds, us) }

// logTime returns a log axis of microseconds.
func logTime(label string) chart.Axis {
	return chart.Axis{Label: label, Unit: chart.Microseconds, Log: true}
}

// dot returns the style of filled circles.
func dot(t chart.Tint, radius vg.Length, alpha float64) chart.Style {
	return chart.Style{Tint: t, Glyph: draw.CircleGlyph{}, Radius: radius, Alpha: alpha}
}

// cross returns the style of operations without a response.
func cross(label string) chart.Style {
	return chart.Style{Label: label, Tint: chart.Danger, Glyph: draw.CrossGlyph{}, Radius: 3}
}
