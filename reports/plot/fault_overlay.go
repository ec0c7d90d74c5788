package plot

import (
	"fmt"
	"math"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// OverlayArm holds the trials of one arm, aligned so that each fault is at time 0.
type OverlayArm struct {
	Label string
	N     int // number of trials
	Bins  []OverlayBin
	// Medians over trials, in milliseconds after the fault; NaN if not observed.
	Detect, Elect, Commit, FirstAck float64
	Heal                            float64 // when the disk was healed or the nodes were restarted
}

// OverlayBin is one time bin. The rates are statistics over trials. The response times cover all operations scheduled
// in the bin. They are NaN if the bin has no operations, and +Inf if the operation at that quantile did not succeed.
type OverlayBin struct {
	StartMs                                    float64
	GoodputLow, GoodputMid, GoodputHigh        float64 // acknowledgements per second
	ResponseLowUs, ResponseMidUs, ResponseHiUs float64
}

// OverlayOptions describes the data of a [FaultOverlay].
type OverlayOptions struct {
	Name, Kind string
	Alt        string // alt text for screen readers
	BinMs      float64
	OfferedPS  float64
	// RateBand and ResponseBand describe the bands, such as "minimum to maximum" or "p10 to p90".
	RateBand, ResponseBand string
}

// FaultOverlay draws goodput and response time around the fault.
func FaultOverlay(o OverlayOptions, arms []OverlayArm) Figure {
	d := drawing.NewData(o.Alt+" ", "arm", "start_ms", "width_ms", "goodput_low", "goodput_median", "goodput_high",
		"response_low_us", "response_median_us", "response_high_us", "goodput_unit")
	n := 0
	for _, arm := range arms {
		n = max(n, arm.N)
		if !math.IsNaN(arm.FirstAck) {
			d.Sayf("%s: median first acknowledged write %.0f ms after the fault. ", arm.Label, arm.FirstAck)
		}
		for _, b := range arm.Bins {
			d.Row(arm.Label, b.StartMs, o.BinMs, b.GoodputLow, b.GoodputMid, b.GoodputHigh, b.ResponseLowUs,
				b.ResponseMidUs, b.ResponseHiUs, metric.PerSecond)
		}
	}

	title := fmt.Sprintf("Throughput and response time around %s, trials aligned at the fault (%.0f ms bins; up to %d "+
		"trials per arm)", o.Kind, o.BinMs, n)
	rate, response := o.lines(arms)
	phases := overlayPhases(rate.X, arms)
	return d.Figure(o.Name, title, func(s *drawing.Sheet) {
		rate.Draw(s)
		if len(phases.Key) > 0 {
			s.Gap(6)
			phases.Draw(s)
		}
		s.Gap(6)
		response.Draw(s)
	})
}

// faultLine returns a reference line at time 0, when the fault occurs.
func faultLine(text string) []drawing.Ref {
	return []drawing.Ref{{Tint: drawing.Ink, Width: 1.25, Text: text}}
}

// lines returns the charts of goodput and of response time, which have the same x axis.
func (o OverlayOptions) lines(arms []OverlayArm) (rate, response drawing.Lines) {
	rates, times := drawing.Panel{Refs: faultLine("fault")}, drawing.Panel{Refs: faultLine("")}
	var edges []float64
	peak := 0.0
	for i, arm := range arms {
		r := drawing.Series{Style: drawing.ArmStyle(i, arm.Label), Band: .16}
		t := drawing.Series{Style: r.With(""), Band: .16}
		for _, b := range arm.Bins {
			r.AddInterval(b.StartMs, b.GoodputMid, b.GoodputLow, b.GoodputHigh)
			r.AddInterval(b.StartMs+o.BinMs, b.GoodputMid, b.GoodputLow, b.GoodputHigh)
			t.AddInterval(b.StartMs+o.BinMs/2, b.ResponseMidUs, b.ResponseLowUs, b.ResponseHiUs)
			edges = append(edges, b.StartMs, b.StartMs+o.BinMs)
			peak = max(peak, b.GoodputHigh)
		}
		r.Label += fmt.Sprintf(", median (n = %d)", arm.N)
		rates.Series, times.Series = append(rates.Series, r), append(times.Series, t)
	}

	x := drawing.Axis{Unit: drawing.Plain, Ends: drawing.Tight, Count: 10}.Fit(edges...)
	rate = drawing.Lines{
		Y:      rateAxis(fmt.Sprintf("throughput, ops/s (offered: %s)", format.Significant(o.OfferedPS)), peak, o.OfferedPS),
		Key:    []drawing.Style{{Label: "band: " + o.RateBand + " of trials", Tint: drawing.Muted, Box: true, Alpha: .2}},
		Panels: []drawing.Panel{rates},
		Height: 210,
	}

	response = drawing.Lines{
		Y:      logTime("response time by intended start: median, and band " + o.ResponseBand + " of operations (log)"),
		Panels: []drawing.Panel{times},
		Height: 215,
	}

	rate.X, response.X = x, x
	response.X.Label = "time after the fault, ms"
	return rate, response
}

// rateMax is the multiple of the offered rate at which the y axis is clipped. Without clipping, the throughput spike
// from a draining backlog would flatten the rest of the curve.
const rateMax = 2.5

// rateAxis returns the y axis for a throughput panel. If the peak is clipped, the axis label states the peak.
func rateAxis(label string, peak, offered float64) drawing.Axis {
	a := drawing.Axis{Label: label, Unit: drawing.Count, Count: 4, Limit: rateMax * offered}.Fit(peak, offered)
	if peak > a.Max {
		a.Label += "; clipped, the peak is " + drawing.Grouped(math.Round(peak), 100)
	}
	return a
}

// overlayPhases returns a chart of the median time of each failover phase, with one lane per arm. Its legend lists only
// the observed phases.
func overlayPhases(x drawing.Axis, arms []OverlayArm) drawing.Rows {
	x.Hidden = true
	rows := drawing.Rows{X: x, Refs: faultLine(""), Lane: 16}
	lanes := make([]drawing.Lane, len(arms))
	for k, phase := range []drawing.Style{
		{Label: "detected", Glyph: draw.RingGlyph{}}, {Label: "elected", Glyph: draw.PyramidGlyph{}},
		{Label: "first commit", Glyph: draw.BoxGlyph{}}, {Label: "first ack (medians)", Glyph: draw.CircleGlyph{}},
		{Label: "healed or restarted", Glyph: draw.CrossGlyph{}},
	} {
		phase.Tint = drawing.Ink
		for i, arm := range arms {
			ms := [...]float64{arm.Detect, arm.Elect, arm.Commit, arm.FirstAck, arm.Heal}[k]
			if !math.IsNaN(ms) {
				rows.Key = append(rows.Key, phase)
			}
			if ms >= x.Min && ms <= x.Max {
				lanes[i].Add(drawing.Style{Tint: drawing.ArmTint(i, arm.Label), Radius: 4.5, Glyph: phase.Glyph}, ms)
			}
		}
	}

	rows.Panels = []drawing.RowPanel{{Rows: []drawing.Row{{Lanes: lanes}}}}
	return rows
}
