package plot

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// ScatterPanel holds the operations around one fault. Times are milliseconds after the fault.
type ScatterPanel struct {
	Label        string
	Points       []ScatterPoint
	FromMs, ToMs float64
	// BrokenMs is the duration of the fault. It is 0 if the fault is instantaneous or is not healed within the chart.
	BrokenMs float64
	Lanes    []Lane // the leaders, with times in milliseconds
}

// ScatterPoint is one operation.
type ScatterPoint struct {
	DueMs   float64
	TookUs  float64 // until the reply or the failure; 0 if it was never sent
	Outcome string  // ok, failed, unknown, shed
}

// outcomeLook returns the colour of an outcome. The colours also differ in brightness.
func outcomeLook(outcome string) tint {
	switch outcome {
	case "ok":
		return muted
	case "failed":
		return orange
	default:
		return danger
	}
}

// ResponseScatter plots the response time of each operation against its intended start.
func ResponseScatter(name, kind string, panels []ScatterPanel) Figure {
	f := Figure{
		Name:  name,
		Title: "Around " + kind + ", one trial per arm: response time of each operation by intended start (log)",
		Alt:   "One dot per operation. During an outage the dots form a falling line: earlier operations waited longer. ",
		rows:  [][]string{{"panel", "due_ms", "response_us", "no_answer_after_us", "outcome"}},
	}
	low, high := math.Inf(1), 0.0
	for _, p := range panels {
		worst, without := 0.0, 0
		for _, pt := range p.Points {
			response, none := number(pt.TookUs), ""
			if pt.Outcome == "ok" {
				worst = max(worst, pt.TookUs)
			} else {
				response, none = none, response
				without++
			}
			f.rows = append(f.rows, []string{p.Label, number(pt.DueMs), response, none, pt.Outcome})
			if pt.TookUs > 0 {
				low, high = min(low, pt.TookUs), max(high, pt.TookUs)
			}
		}
		f.Alt += fmt.Sprintf("%s: %d operations, maximum %s, %d without a response. ", p.Label, len(p.Points),
			microseconds(math.Round(worst)), without)
	}
	low, high = logBounds(low, high)
	high *= 1.12 // keep the slowest dot inside the plot if its latency falls on the axis maximum
	f.compose = func(s *sheet) { composeScatter(s, panels, low, high) }
	return f
}

func composeScatter(s *sheet, panels []ScatterPanel, low, high float64) {
	var key []keyEntry
	for _, outcome := range []string{"ok", "failed", "unknown", "shed"} {
		if slices.ContainsFunc(panels, func(p ScatterPanel) bool {
			return slices.ContainsFunc(p.Points, func(pt ScatterPoint) bool { return pt.Outcome == outcome })
		}) {
			entry := keyEntry{label: outcome, tint: outcomeLook(outcome), glyph: draw.BoxGlyph{}}
			switch outcome {
			case "ok":
			case "shed":
				entry.label, entry.glyph = "shed: never sent", draw.CrossGlyph{}
			default:
				entry.label, entry.glyph = outcome+": no response (time of giving up)", draw.CrossGlyph{}
			}
			key = append(key, entry)
		}
	}
	s.key(key...)
	from, to := math.Inf(1), 0.0
	for _, p := range panels {
		from, to = min(from, p.FromMs), max(to, p.ToMs)
	}
	for i, panel := range panels {
		s.gap(4)
		s.heading(fmt.Sprintf("%s (%d operations)", panel.Label, len(panel.Points)), ink)
		s.label("response time (log)")
		p := scatterPlot(panel, from, to, low, high)
		if i == len(panels)-1 && len(panel.Lanes) == 0 {
			p.X.Label.Text = "intended start, ms after the fault took effect"
		}
		s.panel(p, 220)
		if len(panel.Lanes) > 0 {
			s.label("leader, and its term (intended starts in ms after the fault took effect)")
			s.panel(termStrip(panel, from, to), 22)
		}
	}
}

// Resolution of the grid that merges nearby dots, and the size of a dot.
const (
	scatterColumns = 280
	scatterRows    = 70
	dotSize        = vg.Length(2.2)
)

func scatterPlot(panel ScatterPanel, from, to, low, high float64) *plot.Plot {
	p := newPlot()
	p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = from, to, low, high
	p.X.Tick.Marker = linear(10, plain)
	p.Y.Scale = plot.LogScale{}
	p.Y.Tick.Marker = plot.TickerFunc(logDuration)
	if panel.BrokenMs > 0 {
		p.Add(rectangle(0, panel.BrokenMs, math.Inf(-1), math.Inf(1), danger.alpha(.08)))
	}
	addGrid(p, true, true)
	p.Add(vertical(0, ink.line(1.25), "fault takes effect", textStyle(ink, textSize-1, false)))
	p.Add(dots(panel.Points, [4]float64{from, to, math.Log(low), math.Log(high)}))
	for _, outcome := range []string{"failed", "unknown", "shed"} {
		var without []point
		for _, pt := range panel.Points {
			if pt.Outcome == outcome && pt.DueMs >= from && pt.DueMs <= to {
				without = append(without, point{pt.DueMs, max(low, pt.TookUs)})
			}
		}
		p.Add(glyphs(without, draw.GlyphStyle{Color: outcomeLook(outcome).light, Radius: 3, Shape: draw.CrossGlyph{}}))
	}
	return p
}

// dots draws one square per occupied grid cell. It uses a short, thick line, which needs half the SVG of a rectangle.
func dots(points []ScatterPoint, bounds [4]float64) mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		seen := map[[2]int]bool{}
		var path vg.Path
		for _, pt := range points {
			if pt.Outcome != "ok" || pt.DueMs < bounds[0] || pt.DueMs > bounds[1] {
				continue
			}
			step := [2]int{
				int(scatterColumns * (pt.DueMs - bounds[0]) / (bounds[1] - bounds[0])),
				int(scatterRows * (math.Log(max(1, pt.TookUs)) - bounds[2]) / (bounds[3] - bounds[2])),
			}
			if seen[step] {
				continue
			}
			seen[step] = true
			at := vg.Point{X: x(pt.DueMs), Y: y(max(1, pt.TookUs))}
			path.Move(vg.Point{X: at.X - dotSize/2, Y: at.Y})
			path.Line(vg.Point{X: at.X + dotSize/2, Y: at.Y})
		}
		if len(path) > 0 {
			c.SetLineStyle(draw.LineStyle{Color: outcomeLook("ok").alpha(.75), Width: dotSize})
			c.Stroke(path)
		}
	}
}

// termStrip draws the leaders.
func termStrip(panel ScatterPanel, from, to float64) *plot.Plot {
	var all []stretch
	for _, lane := range panel.Lanes {
		name := fmt.Sprintf("n%d, term %d", lane.Node, lane.Term)
		all = append(all, stretch{lane.Span, name, termTint(lane.Term).alpha(.45)})
	}
	return strip(from, to, all)
}
