package plot

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/chart"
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
