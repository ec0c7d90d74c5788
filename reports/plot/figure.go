package plot

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/internal/view/chart"
)

// Figure is a chart that can be rendered in several formats. Its fields are Name (the base name of its files), Title
// and Alt (the alt text). Its methods SVG, Inline, HTML, PNG and CSV render the formats that the package comment lists.
// Its method Named replaces the arm labels in the CSV data with arm names.
type Figure = chart.Figure

// Size selects a layout width. It is ignored, because HTML output adapts to any width.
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

// WriteVectors is like [Write], but omits the PNG files, which account for most of the output size.
func WriteVectors(dir string, figures []Figure) error { return chart.Write(dir, figures, false) }

// logTime returns a log axis of microseconds.
func logTime(label string) chart.Axis {
	return chart.Axis{Label: label, Unit: chart.Microseconds, Log: true}
}

// dot returns the style of filled circles.
func dot(t chart.Tint, radius vg.Length, alpha float64) chart.Style {
	return chart.Style{Tint: t, Glyph: draw.CircleGlyph{}, Radius: radius, Alpha: alpha}
}

// cross returns the marker style for operations that did not succeed.
func cross(label string) chart.Style {
	return chart.Style{Label: label, Tint: chart.Danger, Glyph: draw.CrossGlyph{}, Radius: 3}
}
