package plot

import (
	"fmt"
	"image/color"
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// HeatArm holds one arm's latencies over time. Cells lists only the non-empty cells.
type HeatArm struct {
	Label    string
	N        int64 // operations
	Measured []Span
	Faults   []TimelineFault
	Cells    []HeatCell
	// Unanswered are the columns with scheduled operations that got no reply; they have no latency range.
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
	f := Figure{
		Name:  name,
		Title: "Response time of all operations over time (latency and shade on log scales)",
		Alt:   "Heat map of response time against intended start. ",
		rows:  [][]string{{"arm", "from_s", "to_s", "low_us", "high_us", "operations"}},
	}
	h := heat{most: 1, low: math.Inf(1), high: 0}
	for _, arm := range arms {
		top := 0.0
		for _, c := range arm.Cells {
			f.rows = append(f.rows, []string{arm.Label, number(c.FromS), number(c.ToS), number(c.LowUs), number(c.HighUs),
				strconv.FormatInt(c.Count, 10)})
			h.most = max(h.most, c.Count)
			h.low, h.high, h.end = min(h.low, c.LowUs), max(h.high, c.HighUs), max(h.end, c.ToS)
			top = max(top, c.HighUs)
		}
		without := int64(0)
		for _, c := range arm.Unanswered {
			f.rows = append(f.rows, []string{arm.Label, number(c.FromS), number(c.ToS), "", "", strconv.FormatInt(c.Count, 10)})
			without += c.Count
		}
		f.Alt += fmt.Sprintf("%s: %d operations, the slowest below %s", arm.Label, arm.N, microseconds(math.Round(top)))
		if without > 0 {
			f.Alt += fmt.Sprintf(", %d without a response", without)
		}
		f.Alt += ". "
	}
	h.low, h.high = logBounds(h.low, h.high)
	f.compose = func(s *sheet) { h.compose(s, arms) }
	return f
}

// heat holds the scales that the panels share.
type heat struct {
	most           int64
	low, high, end float64
}

// level returns the zero-based shade of a count, on a log scale.
func (h heat) level(count int64) int {
	if h.most <= 1 {
		return heatLevels - 1
	}
	return min(heatLevels-1, int(heatLevels*math.Log(float64(count))/math.Log(float64(h.most))))
}

func heatAlpha(level int) float64 { return .14 + .86*float64(level)/(heatLevels-1) }

func (h heat) compose(s *sheet, arms []HeatArm) {
	var key []keyEntry
	from := int64(1)
	for level := range heatLevels {
		to := from
		for to < h.most && h.level(to+1) <= level {
			to = max(to+1, h.lastOf(level))
		}
		if h.level(from) != level {
			continue
		}
		label := strconv.FormatInt(from, 10)
		if to > from {
			label += "–" + strconv.FormatInt(to, 10)
		}
		key = append(key, keyEntry{label: label, tint: purple, box: true, alpha: heatAlpha(level)})
		from = to + 1
	}
	s.label("operations per cell")
	key = append(key, keyEntry{label: "fault", tint: danger, glyph: arrowDown{}})
	if slices.ContainsFunc(arms, func(a HeatArm) bool { return len(a.Unanswered) > 0 }) {
		key = append(key, keyEntry{label: "no response", tint: danger, glyph: draw.CrossGlyph{}})
	}
	s.key(key...)
	for i, arm := range arms {
		s.gap(4)
		s.heading(fmt.Sprintf("%s (%d operations)", arm.Label, arm.N), ink)
		s.label("response time by intended start (log)")
		p := h.panel(arm)
		if i == len(arms)-1 {
			p.X.Label.Text = "seconds since the start"
		}
		s.panel(p, 210)
	}
}

// lastOf returns the largest count that has the given shade.
func (h heat) lastOf(level int) int64 {
	at := int64(math.Ceil(math.Exp(math.Log(float64(h.most))*float64(level+1)/heatLevels))) - 1
	for at > 1 && h.level(at) > level {
		at--
	}
	return min(max(at, 1), h.most)
}

func (h heat) panel(arm HeatArm) *plot.Plot {
	p := newPlot()
	p.X.Min, p.X.Max, p.X.Tick.Marker = 0, max(h.end, 1), linear(12, plain)
	logTime(&p.Y, h.low, h.high)
	for _, span := range arm.Measured {
		p.Add(rectangle(span.FromS, span.ToS, math.Inf(-1), math.Inf(1), shade.light))
	}
	addGrid(p, true, false)
	for level := range heatLevels {
		var boxes [][4]float64
		for _, c := range arm.Cells {
			if h.level(c.Count) == level {
				boxes = append(boxes, [4]float64{c.FromS, c.ToS, c.LowUs, c.HighUs})
			}
		}
		p.Add(filled(boxes, purple.alpha(heatAlpha(level))))
	}
	p.Add(faultHeads(arm.Faults))
	var without []point
	for _, c := range arm.Unanswered {
		without = append(without, point{(c.FromS + c.ToS) / 2, h.high * .6})
	}
	p.Add(glyphs(without, draw.GlyphStyle{Color: danger.light, Radius: 3, Shape: draw.CrossGlyph{}}))
	return p
}

// filled fills boxes (x0, x1, y0, y1) as one path, which keeps the file small.
func filled(boxes [][4]float64, fill color.Color) mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		var path vg.Path
		for _, b := range boxes {
			left, right := max(x(b[0]), c.Min.X), min(x(b[1]), c.Max.X)
			bottom, top := max(y(b[2]), c.Min.Y), min(y(b[3]), c.Max.Y)
			if right <= left || top <= bottom {
				continue
			}
			path.Move(vg.Point{X: left, Y: bottom})
			path.Line(vg.Point{X: right, Y: bottom})
			path.Line(vg.Point{X: right, Y: top})
			path.Line(vg.Point{X: left, Y: top})
			path.Close()
		}
		if len(path) > 0 {
			c.SetColor(fill)
			c.Fill(path)
		}
	}
}
