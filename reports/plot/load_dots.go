package plot

import (
	"slices"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// LoadDot is one attempt at a rate, with a percentile of its response times.
type LoadDot struct {
	PerS, Us float64
	Held     bool // the rate was sustained within the latency limit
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
	d := drawing.NewData("Response time against offered load, with a limit of "+format.ShortDuration(limitUs)+". ",
		"arm", "offered_per_s", "response_us", "held")
	l := loadLines(limitUs)
	l.X.NoGrid = true
	l.Y.Label = "p99 response time"
	l.Y.Pad = 0
	l.Height = 145

	reach := []float64{limitUs}
	for i, p := range panels {
		panel := drawing.Panel{Tint: drawing.ArmTint(i, p.Label), Refs: level(limitUs, "limit", drawing.Danger, true)}
		held := drawing.Series{Style: dot(panel.Tint, 3.5, .75)}
		missed := drawing.Series{Tint: drawing.Danger, Radius: 4, Glyph: draw.RingGlyph{}}
		for _, pt := range p.Dots {
			reach = append(reach, min(pt.Us, l.Y.Limit)) // an infinite latency extends the axis to its limit
			d.Row(p.Label, pt.PerS, pt.Us, pt.Held)
			if pt.Held {
				held.Add(pt.PerS, pt.Us)
			} else {
				missed.Add(pt.PerS, pt.Us)
			}
		}

		d.Sayf("%s: %d of %d attempts missed; every run sustained up to %s ops/s. ", p.Label, len(missed.Points),
			len(p.Dots), format.ShortCount(p.HeldPS))
		if p.HeldPS > 0 {
			panel.Refs = append(panel.Refs, drawing.Band(0, p.HeldPS, heldWords(p)))
		}
		if len(panels) > 1 {
			panel.Title = p.Label
		}

		panel.Series = []drawing.Series{held, missed}
		l.Panels = append(l.Panels, panel)
	}

	l.Y = l.Y.Fit(reach...)
	return d.Figure(name, title, l.Draw)
}

// heldWords returns the label for the range of sustained rates. If the range contains a failed attempt, the label
// says so.
func heldWords(panel LoadPanel) string {
	if slices.ContainsFunc(panel.Dots, func(d LoadDot) bool { return !d.Held && d.PerS <= panel.HeldPS }) {
		return "sustained in every run (despite single misses)"
	}
	return "sustained in every run"
}
