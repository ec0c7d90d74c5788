package plot

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// CurvePoint is the latency at one offered rate, in microseconds. X of both points is that rate, and Y is NaN if the
// latency is unknown.
type CurvePoint struct {
	P50, P99 PanelPoint
	Carried  bool // otherwise the queue grew, and the point has no latency
}

// Curve holds the points of one arm, in the order of their rates.
type Curve struct {
	Label  string
	Points []CurvePoint
}

// linearSpanMax is the ratio of the highest to the lowest rate up to which a linear axis keeps the points apart.
const linearSpanMax = 12

// LoadCurves plots the p99 and the p50 response time against the offered rate. A rate that an arm did not carry is a
// cross above all latencies.
func LoadCurves(name string, curves []Curve) Figure {
	d := drawing.NewData("Response time against the offered rate, p99 above and p50 below. ",
		"arm", "offered_per_s", "carried", "p50_us", "p99_us", "lower_bound", "p50_bound", "p99_bound")
	p99 := drawing.Panel{Label: "p99 response time (log)"}
	p50 := drawing.Panel{Label: "p50 response time (log)"}
	l := drawing.Lines{
		X:      drawing.Axis{Label: "offered rate, ops/s", Unit: drawing.Count},
		Y:      drawing.Axis{Unit: drawing.Microseconds, Log: true, Ends: drawing.Steps},
		Height: 170,
		OwnY:   true,
	}

	lowest := math.Inf(1)
	highest := 0.0
	for i, c := range curves {
		style := drawing.Style{Tint: drawing.ArmTint(i, c.Label), Glyph: drawing.SeriesGlyph(i), Width: 1.75, Radius: 3}
		upper := drawing.Series{Style: style.With(c.Label)}
		lower := drawing.Series{Style: style}
		exact := PanelPoint{} // the last point that is not a bound
		for _, p := range c.Points {
			lowest = min(lowest, p.P50.X)
			highest = max(highest, p.P50.X)
			if !p.Carried {
				d.Row(c.Label, p.P50.X, false, "", "", "", "", "")
				d.Sayf("%s did not carry %s. ", format.Arm(c.Label), format.Rate(p.P50.X))
				continue
			}

			d.Row(c.Label, p.P50.X, true, drawing.NumberOrNone(p.P50.Y), drawing.NumberOrNone(p.P99.Y),
				p.P50.YBound == result.AtLeast, p.P50.YBound, p.P99.YBound)
			upper.Points = append(upper.Points, p.P99)
			lower.Points = append(lower.Points, p.P50)
			if p.P50.YBound == result.Exact && p.P50.Y > 0 {
				exact = p.P50
			}
		}

		if exact.X > 0 {
			d.Sayf("%s carried %s with a p50 of %s. ", format.Arm(c.Label), format.Rate(exact.X),
				format.Duration(exact.Y))
		}
		p99.Series = append(p99.Series, upper)
		p50.Series = append(p50.Series, lower)
	}

	if markUncarried(&p99, curves) {
		markUncarried(&p50, curves)
		l.Key = []drawing.Style{{Label: "not carried", Tint: drawing.Ink, Glyph: drawing.Cross{}, Radius: 4}}
	}
	if highest > linearSpanMax*lowest {
		l.X = drawing.Axis{Label: l.X.Label + " (log)", Unit: drawing.Count, Log: true, Ends: drawing.Tight, Pad: .2}
	}

	l.Panels = []drawing.Panel{p99, p50}
	return d.Figure(name, "Latency against throughput", l.Draw)
}

// markUncarried adds a row of crosses for each arm that did not carry a rate, and reports whether there is one.
func markUncarried(panel *drawing.Panel, curves []Curve) (marked bool) {
	const rowFactor = 1.6 // between the rows, on a log axis

	y := 1.0
	for _, s := range panel.Series {
		for _, p := range s.Points {
			for _, us := range []float64{p.Y, p.High} {
				if us > y { // false for NaN
					y = us
				}
			}
		}
	}

	for i, c := range curves {
		style := drawing.Style{Tint: drawing.ArmTint(i, c.Label), Glyph: drawing.Cross{}, Radius: 4}
		crosses := drawing.Series{Style: style}
		for _, p := range c.Points {
			if !p.Carried {
				crosses.Add(p.P50.X, y*rowFactor)
			}
		}

		if len(crosses.Points) > 0 {
			panel.Series = append(panel.Series, crosses)
			y *= rowFactor
			marked = true
		}
	}
	return marked
}
