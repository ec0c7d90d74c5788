package plot

import (
	"fmt"

	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// ScatterPanel holds the operations around one fault. Times are milliseconds after the fault.
type ScatterPanel struct {
	Label        string
	Points       []ScatterPoint
	FromMs, ToMs float64
	// BrokenMs is the duration of the fault. It is 0 if the fault is instantaneous or is not healed within the chart.
	BrokenMs float64
	Lanes    []Lane // leadership intervals, in milliseconds instead of seconds
}

// ScatterPoint is one operation.
type ScatterPoint struct {
	DueMs   float64
	TookUs  float64 // time until the reply or the failure; 0 if the operation was never sent
	Outcome string  // ok, failed, unknown, shed
}

// ResponseScatter plots the response time of each operation against its intended start.
func ResponseScatter(name, kind string, panels []ScatterPanel) Figure {
	d := drawing.NewData("One dot per operation. During an outage the dots form a falling line: earlier operations "+
		"waited longer. ", "panel", "due_ms", "response_us", "no_answer_after_us", "outcome")
	var l drawing.Lines
	var all, edges []float64
	for _, p := range panels {
		worst := 0.0
		without := 0
		for _, pt := range p.Points {
			all = append(all, pt.TookUs)
			if pt.Outcome == "ok" {
				d.Row(p.Label, pt.DueMs, pt.TookUs, "", pt.Outcome)
				worst = max(worst, pt.TookUs)
			} else {
				d.Row(p.Label, pt.DueMs, "", pt.TookUs, pt.Outcome)
				without++
			}
		}

		d.Sayf("%s: %d operations, maximum %s, %d without a response. ", p.Label, len(p.Points),
			format.ShortDuration(worst), without)
		edges, l.Panels = append(edges, p.FromMs, p.ToMs), append(l.Panels, p.panel())
	}

	l.X = drawing.Axis{
		Label: "intended start, ms after the fault took effect",
		Unit:  drawing.Plain,
		Ends:  drawing.Tight,
		Count: 10,
	}.Fit(edges...)

	l.Y = logTime("response time (log)").Fit(all...)
	l.Y.Max *= 1.12 // keep the slowest dot inside the plot if its latency falls on the axis maximum
	return d.Figure(name,
		"Around "+kind+", one trial per arm: response time of each operation by intended start (log)", l.Draw)
}

func (p ScatterPanel) panel() drawing.Panel {
	panel := drawing.Panel{
		Title: fmt.Sprintf("%s (%d operations)", p.Label, len(p.Points)),
		Refs:  faultLine("fault takes effect"),
	}
	if p.BrokenMs > 0 {
		broken := drawing.Style{Tint: drawing.Danger, Alpha: .08, Box: true}
		panel.Refs = append(panel.Refs, drawing.Ref{Style: broken, To: p.BrokenMs})
	}

	for _, outcome := range []string{"ok", "failed", "unknown", "shed"} {
		s := drawing.Series{Style: cross(outcome + ": no response (time of giving up)")}
		switch outcome { // the colors also differ in brightness
		case "ok":
			s.Style = drawing.Style{Label: outcome, Tint: drawing.Muted, Alpha: .75, Glyph: draw.BoxGlyph{}}
			s.Dense = true
		case "failed":
			s.Tint = drawing.Orange
		case "shed":
			s.Label = "shed: never sent"
		}

		for _, pt := range p.Points {
			if pt.Outcome == outcome {
				s.Add(pt.DueMs, pt.TookUs)
			}
		}

		if len(s.Points) > 0 {
			panel.Series = append(panel.Series, s)
		}
	}

	leaders := drawing.Strip{Label: "leader, and its term"}
	for _, lane := range p.Lanes {
		name := fmt.Sprintf("n%d, term %d", lane.Node, lane.Term)
		leaders.Segments = append(leaders.Segments, lane.segment(name, termTint(lane.Term).Alpha(.45)))
	}

	panel.Strips = []drawing.Strip{leaders}
	return panel
}
