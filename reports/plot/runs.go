package plot

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/table"
)

// RunRow holds one arm's value for each run, in microseconds. A run without a value is NaN.
type RunRow struct {
	Label  string
	Values []float64
}

// RunPanel is one metric; its rows are the arms.
type RunPanel struct {
	Metric string
	Rows   []RunRow
}

// RunDots draws each run as a dot, and the median of each arm.
func RunDots(name string, panels []RunPanel) Figure {
	f := Figure{
		Name:  name,
		Title: "Response time of each run (the axes do not start at zero)",
		Alt:   "One dot per run, one row per arm. ",
		rows:  [][]string{{"metric", "arm", "run", "response_us"}},
	}
	for _, p := range panels {
		for _, r := range p.Rows {
			for i, v := range r.Values {
				if !math.IsNaN(v) {
					f.rows = append(f.rows, []string{p.Metric, r.Label, fmt.Sprint(i + 1), number(v)})
				}
			}
			if values := r.sorted(); len(values) > 0 {
				f.Alt += fmt.Sprintf("%s, %s: %d runs from %s to %s, median %s. ", p.Metric, r.Label, len(values),
					microseconds(values[0]), microseconds(values[len(values)-1]), microseconds(stats.Median(values)))
			}
		}
	}
	f.compose = func(s *sheet) { composeRunDots(s, panels) }
	return f
}

// sorted returns the values of the runs that have one.
func (r RunRow) sorted() []float64 {
	values := slices.DeleteFunc(slices.Clone(r.Values), math.IsNaN)
	slices.Sort(values)
	return values
}

func composeRunDots(s *sheet, panels []RunPanel) {
	s.key(keyEntry{label: "run", tint: muted, glyph: draw.CircleGlyph{}},
		keyEntry{label: "median of the runs", tint: ink})
	for _, panel := range panels {
		s.gap(4)
		s.label(panel.Metric + " response time")
		s.panel(runPlot(s, panel), vg.Length(44*len(panel.Rows)+26))
	}
}

func runPlot(s *sheet, panel RunPanel) *plot.Plot {
	p := newPlot()
	low, high := math.Inf(1), math.Inf(-1)
	for _, r := range panel.Rows {
		if values := r.sorted(); len(values) > 0 {
			low, high = min(low, values[0]), max(high, values[len(values)-1])
		}
	}
	room := max(.08*(high-low), .02*high)
	p.X.Min, p.X.Max = max(0, low-room), high+room
	p.X.Tick.Marker = linear(8, func(x, _ float64) string { return microseconds(x) })
	p.Y.Min, p.Y.Max = -.6, float64(len(panel.Rows))-.4
	p.Y.Tick.Marker = plot.ConstantTicks{{Label: "     "}} // leaves space for the left half of the first x label
	addGrid(p, false, true)
	style := textStyle(ink, textSize, false)
	for i, r := range panel.Rows {
		at := float64(len(panel.Rows) - 1 - i)
		values := r.sorted()
		label := fmt.Sprintf("%s (%d runs)", show.Arm(r.Label), len(values))
		p.Add(mark(func(c *draw.Canvas, _, y func(float64) vg.Length) {
			c.FillText(style, vg.Point{X: c.Min.X + 4, Y: y(at + .42)}, label)
		}))
		if len(values) == 0 {
			continue
		}
		m := stats.Median(values)
		p.Add(mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
			c.StrokeLine2(ink.line(1.75), x(m), y(at-.48), x(m), y(at))
		}))
		var points []point
		for k, v := range r.Values {
			if !math.IsNaN(v) {
				points = append(points, point{v, at - .02 - .36*(float64(k)+.5)/float64(len(r.Values))})
			}
		}
		p.Add(glyphs(points, draw.GlyphStyle{Color: armTint(i, r.Label).alpha(.8), Radius: 3, Shape: draw.CircleGlyph{}}))
	}
	return p
}

// Bar is one arm's metric: the median, which is the length of the bar, and the value of each run.
type Bar struct {
	Label string
	Value float64
	Runs  []float64
	Bound bool // a reference for the other bars
}

// BarPanel is a group of bars on a scale of its own.
type BarPanel struct {
	Title string
	Bars  []Bar
}

// Bars draws labelled bars with a dot per run.
func Bars(name, title, unit string, panels []BarPanel) Figure {
	f := Figure{
		Name: name, Title: title, Alt: "One bar per arm. ", rows: [][]string{{"panel", "arm", "run", "value"}},
	}
	for _, p := range panels {
		for _, b := range p.Bars {
			f.Alt += fmt.Sprintf("%s: %s. ", b.Label, countShort(roundTo3(b.Value)))
			f.rows = append(f.rows, []string{p.Title, b.Label, "median", number(b.Value)})
			for i, value := range b.Runs {
				f.rows = append(f.rows, []string{p.Title, b.Label, fmt.Sprint(i + 1), number(value)})
			}
		}
	}
	f.compose = func(s *sheet) {
		for i, panel := range panels {
			if len(panels) > 1 {
				s.heading(panel.Title, ink)
			}
			lane := barLane
			if panel.stacked() {
				lane += 6
			}
			s.panel(ratePlot(panel, unit, i == len(panels)-1), lane*vg.Length(len(panel.Bars))+40)
		}
	}
	return f
}

// barLane is the height of a bar with the space around it.
const barLane = vg.Length(26)

// stacked reports whether the labels are too long to fit left of the bars on a phone, and go above them.
func (p BarPanel) stacked() bool {
	return slices.ContainsFunc(p.Bars, func(b Bar) bool { return len(b.Label) > 20 })
}

// rowLabel writes a label above the row at a position, with a value at the right end of the same line.
func rowLabel(label, value string, at float64, look tint) mark {
	return func(c *draw.Canvas, _, y func(float64) vg.Length) {
		left, right := textStyle(look, textSize, false), textStyle(look, textSize-1, true)
		left.YAlign, right.YAlign, right.XAlign = draw.YCenter, draw.YCenter, draw.XRight
		if label != "" {
			c.FillText(left, vg.Point{X: c.Min.X + 2, Y: y(at)}, label)
		}
		c.FillText(right, vg.Point{X: c.Max.X, Y: y(at)}, value)
	}
}

func ratePlot(panel BarPanel, unit string, last bool) *plot.Plot {
	p := newPlot()
	high := 0.0
	for _, b := range panel.Bars {
		high = max(high, b.Value)
		for _, value := range b.Runs {
			high = max(high, value)
		}
	}
	p.X.Min, p.X.Max = 0, niceCeil(high*1.25, 10) // leave space for the value labels
	p.X.Tick.Marker = linear(6, grouped)
	p.Y.Min, p.Y.Max = -.5, float64(len(panel.Bars))-.5
	if last {
		p.X.Label.Text = unit
	}
	addGrid(p, false, true)
	var names plot.ConstantTicks
	series := 0
	for i, b := range panel.Bars {
		at := float64(len(panel.Bars) - 1 - i)
		look := muted
		if !b.Bound {
			look = armTint(series, b.Label)
			series++
		}
		half, value := .3, table.Count(int64(math.Round(roundTo3(b.Value))))
		if panel.stacked() {
			p.Add(rowLabel(show.Arm(b.Label), value, at+.25, ink))
			half, at = .16, at-.2
		} else {
			p.Add(rowLabel("", value, at, ink))
			names = append(names, plot.Tick{Value: at, Label: show.Arm(b.Label)})
		}
		p.Add(rectangle(0, b.Value, at-half, at+half, look.alpha(.4)))
		var runs []point
		for _, value := range b.Runs {
			runs = append(runs, point{value, at})
		}
		p.Add(glyphs(runs, draw.GlyphStyle{Color: look.light, Radius: 2.5, Shape: draw.CircleGlyph{}}))
	}
	if panel.stacked() {
		names = plot.ConstantTicks{{Label: " "}}
	}
	p.Y.Tick.Marker = names
	p.Y.Tick.Label.Color = ink.light
	return p
}
