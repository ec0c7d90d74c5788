package plot

import (
	"fmt"
	"math"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// RatioRow is a ratio with its interval. Low and High are NaN if it has no interval.
type RatioRow struct {
	Label            string
	Ratio, Low, High float64
	HigherIsBetter   bool // reverses the colours
	Neutral          bool // no hue, for pages on which hues identify transports
}

// RatioPanel is a group of ratios.
type RatioPanel struct {
	Title string
	Rows  []RatioRow
}

// Ratios draws ratios between arms with their intervals, and a reference line at 1.
func Ratios(name, title string, panels []RatioPanel, columns int) Figure {
	f := Figure{Name: name, Title: title, rows: [][]string{{"panel", "row", "ratio", "low", "high"}}}
	low, high := 1.0, 1.0
	for _, p := range panels {
		for _, r := range p.Rows {
			f.rows = append(f.rows, []string{p.Title, r.Label, number(r.Ratio), numberOrNone(r.Low), numberOrNone(r.High)})
			f.Alt += fmt.Sprintf("%s, %s: %.3g. ", p.Title, r.Label, r.Ratio)
			// A very wide interval runs off the axis instead of compressing the other rows.
			for _, x := range []float64{r.Ratio, max(r.Low, r.Ratio/ratioReach), min(r.High, r.Ratio*ratioReach)} {
				if !math.IsNaN(x) && x > 0 {
					low, high = min(low, x), max(high, x)
				}
			}
		}
	}
	f.compose = func(s *sheet) { composeRatios(s, panels, columns, low/1.15, high*1.15) }
	return f
}

// ratioReach is the factor around a ratio within which its interval extends the axis.
const ratioReach = 4

// ratioLane is the height of a row, with its label above the interval.
const ratioLane = 30

func composeRatios(s *sheet, panels []RatioPanel, columns int, low, high float64) {
	columns = min(len(panels), columns)
	most := 0
	for _, p := range panels {
		most = max(most, len(p.Rows))
	}
	if columns == 1 { // a single column adapts to the width of the page
		for _, p := range panels {
			s.heading(p.Title, ink)
			s.panel(ratioPlot(p, len(p.Rows), low, high), vg.Length(ratioLane*len(p.Rows))+26)
		}
		return
	}
	s.grid(len(panels), columns, vg.Length(ratioLane*most)+26, func(i int) (string, *plot.Plot) {
		return panels[i].Title, ratioPlot(panels[i], most, low, high)
	})
}

func ratioPlot(panel RatioPanel, most int, low, high float64) *plot.Plot {
	p := newPlot()
	p.X.Scale = plot.LogScale{}
	p.X.Min, p.X.Max = low, high
	p.X.Tick.Marker = plot.TickerFunc(ratioTicks)
	p.Y.Min, p.Y.Max = 0, float64(most)
	addGrid(p, false, true)
	p.Add(vertical(1, rule.line(1), "", draw.TextStyle{}))
	for i, r := range panel.Rows {
		at := float64(most-i) - .72
		look := rule
		if r.Low > 1 || r.High < 1 {
			if look = vermilion; (r.Low > 1) == r.HigherIsBetter {
				look = green
			}
		}
		if r.Neutral && look != rule {
			look = ink
		}
		p.Add(line([]point{{1, at}, {r.Ratio, at}}, look.line(.75, 2, 2)))
		if !math.IsNaN(r.Low) && !math.IsNaN(r.High) {
			p.Add(line([]point{{max(r.Low, low), at}, {min(r.High, high), at}}, look.line(3)))
		}
		p.Add(rowLabel(r.Label, "×"+number(roundTo3(r.Ratio)), at+.42, ink))
		p.Add(glyphs([]point{{r.Ratio, at}}, draw.GlyphStyle{Color: look.light, Radius: 4, Shape: draw.CircleGlyph{}}))
	}
	p.Y.Tick.Marker = plot.ConstantTicks{{Label: " "}}
	return p
}

// ratioTicks returns the ticks for a log axis of ratios. A narrower range gets finer labels.
func ratioTicks(low, high float64) []plot.Tick {
	var ticks []plot.Tick
	labelled := []float64{.1, .2, .5, 1, 2, 5, 10, 20, 50, 100}
	if high/low > 200 {
		labelled = []float64{.0001, .001, .01, .1, 1, 10, 100, 1000, 10_000}
	}
	for _, x := range labelled {
		if x >= low && x <= high {
			ticks = append(ticks, plot.Tick{Value: x, Label: "×" + number(x)})
		}
	}
	for _, x := range []float64{.25, .75, 1.25, 1.5, 1.75, 3, 4} {
		if x >= low && x <= high {
			tick := plot.Tick{Value: x}
			if high/low < 3 {
				tick.Label = "×" + number(x)
			}
			ticks = append(ticks, tick)
		}
	}
	return ticks
}

// LaneGroup is one kind of traffic that is concurrent with heartbeats, with a row per transport.
type LaneGroup struct {
	Title string
	Rows  []LaneRow
}

// LaneRow holds heartbeat round trips in microseconds. P99 is NaN if the sample was too small.
type LaneRow struct {
	Label         string
	P50, P99, Max float64
}

// LaneDelays draws heartbeat round trips while other lanes are saturated, and the limit that they must meet.
func LaneDelays(name string, groups []LaneGroup, boundUs float64) Figure {
	f := Figure{
		Name:  name,
		Title: "Heartbeat round trip by background traffic (dot: p50; line: to p99; diamond: maximum; log scale)",
		rows:  [][]string{{"beside", "transport", "p50_us", "p99_us", "max_us"}},
	}
	for _, g := range groups {
		for _, r := range g.Rows {
			f.rows = append(f.rows, []string{g.Title, r.Label, number(r.P50), numberOrNone(r.P99), number(r.Max)})
			f.Alt += fmt.Sprintf("%s, %s: p50 %s, maximum %s. ", g.Title, r.Label, microseconds(roundTo3(r.P50)),
				microseconds(roundTo3(r.Max)))
		}
	}
	f.compose = func(s *sheet) { composeLanes(s, groups, boundUs) }
	return f
}

// roundTo3 keeps three significant digits.
func roundTo3(x float64) float64 {
	if x <= 0 || math.IsNaN(x) {
		return x
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-2)
	return math.Round(x/unit) * unit
}

func composeLanes(s *sheet, groups []LaneGroup, boundUs float64) {
	var key []keyEntry
	if len(groups) > 0 {
		for i, r := range groups[0].Rows {
			key = append(key, keyEntry{label: r.Label, tint: armTint(i, r.Label), glyph: seriesGlyph(i)})
		}
	}
	s.key(key...)
	low, high := math.Inf(1), boundUs
	rows := 0
	for _, g := range groups {
		rows += len(g.Rows)
		for _, r := range g.Rows {
			low, high = min(low, r.P50), max(high, r.Max)
		}
	}
	if rows == 0 {
		return
	}
	const titleRows = 1.3 // height of a title, in rows
	height := float64(rows) + titleRows*float64(len(groups))
	p := newPlot()
	addGrid(p, false, true)
	p.X.Scale = plot.LogScale{}
	p.X.Min, p.X.Max = logBounds(low/1.1, high*1.1)
	p.X.Tick.Marker = plot.TickerFunc(logDuration)
	p.Y.Min, p.Y.Max = 0, height
	p.Y.Tick.Marker = plot.ConstantTicks{{Label: "     "}} // leaves space for the left half of the first x label
	if boundUs > 0 {
		p.Add(vertical(boundUs, danger.line(1.25, 4, 3), "limit", textStyle(danger, textSize-1, false)))
	}
	at := height
	for _, g := range groups {
		at -= titleRows
		p.Add(groupTitle(g.Title, at+.35, textStyle(ink, textSize, false)))
		for i, r := range g.Rows {
			at--
			addLaneRow(p, i, r, at+.5)
		}
	}
	s.panel(p, vg.Length(15*height)+30)
}

// groupTitle draws text at the left edge of the plot.
func groupTitle(text string, at float64, style draw.TextStyle) mark {
	return func(c *draw.Canvas, _, y func(float64) vg.Length) {
		style.YAlign = draw.YCenter
		c.FillText(style, vg.Point{X: c.Min.X + 2, Y: y(at)}, text)
	}
}

func addLaneRow(p *plot.Plot, i int, r LaneRow, at float64) {
	look := armTint(i, r.Label)
	if !math.IsNaN(r.P99) {
		p.Add(line([]point{{r.P50, at}, {r.P99, at}}, look.line(2)))
	}
	p.Add(glyphs([]point{{r.P50, at}}, draw.GlyphStyle{Color: look.light, Radius: 3.6, Shape: seriesGlyph(i)}))
	p.Add(glyphs([]point{{r.Max, at}}, draw.GlyphStyle{Color: look.light, Radius: 3.6, Shape: diamond{}}))
}

// diamond is a glyph: an unfilled diamond.
type diamond struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (diamond) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	c.SetLineStyle(draw.LineStyle{Color: style.Color, Width: 1.25})
	var path vg.Path
	path.Move(vg.Point{X: at.X, Y: at.Y + r})
	path.Line(vg.Point{X: at.X + r, Y: at.Y})
	path.Line(vg.Point{X: at.X, Y: at.Y - r})
	path.Line(vg.Point{X: at.X - r, Y: at.Y})
	path.Close()
	c.Stroke(path)
}

// CalibrationRow is one timed operation, in microseconds. P99 is NaN if the sample was too small.
type CalibrationRow struct {
	Label    string
	P50, P99 float64
	Measured bool // the system under test, not the host
}

// Calibration draws the host's basic costs and the cluster's latency on one scale.
func Calibration(name string, rows []CalibrationRow) Figure {
	f := Figure{
		Name:  name,
		Title: "Host calibration and measured response time (p50 to p99, log scale)",
		Alt:   "Ranges from p50 to p99 on one logarithmic scale of time. ",
		rows:  [][]string{{"what", "p50_us", "p99_us", "measured"}},
	}
	for _, r := range rows {
		measured := "machine"
		if r.Measured {
			measured = "cluster"
		}
		f.rows = append(f.rows, []string{r.Label, number(r.P50), number(r.P99), measured})
		f.Alt += r.Label + " " + microseconds(math.Round(r.P50)) + ". "
	}
	f.compose = func(s *sheet) { composeCalibration(s, rows) }
	return f
}

func composeCalibration(s *sheet, rows []CalibrationRow) {
	s.key(keyEntry{label: "idle host", tint: rule, box: true}, keyEntry{label: "cluster", tint: purple, box: true},
		keyEntry{label: "p50", tint: ink, glyph: draw.CircleGlyph{}})
	p := newPlot()
	low, high := math.Inf(1), 0.0
	for _, r := range rows {
		low, high = min(low, max(r.P50, .1)), max(high, r.P50)
		if !math.IsNaN(r.P99) {
			high = max(high, r.P99)
		}
	}
	p.X.Min, p.X.Max = logBounds(low, high)
	p.X.Scale = plot.LogScale{}
	p.X.Tick.Marker = plot.TickerFunc(logDuration)
	p.Y.Min, p.Y.Max = -.6, float64(len(rows))-.4
	p.Y.Tick.Marker = plot.ConstantTicks{{Label: "     "}} // leaves space for the left half of the first x label
	addGrid(p, false, true)
	style := textStyle(ink, textSize, false)
	for i, r := range rows {
		at := float64(len(rows) - 1 - i)
		look := rule
		if r.Measured {
			look = purple
		}
		if !math.IsNaN(r.P99) {
			p.Add(rectangle(r.P50, r.P99, at-.38, at-.12, look.light))
		}
		p.Add(glyphs([]point{{max(r.P50, .1), at - .25}}, draw.GlyphStyle{Color: ink.light, Radius: 3.5,
			Shape: draw.CircleGlyph{}}))
		p.Add(mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
			place := vg.Point{X: x(max(r.P50, .1)), Y: y(at + .42)}
			place.X = max(c.Min.X, min(place.X-4, c.Max.X-style.Width(r.Label)))
			c.FillText(style, place, r.Label)
		}))
	}
	s.panel(p, vg.Length(38*len(rows)+24))
}
