package plot

import (
	"fmt"
	"math"
	"strconv"

	"gonum.org/v1/plot"

	"github.com/raftmark/raftmark/reports/stat"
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
// highest one that n supports.
func SpectrumQuantiles(n int) []float64 {
	var qs []float64
	for i := 0; ; i++ {
		q := 1 - math.Pow(10, -float64(i)/24)
		if i > 0 && stat.MinSample(max(q, .5)) > n || q > .99999 {
			return qs
		}
		qs = append(qs, q)
	}
}

// paleLine is the opacity of a secondary line.
const paleLine = .4

// Spectrum draws response time against percentile, each panel on its own scale. The CSV also has the service times.
func Spectrum(name string, panels []SpectrumPanel) Figure {
	f := Figure{
		Name:  name,
		Title: "Response time by percentile",
		Alt:   "Response time against percentile, one line per arm. ",
		rows:  [][]string{{"window", "arm", "latency", "quantile", "us"}},
	}
	farthest := 10.0
	for _, panel := range panels {
		for _, arm := range panel.Arms {
			for _, kind := range []struct {
				name string
				line []Percentile
			}{{"response", arm.Response}, {"service", arm.Service}} {
				for _, pt := range kind.line {
					f.rows = append(f.rows, []string{panel.Label, arm.Label, kind.name,
						strconv.FormatFloat(pt.Q, 'f', 6, 64), number(pt.Us)})
					farthest = max(farthest, 1/(1-pt.Q))
				}
			}
			for _, r := range arm.Runs {
				for _, end := range []struct {
					name string
					us   float64
				}{{"response, lowest run", r.LowUs}, {"response, highest run", r.HighUs}} {
					f.rows = append(f.rows, []string{panel.Label, arm.Label, end.name,
						strconv.FormatFloat(r.Q, 'f', 6, 64), number(end.us)})
				}
			}
			if last := len(arm.Response) - 1; last >= 0 {
				f.Alt += fmt.Sprintf("%s, %s: response reaches %s at percentile %.5g. ", panel.Label, arm.Label,
					microseconds(math.Round(arm.Response[last].Us)), 100*arm.Response[last].Q)
			}
		}
	}
	f.compose = func(s *sheet) { composeSpectrum(s, panels, farthest) }
	return f
}

func composeSpectrum(s *sheet, panels []SpectrumPanel, farthest float64) {
	var key []keyEntry
	looks, used := map[string]keyEntry{}, map[tint]int{} // arms that share a colour get different dashes
	for _, panel := range panels {
		for _, arm := range panel.Arms {
			if _, known := looks[arm.Label]; !known {
				look := armTint(len(key), arm.Label)
				looks[arm.Label] = keyEntry{label: arm.Label, tint: look, dash: seriesDash(used[look])}
				key = append(key, looks[arm.Label])
				used[look]++
			}
		}
	}
	s.key(key...)
	for i, panel := range panels {
		p := newPlot()
		addGrid(p, true, true)
		p.X.Scale, p.Y.Scale = plot.LogScale{}, plot.LogScale{}
		p.X.Min, p.X.Max = 1, farthest*1.1
		p.Y.Min, p.Y.Max = panel.bounds()
		p.X.Tick.Marker = plot.TickerFunc(rarityTicks)
		p.Y.Tick.Marker = plot.TickerFunc(logDuration)
		if i == len(panels)-1 {
			p.X.Label.Text = "percentile"
		}
		for _, arm := range panel.Arms {
			p.Add(runArea(arm.Runs, looks[arm.Label].tint))
		}
		for _, arm := range panel.Arms {
			look := looks[arm.Label]
			p.Add(line(spectrumLine(arm.Response), look.tint.line(1.75, look.dash...)))
		}
		s.gap(4)
		s.heading(panel.Label, ink)
		s.panel(p, 170)
	}
}

// bounds returns the panel's own scale. A common scale would flatten the steady state.
func (p SpectrumPanel) bounds() (low, high float64) {
	low = math.Inf(1)
	for _, arm := range p.Arms {
		for _, pt := range arm.Response {
			low, high = min(low, max(pt.Us, 1)), max(high, pt.Us)
		}
		for _, r := range arm.Runs {
			low, high = min(low, max(r.LowUs, 1)), max(high, r.HighUs)
		}
	}
	return logBounds(low, high)
}

// runArea draws the band between the lowest and the highest run.
func runArea(runs []PercentileRange, t tint) mark {
	var low, high []point
	for _, r := range runs {
		x := 1 / (1 - r.Q)
		low, high = append(low, point{x, max(r.LowUs, 1)}), append(high, point{x, max(r.HighUs, 1)})
	}
	return area(low, high, t.alpha(.13))
}

func spectrumLine(percentiles []Percentile) []point {
	var points []point
	for _, pt := range percentiles {
		points = append(points, point{1 / (1 - pt.Q), max(pt.Us, 1)})
	}
	return points
}

// rarityTicks labels the percentile axis.
func rarityTicks(low, high float64) []plot.Tick {
	var ticks []plot.Tick
	for _, t := range []struct {
		x     float64
		label string
	}{
		{2, "p50"}, {10, "p90"}, {100, "p99"}, {1000, "p99.9"}, {10_000, "p99.99"}, {100_000, "p99.999"},
	} {
		if t.x >= low*.999 && t.x <= high*1.001 {
			ticks = append(ticks, plot.Tick{Value: t.x, Label: t.label})
		}
	}
	return ticks
}
