package plot

import (
	"fmt"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// FrontierPoint is one setting, with its outage and its rate of spurious elections.
type FrontierPoint struct {
	Label    string
	OutageMs float64 // median
	// PerHour is the election rate. Low and High are its 95% confidence interval.
	PerHour, Low, High float64
}

// FrontierLine joins the settings of one protocol.
type FrontierLine struct {
	Label  string
	Points []FrontierPoint
}

// FrontierPanel holds the lines for one definition of a spurious election.
type FrontierPanel struct {
	Title string
	Lines []FrontierLine
}

// Frontier draws failover time against the rate of elections without a fault. The lower left corner is best.
func Frontier(name, title string, panels [2]FrontierPanel) Figure {
	f := Figure{
		Name: name, Title: title, Alt: describeFrontier(panels),
		rows: [][]string{{"panel", "protocol", "setting", "outage_p50_ms", "elections_per_hour", "low", "high"}},
	}
	low, high, fast, slow := math.Inf(1), 0.0, math.Inf(1), 0.0
	for _, p := range panels {
		for _, l := range p.Lines {
			for _, pt := range l.Points {
				f.rows = append(f.rows, []string{p.Title, l.Label, pt.Label, number(pt.OutageMs), number(pt.PerHour),
					number(pt.Low), number(pt.High)})
				high, fast, slow = max(high, pt.High), min(fast, pt.OutageMs), max(slow, pt.OutageMs)
				if pt.PerHour > 0 {
					low = min(low, max(pt.Low, pt.PerHour/4))
				}
			}
		}
	}
	if slow == 0 { // no points: draw empty axes
		fast, slow, high = 10, 1000, 10
	}
	if math.IsInf(low, 0) {
		low = high / 10
	}
	bounds := frontierBounds{x0: fast / 1.5, x1: slow * 1.9, y0: low / 2, y1: high * 1.5}
	f.compose = func(s *sheet) { composeFrontier(s, panels, bounds) }
	return f
}

type frontierBounds struct{ x0, x1, y0, y1 float64 }

func describeFrontier(panels [2]FrontierPanel) string {
	text := "Median outage against elections per hour without a fault, both on log scales. "
	for _, l := range panels[0].Lines {
		for _, pt := range l.Points {
			text += fmt.Sprintf("%s, %s: %.0f ms, %.3g per hour. ", l.Label, pt.Label, pt.OutageMs, pt.PerHour)
		}
	}
	return text
}

func composeFrontier(s *sheet, panels [2]FrontierPanel, b frontierBounds) {
	var key []keyEntry
	for i := range panels[0].Lines {
		key = append(key, keyEntry{label: panels[0].Lines[i].Label, tint: seriesTint(i), dash: seriesDash(i)})
	}
	s.key(key...)
	s.label("elections per hour without a fault (log); bars: 95% confidence intervals")
	s.columns([]string{panels[0].Title, panels[1].Title},
		[]*plot.Plot{frontierPlot(&panels[0], b), frontierPlot(&panels[1], b)}, 2, 300)
}

func frontierPlot(panel *FrontierPanel, b frontierBounds) *plot.Plot {
	p := newPlot()
	addGrid(p, true, true)
	p.X.Scale, p.Y.Scale = plot.LogScale{}, plot.LogScale{}
	p.X.Min, p.X.Max, p.Y.Min, p.Y.Max = b.x0, b.x1, b.y0, b.y1
	p.X.Tick.Marker, p.Y.Tick.Marker = plot.TickerFunc(counts), plot.TickerFunc(rates)
	p.X.Label.Text = "median time without a leader after a crash, ms (log)"
	labels := &labelSet{}
	for i := range panel.Lines {
		look := seriesTint(i)
		var path []point
		for _, pt := range panel.Lines[i].Points {
			at := point{pt.OutageMs, max(pt.PerHour, b.y0)}
			path = append(path, at)
			p.Add(line([]point{{pt.OutageMs, max(pt.Low, b.y0)}, {pt.OutageMs, pt.High}}, look.line(1.25)))
			shape := draw.GlyphDrawer(draw.CircleGlyph{})
			if pt.PerHour == 0 {
				shape = draw.RingGlyph{} // no elections: drawn on the axis
			}
			p.Add(glyphs([]point{at}, draw.GlyphStyle{Color: look.light, Radius: 4, Shape: shape}))
			labels.add(at, max(pt.Low, b.y0), pt.High, pt.Label, textStyle(look, textSize-1, false))
		}
		p.Add(line(path, look.line(1.5, seriesDash(i)...)))
		labels.lines = append(labels.lines, path)
	}
	p.Add(mark(labels.draw))
	return p
}

// rates returns log-scale ticks. It labels powers of ten and, if the range is narrow, also their multiples 2 and 5.
func rates(low, high float64) []plot.Tick {
	few := math.Log10(high/low) < fewDecades
	var ticks []plot.Tick
	for decade := math.Pow(10, math.Floor(math.Log10(low))); decade <= high; decade *= 10 {
		for factor := 1.0; factor < 10; factor++ {
			tick := plot.Tick{Value: factor * decade}
			if factor == 1 || few && (factor == 2 || factor == 5) {
				tick.Label = fmt.Sprintf("%.3g", tick.Value)
			}
			if tick.Value >= low && tick.Value <= high {
				ticks = append(ticks, tick)
			}
		}
	}
	return ticks
}

// labelSet places the labels of points so that they cover as little as possible.
type labelSet struct {
	labels []pointLabel
	lines  [][]point // lines that labels should not cover
}

type pointLabel struct {
	at        point
	low, high float64 // ends of the error bar
	text      string
	style     draw.TextStyle
}

func (s *labelSet) add(at point, low, high float64, text string, style draw.TextStyle) {
	s.labels = append(s.labels, pointLabel{at, low, high, text, style})
}

// labelFar is the penalty, in covered area, for each step down the list of positions.
const labelFar = 8

// draw places and draws the labels. It has the signature of a mark.
func (s *labelSet) draw(c *draw.Canvas, x, y func(float64) vg.Length) {
	var taken []vg.Rectangle
	for _, l := range s.labels {
		px, py := x(l.at.X), y(l.at.Y)
		taken = append(taken, around(px, py, 6, 6),
			vg.Rectangle{Min: vg.Point{X: px - 2, Y: y(l.low)}, Max: vg.Point{X: px + 2, Y: y(l.high)}})
	}
	for _, path := range s.lines {
		for i := 1; i < len(path); i++ {
			taken = append(taken, alongLine(
				vg.Point{X: x(path[i-1].X), Y: y(path[i-1].Y)}, vg.Point{X: x(path[i].X), Y: y(path[i].Y)})...)
		}
	}
	for _, l := range s.labels {
		best, least := vg.Rectangle{}, vg.Length(-1)
		for i, place := range labelPlaces(x(l.at.X), y(l.at.Y), l.style.Width(l.text), l.style.Font.Size+1) {
			covered := outside(place, c.Rectangle)*4 + vg.Length(i)*labelFar
			for _, r := range taken {
				covered += overlap(place, r)
			}
			if least < 0 || covered < least {
				best, least = place, covered
			}
		}
		taken = append(taken, best)
		c.FillText(l.style, vg.Point{X: best.Min.X, Y: best.Max.Y}, l.text)
	}
}

// alongLine covers a straight line with small boxes.
func alongLine(a, b vg.Point) []vg.Rectangle {
	const step, half = 4, 2.5
	count := int(math.Hypot(float64(b.X-a.X), float64(b.Y-a.Y))/step) + 1
	var boxes []vg.Rectangle
	for i := range count {
		part := vg.Length(i) / vg.Length(count)
		boxes = append(boxes, around(a.X+(b.X-a.X)*part, a.Y+(b.Y-a.Y)*part, half, half))
	}
	return boxes
}

func around(x, y, dx, dy vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: vg.Point{X: x - dx, Y: y - dy}, Max: vg.Point{X: x + dx, Y: y + dy}}
}

// labelPlaces returns the positions for a point's label in order of preference.
func labelPlaces(x, y, width, height vg.Length) []vg.Rectangle {
	var places []vg.Rectangle
	for _, far := range []vg.Length{0, 12, 24} {
		for _, dy := range []vg.Length{-height / 2, far, -height - far} {
			for _, left := range []vg.Length{x + 8, x - 8 - width} {
				places = append(places, vg.Rectangle{
					Min: vg.Point{X: left, Y: y + dy}, Max: vg.Point{X: left + width, Y: y + dy + height},
				})
			}
		}
	}
	return places
}

// overlap returns the area of the intersection of two rectangles.
func overlap(a, b vg.Rectangle) vg.Length {
	width := min(a.Max.X, b.Max.X) - max(a.Min.X, b.Min.X)
	height := min(a.Max.Y, b.Max.Y) - max(a.Min.Y, b.Min.Y)
	if width <= 0 || height <= 0 {
		return 0
	}
	return width * height
}

// outside returns the area of a that lies outside b.
func outside(a, b vg.Rectangle) vg.Length {
	return (a.Max.X-a.Min.X)*(a.Max.Y-a.Min.Y) - overlap(a, b)
}
