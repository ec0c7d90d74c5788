package plot

import (
	"fmt"
	"math"
	"sort"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// HeatArm holds one arm's latencies over time. Cells lists only the non-empty cells.
type HeatArm struct {
	Label    string
	N        int64 // number of operations
	Measured []Span
	Faults   []TimelineFault
	Cells    []HeatCell
	// Unanswered counts the operations that did not succeed, per time interval. These cells have no latency range.
	Unanswered []HeatCell
}

// HeatCell counts the operations with an intended start in one time interval and a latency in one range.
type HeatCell struct {
	FromS, ToS    float64
	LowUs, HighUs float64
	Count         int64
}

// HeatStepsPerDecade is the number of latency buckets per factor of ten.
const HeatStepsPerDecade = 10

// heatLevels is the number of shades.
const heatLevels = 6

// LatencyHeatMap draws the latency distribution over time.
func LatencyHeatMap(name string, arms []HeatArm) Figure {
	d := drawing.NewData("Heat map of response time against intended start. ",
		"arm", "from_s", "to_s", "low_us", "high_us", "operations")
	h := heat{most: 1}
	end := 0.0
	var edges []float64
	for _, arm := range arms {
		top := 0.0
		without := int64(0)
		for _, c := range arm.Cells {
			d.Row(arm.Label, c.FromS, c.ToS, c.LowUs, c.HighUs, c.Count)
			h.most, end, top, edges = max(h.most, c.Count), max(end, c.ToS), max(top, c.HighUs), append(edges, c.LowUs, c.HighUs)
		}

		for _, c := range arm.Unanswered {
			d.Row(arm.Label, c.FromS, c.ToS, "", "", c.Count)
			without += c.Count
		}

		d.Sayf("%s: %d operations, the slowest below %s", arm.Label, arm.N, format.ShortDuration(top))
		if without > 0 {
			d.Sayf(", %d without a response", without)
		}
		d.Alt += ". "
	}

	l := drawing.Lines{
		X:      secondsAxis(end),
		Y:      logTime("response time by intended start (log)").Fit(edges...),
		Height: 205,
		Key:    []drawing.Style{faultStyle()},
	}

	for _, arm := range arms {
		l.Panels = append(l.Panels, h.panel(arm, l.Y.Max))
	}
	return d.Figure(name, "Response time of all operations over time (latency and shade on log scales)",
		func(s *drawing.Sheet) {
			s.Label("operations per cell")
			l.Draw(s)
		})
}

// heat is the color scale that all panels share. It holds the maximum count in any cell.
type heat struct{ most int64 }

// level returns the zero-based shade of a count, on a log scale.
func (h heat) level(count int64) int {
	if h.most <= 1 {
		return heatLevels - 1
	}
	return min(heatLevels-1, int(heatLevels*math.Log(float64(count))/math.Log(float64(h.most))))
}

// shades returns an empty series for each shade, labeled with the range of counts that the shade represents.
func (h heat) shades() []drawing.Series {
	all := make([]drawing.Series, heatLevels)
	from := int64(1)
	for level := range all {
		all[level].Style = drawing.Style{Tint: drawing.Purple, Box: true, Alpha: .14 + .86*float64(level)/(heatLevels-1)}
		count := int64(sort.Search(int(h.most-from+1), func(i int) bool { return h.level(from+int64(i)) > level }))
		if count == 1 {
			all[level].Label = fmt.Sprint(from)
		} else if count > 1 {
			all[level].Label = fmt.Sprintf("%d–%d", from, from+count-1)
		}
		from += count
	}
	return all
}

// panel returns the heat map of an arm. Operations that did not succeed are marked just below highUs, the axis maximum.
func (h heat) panel(arm HeatArm, highUs float64) drawing.Panel {
	p := drawing.Panel{
		Title:  fmt.Sprintf("%s (%d operations)", arm.Label, arm.N),
		Series: h.shades(),
		Marks:  []drawing.Mark{faultHeads(arm.Faults)},
	}

	for _, span := range arm.Measured {
		p.Refs = append(p.Refs, drawing.Band(span.FromS, span.ToS, ""))
	}
	for _, c := range arm.Cells {
		s := &p.Series[max(0, h.level(c.Count))]
		s.Boxes = append(s.Boxes, drawing.Box{Left: c.FromS, Right: c.ToS, Bottom: c.LowUs, Top: c.HighUs})
	}

	without := drawing.Series{Style: cross("no response")}
	for _, c := range arm.Unanswered {
		without.Add((c.FromS+c.ToS)/2, highUs*.6)
	}

	if len(without.Points) > 0 {
		p.Series = append(p.Series, without)
	}
	return p
}
