package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// SaturationPoint is one attempt at an offered rate, with its latency in microseconds. P99 is NaN if the sample was too
// small, and +Inf if the operation at that quantile got no reply.
type SaturationPoint struct {
	OfferedPS, P50, P99 float64
	Held                bool // within the limit
	Long                bool // the attempt confirms the knee
}

// SaturationMedian holds the median latencies at one rate, over all runs that offered it.
type SaturationMedian struct{ OfferedPS, P50, P99 float64 }

// SaturationArm is the curve of an arm: every attempt, the medians over runs that the line joins, and the knee with its
// range. Knee is NaN if none was found.
type SaturationArm struct {
	Label              string
	Points             []SaturationPoint
	Medians            []SaturationMedian
	Knee, KneeLow, Top float64
}

// SaturationOptions holds the reference values of [Saturation]. An unknown value is 0.
type SaturationOptions struct {
	Name, Title     string
	SLOUs, FloorUs  float64
	IntervalOfKnees string // legend text for the band around a knee; empty if there is no band
	Short, Long     string // the durations of the two kinds of attempts, if there are long ones
	Compact         bool   // draw only p99
}

// Saturation draws latency against offered load, p99 above p50, on one scale, with each arm's knee.
func Saturation(o SaturationOptions, arms []SaturationArm) Figure {
	f := Figure{
		Name: o.Name, Title: o.Title,
		Alt:  "Response time against offered load, p99 above and p50 below. ",
		rows: [][]string{{"arm", "kind", "offered_per_s", "p50_us", "p99_us", "held"}},
	}
	low, high, most := math.Inf(1), 1.5*o.SLOUs, 0.0 // leave space above the limit
	for _, a := range arms {
		for _, p := range a.Points {
			kind := map[bool]string{false: "attempt", true: "confirmation"}[p.Long]
			f.rows = append(f.rows, []string{a.Label, kind, number(p.OfferedPS), number(p.P50), numberOrNone(p.P99),
				fmt.Sprint(p.Held)})
			low, high, most = min(low, p.P50), max(high, finite(p.P50)), max(most, p.OfferedPS)
			if !math.IsNaN(p.P99) {
				high = max(high, finite(p.P99))
			}
		}
		for _, p := range a.Medians {
			f.rows = append(f.rows, []string{a.Label, "median", number(p.OfferedPS), number(p.P50), numberOrNone(p.P99), ""})
		}
		if !math.IsNaN(a.Knee) {
			f.rows = append(f.rows, []string{a.Label, "knee", number(a.Knee), "", "", ""})
			f.Alt += fmt.Sprintf("%s: the knee is at %s ops/s. ", a.Label, countShort(roundTo3(a.Knee)))
		}
	}
	if o.Compact {
		o.FloorUs, low, f.Alt = 0, max(low, min(1200, o.SLOUs/10)), strings.Replace(f.Alt, "above and p50 below", "only", 1)
	}
	if o.FloorUs > 0 {
		low = min(low, o.FloorUs)
	}
	if o.SLOUs > 0 {
		high = min(high, saturationTop*o.SLOUs)
	}
	low, high = logBounds(low/1.15, high)
	f.compose = func(s *sheet) { composeSaturation(s, o, arms, low, high, most) }
	return f
}

// finite returns x, or 0 if it is infinite.
func finite(x float64) float64 {
	if math.IsInf(x, 0) {
		return 0
	}
	return x
}

// saturationTop is the multiple of the limit at which the chart is clipped. Latency under overload grows without bound.
const saturationTop = 100

func composeSaturation(s *sheet, o SaturationOptions, arms []SaturationArm, low, high, most float64) {
	var key []keyEntry
	for i, a := range arms {
		key = append(key, keyEntry{label: a.Label, tint: armTint(i, a.Label), dash: seriesDash(i)})
	}
	key = append(key, keyEntry{label: "sustained", tint: muted, glyph: draw.CircleGlyph{}},
		keyEntry{label: "missed", tint: muted, glyph: draw.RingGlyph{}})
	if o.Long != "" {
		key[len(key)-2].label = "held " + o.Short
		key = append(key, keyEntry{label: "sustained " + o.Long, tint: muted, glyph: draw.PyramidGlyph{}},
			keyEntry{label: "missed within " + o.Long, tint: muted, glyph: draw.CrossGlyph{}})
	}
	if o.IntervalOfKnees != "" {
		key = append(key, keyEntry{label: "knee: " + o.IntervalOfKnees, tint: muted, box: true, alpha: kneeBand})
	}
	s.key(key...)
	for _, panel := range []struct {
		label  string
		of     func(SaturationPoint) float64
		median func(SaturationMedian) float64
		slo    bool
	}{
		{"p99 response time (log)", func(p SaturationPoint) float64 { return p.P99 },
			func(p SaturationMedian) float64 { return p.P99 }, true},
		{"p50 response time (same scale)", func(p SaturationPoint) float64 { return p.P50 },
			func(p SaturationMedian) float64 { return p.P50 }, false},
	} {
		p := newPlot()
		addGrid(p, true, true)
		logTime(&p.Y, low, high)
		p.X.Min, p.X.Max = 0, niceCeil(most*1.02, 8)
		p.X.Tick.Marker = linear(8, grouped)
		for i, a := range arms {
			addKnee(p, i, a)
		}
		addLevel(p, o.FloorUs, "estimated minimum", muted, p.X.Max)
		if panel.slo {
			addLevel(p, o.SLOUs, "limit", danger, p.X.Max)
		}
		if !panel.slo || o.Compact {
			p.X.Label.Text = "offered load, ops/s"
		}
		for i, a := range arms {
			addCurve(p, i, a, func(pt SaturationPoint) float64 { return min(panel.of(pt), high) },
				func(m SaturationMedian) float64 { return min(cmp.Or(finite(panel.median(m)), math.NaN()), high) })
		}
		s.gap(3)
		s.label(panel.label)
		if o.Compact {
			s.panel(p, 280)
			return
		}
		s.panel(p, 190)
	}
}

// kneeBand is the opacity of the range of a knee over runs.
const kneeBand = .16

func addKnee(p *plot.Plot, i int, a SaturationArm) {
	if math.IsNaN(a.Knee) {
		return
	}
	look := armTint(i, a.Label)
	if a.Top > a.KneeLow {
		p.Add(rectangle(a.KneeLow, a.Top, math.Inf(-1), math.Inf(1), look.alpha(kneeBand)))
	}
	p.Add(vertical(a.Knee, look.line(1.5, seriesDash(i)...), "", draw.TextStyle{}))
}

// addLevel draws a horizontal reference line, labelled at its left end.
func addLevel(p *plot.Plot, us float64, name string, look tint, right float64) {
	if us <= 0 {
		return
	}
	p.Add(line([]point{{0, us}, {right, us}}, look.line(1, 4, 3)))
	style := textStyle(look, textSize-1, false)
	text := name + " " + microseconds(roundTo3(us))
	p.Add(mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
		style.YAlign = draw.YBottom
		c.FillText(style, vg.Point{X: c.Min.X + 3, Y: y(us) + 2}, text)
	}))
}

func addCurve(
	p *plot.Plot, i int, a SaturationArm, of func(SaturationPoint) float64, median func(SaturationMedian) float64,
) {
	look := armTint(i, a.Label)
	var joined []point
	for _, m := range a.Medians {
		if v := median(m); !math.IsNaN(v) {
			joined = append(joined, point{m.OfferedPS, v})
		}
	}
	slices.SortFunc(joined, func(a, b point) int { return int(math.Copysign(1, a.X-b.X)) })
	p.Add(line(joined, look.line(1.75, seriesDash(i)...)))
	for _, pt := range a.Points {
		style := map[[2]bool]draw.GlyphStyle{
			{false, true}: {Radius: 2.6, Shape: draw.CircleGlyph{}}, {false, false}: {Radius: 3.2, Shape: draw.RingGlyph{}},
			{true, true}: {Radius: 6, Shape: draw.PyramidGlyph{}}, {true, false}: {Radius: 4.5, Shape: draw.CrossGlyph{}},
		}[[2]bool{pt.Long, pt.Held}]
		if style.Color = look.light; !math.IsNaN(of(pt)) {
			p.Add(glyphs([]point{{pt.OfferedPS, of(pt)}}, style))
		}
	}
}

// LoadDot is one attempt at a rate, with a percentile of its response times.
type LoadDot struct {
	PerS, Us float64
	Held     bool // within the limit
}

// LoadPanel holds one arm's latency by load. HeldPS is the highest rate that every repetition sustained, or 0 if it is
// not known.
type LoadPanel struct {
	Label  string
	HeldPS float64
	Dots   []LoadDot
}

// LoadDots plots response time against load, with the latency limit and one panel per arm.
func LoadDots(name, title string, limitUs float64, panels []LoadPanel) Figure {
	f := Figure{
		Name: name, Title: title, Alt: fmt.Sprintf("Response time against offered load, with a limit of %s. ",
			microseconds(roundTo3(limitUs))),
		rows: [][]string{{"arm", "offered_per_s", "response_us", "held"}},
	}
	low, high, most := limitUs, limitUs, 0.0
	for _, panel := range panels {
		missed := 0
		for _, d := range panel.Dots {
			f.rows = append(f.rows, []string{panel.Label, number(d.PerS), number(d.Us), fmt.Sprint(d.Held)})
			low, high, most = min(low, d.Us), max(high, d.Us), max(most, d.PerS)
			if !d.Held {
				missed++
			}
		}
		f.Alt += fmt.Sprintf("%s: %d of %d attempts missed; sustained up to %s ops/s. ", panel.Label, missed,
			len(panel.Dots), countShort(roundTo3(panel.HeldPS)))
	}
	low, high = logBounds(low, min(high, saturationTop*limitUs))
	f.compose = func(s *sheet) {
		s.label("p99 response time")
		for i, panel := range panels {
			if len(panels) > 1 {
				s.heading(panel.Label, armTint(i, panel.Label))
			}
			p := loadPlot(i, panel, limitUs, high)
			p.Y.Min, p.Y.Max, p.X.Max = low, high, niceCeil(most*1.02, 8)
			if i == len(panels)-1 {
				p.X.Label.Text = "offered load, ops/s"
			}
			s.panel(p, 150)
		}
	}
	return f
}

// heldWords labels the shaded range, and explains a missed attempt within it.
func heldWords(panel LoadPanel) string {
	if slices.ContainsFunc(panel.Dots, func(d LoadDot) bool { return !d.Held && d.PerS <= panel.HeldPS }) {
		return "sustained in every run (best of 3 attempts)"
	}
	return "sustained in every run"
}

func loadPlot(i int, panel LoadPanel, limitUs, high float64) *plot.Plot {
	p := newPlot()
	p.Y.Scale, p.Y.Tick.Marker = plot.LogScale{}, plot.TickerFunc(logDuration)
	p.X.Tick.Marker = linear(8, grouped)
	if panel.HeldPS > 0 {
		p.Add(rectangle(0, panel.HeldPS, math.Inf(-1), math.Inf(1), shade.light))
	}
	addGrid(p, true, false)
	var held, missed []point
	for _, d := range panel.Dots {
		if at := (point{d.PerS, min(d.Us, high)}); d.Held {
			held = append(held, at)
		} else {
			missed = append(missed, at)
		}
	}
	p.Add(mark(func(c *draw.Canvas, x, y func(float64) vg.Length) {
		c.StrokeLine2(danger.line(1, 4, 3), c.Min.X, y(limitUs), c.Max.X, y(limitUs))
		small := textStyle(muted, textSize-1, false)
		c.FillText(small, vg.Point{X: c.Min.X + 5, Y: c.Max.Y - 3}, heldWords(panel))
		small.Color, small.XAlign, small.YAlign = danger.light, draw.XRight, draw.YTop
		c.FillText(small, vg.Point{X: c.Max.X - 3, Y: y(limitUs) - 3}, "limit "+microseconds(roundTo3(limitUs)))
	}))
	p.Add(glyphs(held, draw.GlyphStyle{Color: armTint(i, panel.Label).alpha(.75), Radius: 3.5, Shape: draw.CircleGlyph{}}))
	p.Add(glyphs(missed, draw.GlyphStyle{Color: danger.light, Radius: 4, Shape: draw.RingGlyph{}}))
	return p
}
