package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// SaturationPoint is one attempt at an offered rate, with its latency in microseconds. P99 is NaN if the sample was too
// small, and +Inf if the operation at that quantile did not succeed.
type SaturationPoint struct {
	OfferedPS, P50, P99 float64
	Held                bool // the rate was sustained within the latency limit
	Long                bool // a long attempt that confirms the knee
}

// SaturationMedian holds the median latencies at one rate, over all runs that measured that rate.
type SaturationMedian struct{ OfferedPS, P50, P99 float64 }

// SaturationArm holds the latency curve of an arm. Points lists every attempt, and the line connects the Medians.
// Knee is the highest sustained rate in the result's table. Its number is 0 if no knee was found.
type SaturationArm struct {
	Label   string
	Points  []SaturationPoint
	Medians []SaturationMedian
	Knee    result.Value
}

// SaturationOptions holds the reference values of [Saturation]. An unknown value is 0.
type SaturationOptions struct {
	Name, Title     string
	SLOUs, FloorUs  float64
	IntervalOfKnees string // legend text for the band around a knee; empty if there is no band
	Short, Long     string // durations of search and confirmation attempts; empty if there are no confirmations
}

// saturationTop is the multiple of the latency limit at which the y axis is clipped, because latency under overload
// grows without bound.
const saturationTop = 100

// kneeBand is the opacity of the band that shows the knee's range over runs.
const kneeBand = .16

// Saturation plots latency against offered load and marks each arm's knee. It draws a p99 panel above a p50 panel, both
// on the same scale.
func Saturation(o SaturationOptions, arms []SaturationArm) Figure {
	d := drawing.NewData("Response time against offered load, p99 above and p50 below. ",
		"arm", "kind", "offered_per_s", "p50_us", "p99_us", "held", "bound")
	p99 := drawing.Panel{Label: "p99 response time (log)"}
	p50 := drawing.Panel{Label: "p50 response time (same scale)"}
	for i, a := range arms {
		for _, p := range a.Points {
			kind := map[bool]string{false: "attempt", true: "confirmation"}[p.Long]
			d.Row(a.Label, kind, p.OfferedPS, p.P50, drawing.NumberOrNone(p.P99), p.Held, "")
		}
		for _, p := range a.Medians {
			d.Row(a.Label, "median", p.OfferedPS, p.P50, drawing.NumberOrNone(p.P99), "", "")
		}
		if a.Knee.Value > 0 {
			d.Row(a.Label, "knee", a.Knee.Value, "", "", "", a.Knee.Bound)
			d.Sayf("%s: the knee is at %s. ", a.Label, format.Value(a.Knee))
		}
		a.addTo(&p99, i, o.SLOUs, func(_, p99 float64) float64 { return p99 })
		a.addTo(&p50, i, o.SLOUs, func(p50, _ float64) float64 { return p50 })
	}

	l := loadLines(o.SLOUs)
	l.Key = o.key()
	l.Height = 185
	p99.Refs = append(p99.Refs, level(o.SLOUs, "limit", drawing.Danger, false)...)
	floor := level(o.FloorUs, "estimated minimum", drawing.Muted, false)
	p99.Refs = append(p99.Refs, floor...)
	p50.Refs = append(p50.Refs, floor...)
	l.Panels = []drawing.Panel{p99, p50}

	return d.Figure(o.Name, o.Title, l.Draw)
}

// loadLines returns the axes for latency against offered load.
func loadLines(limitUs float64) drawing.Lines {
	return drawing.Lines{
		X: drawing.Axis{Label: "offered load, ops/s", Unit: drawing.Count, Pad: .02},
		Y: drawing.Axis{Unit: drawing.Microseconds, Log: true, Pad: .15, Limit: saturationTop * limitUs},
	}
}

// level returns a labeled horizontal reference line at us microseconds, or nil if us is not positive.
func level(us float64, name string, t drawing.Tint, right bool) []drawing.Ref {
	if us <= 0 {
		return nil
	}
	r := drawing.Dashed(us, t, name+" "+format.ShortDuration(us))
	r.Level = true
	r.Right = right
	return []drawing.Ref{r}
}

// attemptStyle returns the glyph of an attempt.
func attemptStyle(t drawing.Tint, long, held bool) drawing.Style {
	return map[[2]bool]drawing.Style{
		{false, true}:  dot(t, 2.6, 1),
		{false, false}: {Tint: t, Radius: 3.2, Glyph: draw.RingGlyph{}},
		{true, true}:   {Tint: t, Radius: 6, Glyph: draw.PyramidGlyph{}},
		{true, false}:  {Tint: t, Radius: 4.5, Glyph: draw.CrossGlyph{}},
	}[[2]bool{long, held}]
}

func (o SaturationOptions) key() []drawing.Style {
	key := []drawing.Style{
		attemptStyle(drawing.Muted, false, true).With("sustained"), attemptStyle(drawing.Muted, false, false).With("missed"),
	}
	if o.Long != "" {
		key[0].Label = "held " + o.Short
		key = append(key, attemptStyle(drawing.Muted, true, true).With("sustained "+o.Long),
			attemptStyle(drawing.Muted, true, false).With("missed within "+o.Long))
	}
	if o.IntervalOfKnees != "" {
		key = append(key, drawing.Style{Label: "knee: " + o.IntervalOfKnees, Tint: drawing.Muted, Box: true, Alpha: kneeBand})
	}
	return key
}

// addTo adds the curve and the knee of arm i to a panel. The callback selects which percentile to plot.
func (a SaturationArm) addTo(p *drawing.Panel, i int, limitUs float64, of func(p50, p99 float64) float64) {
	curve := drawing.Series{Style: drawing.ArmStyle(i, a.Label)}
	if a.Knee.Bound != result.Exact {
		curve.Label += fmt.Sprintf(" (knee: %s bound)", a.Knee.Bound)
	}
	for _, m := range a.Medians {
		if us := of(m.P50, m.P99); us > 0 && !math.IsInf(us, 0) {
			if limitUs > 0 {
				us = min(us, saturationTop*limitUs) // the line continues along the top of the axis
			}
			curve.Add(m.OfferedPS, us)
		}
	}

	slices.SortStableFunc(curve.Points, func(a, b drawing.Point) int { return cmp.Compare(a.X, b.X) })
	p.Series = append(p.Series, curve)
	for _, pt := range a.Points {
		attempt := drawing.Series{Style: attemptStyle(curve.Tint, pt.Long, pt.Held)}
		attempt.Add(pt.OfferedPS, of(pt.P50, pt.P99))
		p.Series = append(p.Series, attempt)
	}

	if knee := PointOf(0, a.Knee); a.Knee.Value > 0 {
		p.Refs = append(p.Refs, drawing.Ref{Tint: curve.Tint, Width: 1.5, Dash: curve.Dash, At: knee.Y})
		if knee.High > knee.Low {
			band := drawing.Style{Tint: curve.Tint, Box: true, Alpha: kneeBand}
			p.Refs = append(p.Refs, drawing.Ref{Style: band, At: knee.Low, To: knee.High})
		}
	}
}
