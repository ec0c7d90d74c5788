package plot

import (
	"math"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// TrendSeries holds one value per result, in chronological order. A missing value is NaN.
type TrendSeries struct {
	Label  string
	Values []float64
}

// Trend plots a metric over results in chronological order, at equal spacing. It connects consecutive results that both
// have a value. The vertical axis begins at zero. The name of a result may have several lines.
func Trend(name, title, yLabel string, results []string, series []TrendSeries) Figure {
	d := drawing.NewData(title+". ", "result", "series", "value")
	// Filled glyphs keep isolated points visible.
	filled := [...]draw.GlyphDrawer{draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}}
	var panel drawing.Panel
	unit := drawing.Plain
	for i, one := range series {
		s := drawing.Series{Style: drawing.ArmStyle(i, one.Label)}
		s.Width, s.Glyph = 1.75, filled[i%len(filled)]
		for at, value := range one.Values {
			s.Add(float64(at), value)
			if !math.IsNaN(value) {
				if value >= 10_000 {
					unit = drawing.Count
				}
				result := strings.ReplaceAll(results[at], "\n", " · ")
				d.Row(result, one.Label, value)
				d.Sayf("%s, %s: %s. ", one.Label, result, format.Significant(value))
			}
		}
		panel.Series = append(panel.Series, s)
	}

	last := float64(len(results) - 1)
	margin := max(.5, last/4) // space for the last label on a phone screen
	return d.Figure(name, title, drawing.Lines{
		X: drawing.Axis{
			Label:  "results, oldest first",
			Min:    -margin / 2,
			Max:    last + margin,
			Ticks:  trendTicks(results),
			NoGrid: true,
		},
		Y:      drawing.Axis{Label: yLabel, Unit: unit, Pad: .05, Count: 5},
		Panels: []drawing.Panel{panel},
	}.Draw)
}

// trendTicks returns one tick per result, and labels at most 12 of them, including the newest.
func trendTicks(results []string) plot.ConstantTicks {
	every := max(1, int(math.Ceil(float64(len(results))/float64(12))))
	var ticks []plot.Tick
	for i, label := range results {
		tick := plot.Tick{Value: float64(i)}
		if (len(results)-1-i)%every == 0 {
			tick.Label = shortened(label)
		}
		ticks = append(ticks, tick)
	}
	return ticks
}

// shortened limits the length of each line of a tick label, so that two labels fit on a phone screen.
func shortened(label string) string {
	const lengthMax = 22
	const padding = "\u00a0\u00a0" // keeps long labels apart if the browser's font is wider than the measured one
	lines := strings.Split(label, "\n")
	for i, line := range lines {
		if text := []rune(line); len(text) > lengthMax { // keep the end, where versions differ
			lines[i] = string(text[:lengthMax/2-1]) + "…" + string(text[len(text)-lengthMax/2:])
		}
		lines[i] = padding + lines[i] + padding
	}
	return strings.Join(lines, "\n")
}
