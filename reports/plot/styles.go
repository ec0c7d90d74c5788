package plot

import (
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// logTime returns a log axis of microseconds.
func logTime(label string) drawing.Axis {
	return drawing.Axis{Label: label, Unit: drawing.Microseconds, Log: true}
}

// dot returns the style of filled circles.
func dot(t drawing.Tint, radius vg.Length, alpha float64) drawing.Style {
	return drawing.Style{Tint: t, Glyph: draw.CircleGlyph{}, Radius: radius, Alpha: alpha}
}

// cross returns the marker style for operations that did not succeed.
func cross(label string) drawing.Style {
	return drawing.Style{Label: label, Tint: drawing.Danger, Glyph: draw.CrossGlyph{}, Radius: 3}
}
