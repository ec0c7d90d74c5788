package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/stat"
)

// FaultRow holds the outages of all trials of one fault kind, in milliseconds, by arm in the order of the legend.
type FaultRow struct {
	Kind    string
	Outages []stat.Sample
	// Control marks fault-free trials.
	Control bool
}

// words returns the row's label.
func (r FaultRow) words() string {
	if r.Control {
		return "no fault"
	}
	return strings.ReplaceAll(r.Kind, "-", " ")
}

// all returns the outages of all arms.
func (r FaultRow) all() stat.Sample { return stat.Sorted(slices.Concat(r.Outages...)) }

// FaultDots draws one row per fault kind, mildest first, with a dot per trial and a tick at each arm's median. least is
// the minimum election timeout in milliseconds, or 0 if it differs between arms.
func FaultDots(name string, arms []string, rows []FaultRow, least float64) Figure {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r FaultRow) bool { return len(r.all()) == 0 })
	slices.SortStableFunc(rows, func(a, b FaultRow) int {
		return cmp.Compare(a.all().OrderStatistic(.5), b.all().OrderStatistic(.5))
	})
	f := Figure{
		Name:  name,
		Title: "Outage by fault type (dot: trial; tick: median; log scale)",
		Alt:   "One row of dots per fault type, shortest outage first. ",
		rows:  [][]string{{"fault", "arm", "outage_ms"}},
	}
	low, high := math.Inf(1), least
	if least > 0 {
		low = least
	}
	for _, r := range rows {
		for i, outages := range r.Outages {
			for _, ms := range outages {
				f.rows = append(f.rows, []string{r.Kind, arms[i], number(ms)})
				if ms > 0 { // a log axis cannot show zero
					low, high = min(low, ms), max(high, ms)
				}
			}
		}
		all := r.all()
		f.Alt += fmt.Sprintf("%s: median %s. ", r.Kind, microseconds(roundTo3(1e3*all.OrderStatistic(.5))))
	}
	low, high = logBounds(1e3*low, 1e3*high)
	f.compose = func(s *sheet) { composeFaultDots(s, arms, rows, [2]float64{low, high}, 1e3*least) }
	return f
}

func composeFaultDots(s *sheet, arms []string, rows []FaultRow, bounds [2]float64, least float64) {
	var key []keyEntry
	for i, arm := range arms {
		key = append(key, keyEntry{label: arm, tint: armTint(i, arm), glyph: seriesGlyph(i)})
	}
	s.key(append(key, keyEntry{label: "median", tint: ink, glyph: upright{}})...)
	p := newPlot()
	logTime(&p.X, bounds[0], bounds[1])
	p.Y.Min, p.Y.Max = -.5, float64(len(rows))-.5
	const lane = vg.Length(10)
	height := lane * vg.Length(len(arms)+1)
	names := plot.ConstantTicks{}
	for i, r := range rows {
		at := float64(len(rows) - 1 - i)
		label := r.words() + " (" + strconv.Itoa(len(r.all())) + ")"
		names = append(names, plot.Tick{Value: at, Label: label})
		if i%2 == 1 {
			p.Add(rectangle(bounds[0], bounds[1], at-.5, at+.5, shade.light))
		}
	}
	p.Y.Tick.Marker = names
	addGrid(p, false, true)
	if least > 0 {
		p.Add(vertical(least, muted.line(1, 3, 3), "", textStyle(muted, textSize-1, false)))
	}
	for i, r := range rows {
		p.Add(faultRow(arms, r, float64(len(rows)-1-i), bounds[0], lane))
	}
	if least > 0 {
		s.label("dashed: minimum election timeout, " + microseconds(least))
	}
	s.panel(p, height*vg.Length(len(rows))+24)
}

// faultRow draws the trials of a fault type, one lane per arm. An outage of zero is drawn at first, the left edge.
func faultRow(arms []string, r FaultRow, at, first float64, lane vg.Length) mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		top := y(at) + lane*vg.Length(len(r.Outages))/2
		for i, outages := range r.Outages {
			middle := top - lane*(vg.Length(i)+.5)
			tint := armTint(i, arms[i])
			if r.Control {
				tint = rule
			}
			for _, ms := range outages {
				c.DrawGlyphNoClip(draw.GlyphStyle{Color: tint.alpha(.8), Radius: 2.8, Shape: seriesGlyph(i)},
					vg.Point{X: x(max(first, 1e3*ms)), Y: middle})
			}
			if p50, ok := outages.Quantile(.5); ok { // rule R9
				pos := x(max(first, 1e3*p50))
				c.StrokeLine2(ink.line(2), pos, middle-lane/2, pos, middle+lane/2)
			}
		}
	}
}

// upright is a glyph: a short vertical line.
type upright struct{}

// DrawGlyph implements draw.GlyphDrawer.
func (upright) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, pt vg.Point) {
	c.StrokeLine2(draw.LineStyle{Color: style.Color, Width: 2}, pt.X, pt.Y-style.Radius, pt.X, pt.Y+style.Radius)
}
