package plot

import (
	"math"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// SpectrumPanel holds the latencies in one time window of the run.
type SpectrumPanel struct {
	Label string // name of the window
	Arms  []SpectrumArm
}

// SpectrumArm holds the latencies of one arm in a window.
type SpectrumArm struct {
	Label             string
	Response, Service []Percentile      // of all operations together
	Values            []PercentileValue // in ascending order of their quantiles
}

// PercentileValue is the latency that a result's table has at a quantile.
type PercentileValue struct {
	Q float64
	result.Value
}

// Percentile is a latency in microseconds at a quantile.
type Percentile struct{ Q, Us float64 }

// SpectrumQuantiles returns the quantiles to plot for a sample of size n. They are evenly spaced in 1/(1-q), up to the
// highest quantile for which the sample is large enough.
func SpectrumQuantiles(n int) []float64 {
	var qs []float64
	for i := 0; ; i++ {
		q := 1 - math.Pow(10, -float64(i)/24)
		if (i > 0 && stats.MinSample(max(q, .5)) > n) || q > .99999 {
			return qs
		}
		qs = append(qs, q)
	}
}

// Spectrum draws response time against percentile, each panel on its own scale. The CSV also has the service times.
func Spectrum(name string, panels []SpectrumPanel) Figure {
	// Use a separate y scale per panel, because a shared scale would flatten the steady-state curves.
	return spectrum(name, "response", "Response time", drawing.Lines{Y: logTime(""), OwnY: true, Height: 165}, panels)
}

// CommitSpectrum is like [Spectrum] for the commit latency, which each arm has in place of its response times.
func CommitSpectrum(name string, arms []SpectrumArm) Figure {
	l := drawing.Lines{Y: logTime("commit latency (log)"), Height: 250, EndLabels: true}
	l.Y.Ends = drawing.Steps
	return spectrum(name, "commit", "Commit latency", l, []SpectrumPanel{{Arms: arms}})
}

// spectrum draws the panels with l. The CSV file calls the drawn latency by the name latency, and the title by words.
func spectrum(name, latency, words string, l drawing.Lines, panels []SpectrumPanel) Figure {
	d := drawing.NewData(words+" against percentile, one line per arm. ",
		"window", "arm", "latency", "quantile", "us", "bound")

	farthest := 10.0
	for _, p := range panels {
		panel := drawing.Panel{Title: p.Label}
		for i, arm := range p.Arms {
			row := func(latency string, q, us float64, bound result.Limit) {
				d.Row(p.Label, arm.Label, latency, strconv.FormatFloat(q, 'f', 6, 64), us, bound)
				farthest = max(farthest, 1/(1-q))
			}

			line := drawing.Series{Label: arm.Label}
			for _, pt := range arm.Response {
				row(latency, pt.Q, pt.Us, arm.valueAt(pt.Q).Bound)
				line.Add(1/(1-pt.Q), max(pt.Us, 1))
			}
			for _, pt := range arm.Service {
				v := arm.valueAt(pt.Q)
				if v.Cause == result.BySendLag { // a service time does not include it
					v.Bound = result.Exact
				}
				row("service", pt.Q, pt.Us, v.Bound)
			}

			dots := drawing.Series{Label: arm.Label, Glyph: draw.CircleGlyph{}}
			for _, v := range arm.Values {
				pt := PointOf(1/(1-v.Q), v.Value)
				row(latency+", table", v.Q, pt.Y, v.Bound)
				if len(v.PerRun) > 1 {
					row(latency+", lowest run", v.Q, pt.Low, v.Bound)
					row(latency+", highest run", v.Q, pt.High, v.Bound)
					pt.X *= dodge(i, len(p.Arms))
				}
				dots.Points = append(dots.Points, pt)
				l.Key = []drawing.Style{dot(drawing.Muted, 0, 1).With("value in the table")}
			}

			if last := len(arm.Response) - 1; last >= 0 {
				d.Sayf("%s: %s reaches %s at percentile %.5g. ", strings.Join(format.Distinct(p.Label, arm.Label), ", "), latency,
					format.ShortDuration(arm.Response[last].Us), 100*arm.Response[last].Q)
			}
			panel.Series = append(panel.Series, line, dots)
		}

		l.Panels = append(l.Panels, panel)
	}

	l.X = drawing.Axis{
		Label: "percentile",
		Log:   true,
		Min:   1,
		Max:   farthest * 1.1,
		Ticks: plot.ConstantTicks{
			{Value: 2, Label: "p50"}, {Value: 10, Label: "p90"}, {Value: 100, Label: "p99"}, {Value: 1e3, Label: "p99.9"},
			{Value: 1e4, Label: "p99.99"}, {Value: 1e5, Label: "p99.999"},
		},
	}

	return d.Figure(name, words+" by percentile", l.Draw)
}

// valueAt returns the value whose bound applies to the arm's line at a quantile. The cause of a bound also affects the
// slower operations, and that of the first value affects all.
func (a SpectrumArm) valueAt(q float64) (found result.Value) {
	for i, v := range a.Values {
		if i == 0 || v.Q <= q {
			found = v.Value
		}
	}
	return found
}

// dodge returns the factor by which the dots of arm i of n move sideways, so that their ranges do not overlap.
func dodge(i, n int) float64 {
	const spread = 1.18 // within the padding of the axis
	return math.Pow(spread, (float64(i)+.5)/float64(n)-.5)
}
