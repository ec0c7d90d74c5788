package plot

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/table"
)

// OverlayArm holds the trials of one arm, aligned so that each fault is at time 0.
type OverlayArm struct {
	Label string
	N     int // trials
	Bins  []OverlayBin
	// Medians over trials, in milliseconds after the fault; NaN if not observed.
	Detect, Elect, Commit, FirstAck float64
	Heal                            float64 // when the disk was healed or the nodes were restarted
}

// OverlayBin is one time bin. Rates are statistics over trials. Response times cover all operations scheduled in the
// bin: they are NaN if there were none, and infinite if the operation at that quantile got no reply.
type OverlayBin struct {
	StartMs                                    float64
	GoodputLow, GoodputMid, GoodputHigh        float64 // acknowledgements per second
	ResponseLowUs, ResponseMidUs, ResponseHiUs float64
}

// OverlayOptions describes the data of a [FaultOverlay].
type OverlayOptions struct {
	Name, Kind string
	Alt        string // the alternative text
	BinMs      float64
	OfferedPS  float64
	// RateBand and ResponseBand describe the bands, such as "minimum to maximum" or "p10 to p90".
	RateBand, ResponseBand string
	Compact                bool // omit the phases, and shorten the labels
}

// FaultOverlay draws goodput and response time around the fault.
func FaultOverlay(o OverlayOptions, arms []OverlayArm) Figure {
	n := 0
	for _, arm := range arms {
		n = max(n, arm.N)
	}
	f := Figure{
		Name: o.Name,
		Title: fmt.Sprintf("Throughput and response time around %s, trials aligned at the fault (%.0f ms bins; up "+
			"to %d trials per arm)",
			o.Kind, o.BinMs, n),
		Alt: describeOverlay(o, arms),
		rows: [][]string{{"arm", "start_ms", "width_ms", "goodput_low", "goodput_median", "goodput_high",
			"response_low_us", "response_median_us", "response_high_us"}},
	}
	for _, arm := range arms {
		for _, b := range arm.Bins {
			f.rows = append(f.rows, []string{arm.Label, number(b.StartMs), number(o.BinMs), number(b.GoodputLow),
				number(b.GoodputMid), number(b.GoodputHigh), number(b.ResponseLowUs), number(b.ResponseMidUs),
				number(b.ResponseHiUs)})
		}
	}
	f.compose = func(s *sheet) { composeOverlay(s, o, arms) }
	return f
}

func describeOverlay(o OverlayOptions, arms []OverlayArm) string {
	text := o.Alt + " "
	for _, arm := range arms {
		if !math.IsNaN(arm.FirstAck) {
			text += fmt.Sprintf("%s: median first acknowledgement %.0f ms after the fault. ", arm.Label, arm.FirstAck)
		}
	}
	return text
}

func composeCompactOverlay(s *sheet, o OverlayOptions, arms []OverlayArm) {
	var key []keyEntry
	for i, arm := range arms {
		key = append(key, keyEntry{label: arm.Label, tint: armTint(i, arm.Label), dash: seriesDash(i)})
	}
	s.key(key...)
	s.label("throughput, ops/s (clipped at the top)")
	s.panel(overlayGoodput(o, arms), 140)
	s.label("median response time (log)")
	s.panel(overlayResponse(o, arms), 160)
}

func composeOverlay(s *sheet, o OverlayOptions, arms []OverlayArm) {
	if o.Compact {
		composeCompactOverlay(s, o, arms)
		return
	}
	var key []keyEntry
	for i, arm := range arms {
		key = append(key, keyEntry{label: fmt.Sprintf("%s, median (n = "+
			"%d)", arm.Label, arm.N), tint: armTint(i, arm.Label), dash: seriesDash(i)})
	}
	s.key(append(key, keyEntry{label: "band: " + o.RateBand + " of trials", tint: muted, box: true, alpha: .2})...)
	s.gap(2)
	label := fmt.Sprintf("throughput, ops/s (offered: %s)", table.Significant(o.OfferedPS))
	peak := 0.0
	for _, arm := range arms {
		for _, b := range arm.Bins {
			peak = max(peak, b.GoodputHigh)
		}
	}
	s.label(label + cutOff(peak, o.OfferedPS))
	s.panel(overlayGoodput(o, arms), 210)
	lanes, shown := overlayLanes(o, arms)
	if shown {
		s.gap(6)
		s.key(overlayKey(arms)...)
		s.panel(lanes, vg.Length(16*len(arms)+8))
	}
	s.gap(6)
	s.label("response time by intended start: median, and band " + o.ResponseBand + " of operations (log)")
	s.panel(overlayResponse(o, arms), 230)
}

// overlayKey returns the legend for the lanes. It lists the failover phases only if there was a failover.
func overlayKey(arms []OverlayArm) []keyEntry {
	some := func(of func(OverlayArm) float64) bool {
		return slices.ContainsFunc(arms, func(a OverlayArm) bool { return !math.IsNaN(of(a)) })
	}
	var key []keyEntry
	if some(func(a OverlayArm) float64 { return a.Commit }) {
		key = append(key, keyEntry{label: "detected", tint: ink, glyph: draw.RingGlyph{}},
			keyEntry{label: "elected", tint: ink, glyph: draw.PyramidGlyph{}},
			keyEntry{label: "first commit", tint: ink, glyph: draw.BoxGlyph{}})
	}
	if some(func(a OverlayArm) float64 { return a.FirstAck }) {
		key = append(key, keyEntry{label: "first ack (medians)", tint: ink, glyph: draw.CircleGlyph{}})
	}
	if some(func(a OverlayArm) float64 { return a.Heal }) {
		key = append(key, keyEntry{label: "healed or restarted", tint: ink, glyph: draw.CrossGlyph{}})
	}
	return key
}

func overlayX(p *plot.Plot, o OverlayOptions, arms []OverlayArm) {
	p.X.Min, p.X.Max = 0, 1
	for i, arm := range arms {
		if len(arm.Bins) == 0 {
			continue
		}
		last := arm.Bins[len(arm.Bins)-1].StartMs + o.BinMs
		if i == 0 {
			p.X.Min, p.X.Max = arm.Bins[0].StartMs, last
		}
		p.X.Min, p.X.Max = min(p.X.Min, arm.Bins[0].StartMs), max(p.X.Max, last)
	}
	p.X.Tick.Marker = linear(10, plain)
	if o.Compact {
		p.X.Min, p.X.Max = max(p.X.Min, -200), .8*p.X.Max
		p.X.Tick.Marker = linear(5, plain)
	}
}

func overlayGoodput(o OverlayOptions, arms []OverlayArm) *plot.Plot {
	p := newPlot()
	addGrid(p, true, true)
	overlayX(p, o, arms)
	high := o.OfferedPS
	var lines []plot.Plotter
	for i, arm := range arms {
		var starts, low, mid, top []float64
		for _, b := range arm.Bins {
			starts, low = append(starts, b.StartMs), append(low, b.GoodputLow)
			mid, top = append(mid, b.GoodputMid), append(top, b.GoodputHigh)
			high = max(high, b.GoodputHigh)
		}
		p.Add(area(stepped(starts, low, o.BinMs), stepped(starts, top, o.BinMs), armTint(i, arm.Label).alpha(.16)))
		lines = append(lines, line(stepped(starts, mid, o.BinMs), armTint(i, arm.Label).line(1.75, seriesDash(i)...)))
	}
	p.Add(lines...)
	p.Add(vertical(0, ink.line(1.25), "fault", textStyle(ink, textSize-1, false)))
	p.Y.Min, p.Y.Max = 0, rateTop(high, o.OfferedPS)
	p.Y.Tick.Marker = linear(4, grouped)
	return p
}

// overlayLanes draws the median phases, one lane per arm. shown is false if none was observed.
func overlayLanes(o OverlayOptions, arms []OverlayArm) (p *plot.Plot, shown bool) {
	p = newPlot()
	addGrid(p, false, true)
	overlayX(p, o, arms)
	p.X.Tick.Label.Font.Size = .1
	ticks := p.X.Tick.Marker
	p.X.Tick.Marker = plot.TickerFunc(func(low, high float64) []plot.Tick {
		unlabelled := ticks.Ticks(low, high)
		for i := range unlabelled {
			unlabelled[i].Label = " "
		}
		return unlabelled
	})
	p.X.Tick.Length, p.X.LineStyle.Width, p.X.Tick.LineStyle.Width = 0, 0, 0
	p.Y.Min, p.Y.Max = -.5, float64(len(arms))-.5
	p.Y.Tick.Marker = plot.ConstantTicks{}
	for i, arm := range arms {
		at := float64(len(arms) - 1 - i)
		for _, m := range []struct {
			ms    float64
			shape draw.GlyphDrawer
		}{
			{arm.Detect, draw.RingGlyph{}}, {arm.Elect, draw.PyramidGlyph{}}, {arm.Commit, draw.BoxGlyph{}},
			{arm.FirstAck, draw.CircleGlyph{}}, {arm.Heal, draw.CrossGlyph{}},
		} {
			if math.IsNaN(m.ms) {
				continue
			}
			shown = true
			p.Add(glyphs([]point{{m.ms, at}}, draw.GlyphStyle{Color: armTint(i, arm.Label).light, Radius: 4.5, Shape: m.shape}))
		}
	}
	p.Add(vertical(0, ink.line(1.25), "", draw.TextStyle{}))
	return p, shown
}

func overlayResponse(o OverlayOptions, arms []OverlayArm) *plot.Plot {
	p := newPlot()
	addGrid(p, true, true)
	overlayX(p, o, arms)
	p.X.Label.Text = "time after the fault, ms"
	low, high := math.Inf(1), 0.0
	for _, arm := range arms {
		for _, b := range arm.Bins {
			for _, us := range []float64{b.ResponseLowUs, b.ResponseMidUs, b.ResponseHiUs} {
				if us > 0 && !math.IsInf(us, 1) {
					low, high = min(low, us), max(high, us)
				}
			}
		}
	}
	p.Y.Min, p.Y.Max = logBounds(low, high)
	var lines []plot.Plotter
	for i, arm := range arms {
		var down, mid, up []point
		for _, b := range arm.Bins {
			x := b.StartMs + o.BinMs/2
			down, up = append(down, point{x, min(b.ResponseLowUs, p.Y.Max)}), append(up, point{x, min(b.ResponseHiUs, p.Y.Max)})
			if math.IsInf(b.ResponseMidUs, 1) {
				b.ResponseMidUs = math.NaN() // leave a gap if most operations got no reply
			}
			mid = append(mid, point{x, b.ResponseMidUs})
		}
		p.Add(area(down, up, armTint(i, arm.Label).alpha(.16)))
		lines = append(lines, line(mid, armTint(i, arm.Label).line(1.75, seriesDash(i)...)))
	}
	p.Add(lines...)
	p.Y.Scale = plot.LogScale{}
	p.Y.Tick.Marker = plot.TickerFunc(logDuration)
	p.Add(vertical(0, ink.line(1.25), "", draw.TextStyle{}))
	return p
}
