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
	Minor  bool // drawn as gray dots, under one label for all such series
}

// markedMax is the number of results up to which a trend marks and describes each point.
const markedMax = 30

// Trend plots a metric over results in chronological order, at equal spacing. It connects consecutive results that both
// have a value. The vertical axis begins at zero. The name of a result may have several lines.
func Trend(name, title, yLabel string, results []string, series []TrendSeries) Figure {
	d := drawing.NewData(title+". ", "result", "series", "value")
	var panel drawing.Panel
	unit := drawing.Plain
	minor := drawing.Series{Style: drawing.Style{
		Label: "other settings", Tint: drawing.Rule, Glyph: draw.CircleGlyph{}, Radius: 1.5,
	}}
	drawn := 0
	tints := map[drawing.Tint]int{}
	for _, one := range series {
		var measured []int
		for at, value := range one.Values {
			if math.IsNaN(value) {
				continue
			}
			if value >= 10_000 {
				unit = drawing.Count
			}
			measured = append(measured, at)
			d.Row(oneLine(results[at]), one.Label, value)
			if one.Minor {
				minor.Add(float64(at), value)
			}
		}
		if one.Minor {
			continue
		}

		if len(results) > markedMax && len(measured) > 2 {
			measured = []int{measured[0], measured[len(measured)-1]}
		}
		for _, at := range measured {
			d.Sayf("%s, %s: %s. ", one.Label, oneLine(results[at]), format.Significant(one.Values[at]))
		}
		panel.Series = append(panel.Series, one.drawn(drawn, tints)...)
		drawn++
	}
	if len(minor.Points) > 0 {
		panel.Series = append(panel.Series, minor)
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

func oneLine(name string) string { return strings.ReplaceAll(name, "\n", " · ") }

// drawn returns the i-th line of a chart. In a long trend, glyphs and dashes would hide the line. Only the points
// without a neighbor then have a glyph, and the first line of each color is solid. tints counts the lines by color.
func (t TrendSeries) drawn(i int, tints map[drawing.Tint]int) []drawing.Series {
	line := drawing.Series{Style: drawing.ArmStyle(i, t.Label)}
	for at, value := range t.Values {
		line.Add(float64(at), value)
	}
	if len(t.Values) <= markedMax {
		filled := [...]draw.GlyphDrawer{draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}}
		line.Width, line.Glyph = 1.75, filled[i%len(filled)]
		return []drawing.Series{line}
	}

	line.Width = 1.25
	line.Dash = drawing.SeriesDash(tints[line.Tint])
	tints[line.Tint]++
	isolated := drawing.Series{Style: drawing.Style{Tint: line.Tint, Glyph: draw.CircleGlyph{}, Radius: 1.5}}
	gap := func(at int) bool { return at < 0 || at >= len(t.Values) || math.IsNaN(t.Values[at]) }
	for at, value := range t.Values {
		if !gap(at) && gap(at-1) && gap(at+1) {
			isolated.Add(float64(at), value)
		}
	}
	return []drawing.Series{line, isolated}
}

// trendTicks labels at most 12 results, including the newest. In a short trend, the others have a tick too.
func trendTicks(results []string) plot.ConstantTicks {
	every := max(1, int(math.Ceil(float64(len(results))/float64(12))))
	var ticks []plot.Tick
	for i, label := range results {
		tick := plot.Tick{Value: float64(i)}
		if (len(results)-1-i)%every == 0 {
			tick.Label = shortened(label)
		} else if len(results) > markedMax {
			continue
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
