package plot

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// limitLines returns one line per limit, along the results that have it.
func limitLines(series []TrendSeries, results int) (lines []drawing.Series, key []drawing.Style) {
	var limits []TrendLimit
	applies := map[TrendLimit][]bool{}
	highest := 0.0
	for _, one := range series {
		for at, p := range one.Points {
			if p.Value > highest {
				highest = p.Value
			}
			for _, limit := range p.Limits {
				if applies[limit] == nil {
					limits, applies[limit] = append(limits, limit), make([]bool, results)
				}
				applies[limit][at] = true
			}
		}
	}

	const factorMax = 10 // a higher limit would flatten the values
	for _, limit := range limits {
		line := drawing.Series{
			Label: "limit " + limit.Threshold, Tint: drawing.Danger, Width: 1.25, Dash: []vg.Length{6, 4},
		}
		if highest > 0 && limit.Value > factorMax*highest {
			key = append(key, line.With(line.Label+" (far above the chart)"))
			continue
		}

		has := func(at int) bool { return at >= 0 && at < results && applies[limit][at] }
		for at := range results {
			if has(at) && !has(at-1) {
				line.Add(float64(at)-.4, limit.Value)
			}
			if has(at) && !has(at+1) {
				line.Add(float64(at)+.4, limit.Value)
				line.Add(float64(at)+.5, math.NaN())
			}
		}
		lines = append(lines, line)
	}
	return lines, key
}

// changeMarks returns a vertical line at each result with which a lasting change begins. Only the newest has a text,
// because neighboring texts would overlap.
func changeMarks(series []TrendSeries, results []string) (marks []drawing.Ref) {
	for at, name := range results {
		if slices.ContainsFunc(series, func(one TrendSeries) bool { return one.Points[at].Change != "" }) {
			if len(marks) > 0 {
				marks[len(marks)-1].Text = ""
			}
			style := drawing.Style{Label: "lasting change", Tint: drawing.Ink, Width: 1}
			marks = append(marks, drawing.Ref{Style: style, At: float64(at), Text: shortened(name)})
		}
	}
	return marks
}

func thresholdsOf(limits []TrendLimit) string {
	var texts []string
	for _, limit := range limits {
		texts = append(texts, limit.Threshold)
	}
	return strings.Join(texts, " ")
}
