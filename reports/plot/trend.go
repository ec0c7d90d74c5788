package plot

import (
	"math"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// TrendSeries holds one point per result, in chronological order.
type TrendSeries struct {
	Label  string
	Points []TrendPoint
	Minor  bool // drawn as gray dots, under one label for all such series
}

// TrendPoint is the value of a series in one result.
type TrendPoint struct {
	Value  float64 // NaN leaves a gap
	Bound  result.Limit
	Limits []TrendLimit
	Change string // the size of the lasting change that begins here, such as "+20%"
}

// TrendLimit is a threshold, with its limit in the unit of the chart.
type TrendLimit struct {
	Threshold string  `json:"threshold"`
	Value     float64 `json:"value"`
}

// markedMax is the number of results up to which a trend marks and describes each point.
const markedMax = 30

// Trend plots a metric over results in chronological order, at equal spacing. It connects consecutive results that both
// have an exact value. The vertical axis begins at zero. The name of a result may have several lines.
func Trend(name, title, yUnit string, results []string, series []TrendSeries) Figure {
	d := drawing.NewData(title+". ", "result", "series", "value", "unit", "bound", "thresholds", "change")
	limits, key := limitLines(series, len(results))
	panel := drawing.Panel{Refs: changeMarks(series, results)}
	unit := drawing.Plain
	minor := drawing.Series{
		Label: "other settings", Tint: drawing.Rule, Glyph: draw.CircleGlyph{}, Radius: 1.5,
	}
	drawn := 0
	tints := map[drawing.Tint]int{}
	for _, one := range series {
		var measured []int
		for at, p := range one.Points {
			if math.IsNaN(p.Value) {
				continue
			}
			if p.Value >= 10_000 {
				unit = drawing.Count
			}
			measured = append(measured, at)
			d.Row(oneLine(results[at]), one.Label, p.Value, yUnit, p.Bound, thresholdsOf(p.Limits), p.Change)
			if one.Minor {
				p.addTo(&minor, at)
			}
		}
		if one.Minor {
			continue
		}

		for i, at := range measured {
			if p := one.Points[at]; len(results) <= markedMax || i == 0 || i == len(measured)-1 || p.Change != "" {
				d.Sayf("%s, %s: %s. ", one.Label, oneLine(results[at]), p.text())
			}
		}
		panel.Series = append(panel.Series, one.drawn(drawn, tints)...)
		drawn++
	}
	if len(minor.Points) > 0 {
		panel.Series = append(panel.Series, minor)
	}
	panel.Series = append(panel.Series, limits...)
	for _, limit := range limits {
		d.Sayf("Dashed: %s. ", limit.Label)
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
		Y:      drawing.Axis{Label: yUnit, Unit: unit, Pad: .05, Count: 5},
		Panels: []drawing.Panel{panel},
		Key:    key,
	}.Draw)
}

func oneLine(name string) string { return strings.ReplaceAll(name, "\n", " · ") }

func (p TrendPoint) text() string {
	text := format.Significant(p.Value)
	if p.Bound != result.Exact {
		text += " (" + string(p.Bound) + " bound)"
	}
	if p.Change != "" {
		text += ", where a lasting change of " + p.Change + " begins"
	}
	return text
}

func (p TrendPoint) addTo(s *drawing.Series, at int) {
	s.Add(float64(at), p.Value)
	s.Points[len(s.Points)-1].YBound = p.Bound
}

// connected reports whether the line passes through the point of a result.
func (t TrendSeries) connected(at int) bool {
	return at >= 0 && at < len(t.Points) && !math.IsNaN(t.Points[at].Value) && t.Points[at].Bound == result.Exact
}

// drawn returns the i-th line of a chart, and its loose points. In a long trend, glyphs and dashes would hide the line.
// Only the loose points then have a glyph, and the first line of each color is solid. tints counts the lines by color.
func (t TrendSeries) drawn(i int, tints map[drawing.Tint]int) []drawing.Series {
	line := drawing.Series{Style: drawing.ArmStyle(i, t.Label)}
	loose := drawing.Series{Tint: line.Tint, Glyph: draw.CircleGlyph{}, Radius: 1.5}
	if len(t.Points) <= markedMax {
		filled := [...]draw.GlyphDrawer{draw.CircleGlyph{}, draw.BoxGlyph{}, draw.PyramidGlyph{}}
		line.Width, line.Glyph = 1.75, filled[i%len(filled)]
		loose.Glyph, loose.Radius = line.Glyph, 0
	} else {
		line.Width = 1.25
		line.Dash = drawing.SeriesDash(tints[line.Tint])
		tints[line.Tint]++
	}

	for at, p := range t.Points {
		if t.connected(at) && (t.connected(at-1) || t.connected(at+1)) {
			p.addTo(&line, at)
		} else {
			line.Add(float64(at), math.NaN())
			p.addTo(&loose, at)
		}
	}
	return []drawing.Series{line, loose}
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
