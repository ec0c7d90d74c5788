package plot

import (
	"math"
	"strconv"

	"gonum.org/v1/plot"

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
	N                 int // operations recorded
	Response, Service []Percentile
	Runs              []PercentileRange // range of Response over runs; nil for a single run
}

// PercentileRange is the range of a quantile over runs, in microseconds.
type PercentileRange struct{ Q, LowUs, HighUs float64 }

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
	d := drawing.NewData("Response time against percentile, one line per arm. ",
		"window", "arm", "latency", "quantile", "us")

	// Use a separate y scale per panel, because a shared scale would flatten the steady-state curves.
	l := drawing.Lines{Y: logTime(""), OwnY: true, Height: 165}
	farthest := 10.0
	for _, p := range panels {
		panel := drawing.Panel{Title: p.Label}
		for _, arm := range p.Arms {
			row := func(latency string, q, us float64) (x float64) {
				d.Row(p.Label, arm.Label, latency, strconv.FormatFloat(q, 'f', 6, 64), us)
				farthest = max(farthest, 1/(1-q))
				return 1 / (1 - q)
			}

			line := drawing.Series{Style: drawing.Style{Label: arm.Label}}
			runs := drawing.Series{Style: line.Style, Band: .13}
			for _, pt := range arm.Response {
				line.Add(row("response", pt.Q, pt.Us), max(pt.Us, 1))
			}

			for _, pt := range arm.Service {
				row("service", pt.Q, pt.Us)
			}
			for _, r := range arm.Runs {
				row("response, lowest run", r.Q, r.LowUs)
				runs.AddInterval(row("response, highest run", r.Q, r.HighUs), math.NaN(), r.LowUs, r.HighUs)
			}

			if last := len(arm.Response) - 1; last >= 0 {
				d.Sayf("%s, %s: response reaches %s at percentile %.5g. ", p.Label, arm.Label,
					format.ShortDuration(arm.Response[last].Us), 100*arm.Response[last].Q)
			}
			panel.Series = append(panel.Series, line, runs)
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

	return d.Figure(name, "Response time by percentile", l.Draw)
}
