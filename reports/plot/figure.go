package plot

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/internal/view/chart"
)

// Figure is a chart that can be rendered in several formats. Its fields are Name (the base name of its files), Title
// and Alt (the alt text). Its methods SVG, HTML, PNG and CSV render the formats that the package comment lists.
// Its method Named replaces the arm labels in the CSV data with arm names.
type Figure = chart.Figure

// Unit selects the number format of an axis.
type Unit = chart.Unit

// Values of Unit.
const (
	UnitMicroseconds   = chart.Microseconds
	UnitBytes          = chart.Bytes
	UnitBytesPerSecond = chart.BytesPerSecond
	UnitCount          = chart.Count
)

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
