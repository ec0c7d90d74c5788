package plot

import (
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/internal/view/chart"
)

// TrendSeries holds one value per result, in chronological order. A missing value is NaN.
type TrendSeries struct {
	Label  string
	Values []float64
}

// Trend plots a metric over results in chronological order, at equal spacing. It connects consecutive results that both
// have a value. The vertical axis begins at zero.
func Trend(name, title, yLabel string, results []string, series []TrendSeries) Figure {
	d := chart.NewData(title+". ", "result", "series", "value")
	// Filled glyphs keep isolated points visible.
	filled := [...]draw.GlyphDrawer{draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}}
	var panel chart.Panel
	for i, one := range series {
		s := chart.Series{Style: chart.ArmStyle(i, one.Label)}
		s.Width, s.Glyph = 1.75, filled[i%len(filled)]
		for at, value := range one.Values {
			if s.Add(float64(at), value); !math.IsNaN(value) {
				d.Row(results[at], one.Label, value)
				d.Sayf("%s, %s: %.3g. ", one.Label, results[at], value)
			}
		}
		panel.Series = append(panel.Series, s)
	}
	return d.Figure(name, title, chart.Lines{
		X: chart.Axis{
			Label: "commit, in the order of the measurements", Min: -.5, Max: float64(len(results)) - .5,
			Ticks: trendTicks(results), NoGrid: true,
		},
		Y: chart.Axis{Label: yLabel, Unit: chart.Plain, Pad: .05, Count: 5}, Panels: []chart.Panel{panel},
	}.Draw)
}

// trendTicks returns one tick per result, and labels at most 12 of them.
func trendTicks(results []string) plot.ConstantTicks {
	every := max(1, int(math.Ceil(float64(len(results))/float64(12))))
	var ticks []plot.Tick
	for i, label := range results {
		tick := plot.Tick{Value: float64(i)}
		if i%every == 0 {
			tick.Label = label
		}
		ticks = append(ticks, tick)
	}
	return ticks
}
