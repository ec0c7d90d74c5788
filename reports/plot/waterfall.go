package plot

import (
	"math"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// WaterfallArm breaks an arm's latency down into parts, for several groups of operations.
type WaterfallArm struct {
	Label  string
	Groups []WaterfallGroup
}

// WaterfallGroup is a group of operations. Its parts are consecutive, and are in the same order in every group.
type WaterfallGroup struct {
	Label string
	N     int
	Parts []WaterfallPart
}

// WaterfallPart is one part of the latency, with its mean in microseconds.
type WaterfallPart struct {
	Label string
	Us    float64
}

// waterfallLabelShare is the minimum length at which a bar gets a label, as a fraction of the axis.
const waterfallLabelShare = .03

// Waterfall draws the stages of an operation as steps, with a bar for each group. All panels share one scale.
func Waterfall(name string, arms []WaterfallArm) Figure {
	d := drawing.NewData("Waterfall chart of the stages. ", "arm", "group", "n", "part", "begin_us", "end_us")
	var totals []float64
	for _, a := range arms {
		for _, g := range a.Groups {
			at := 0.0
			longest := WaterfallPart{}
			for _, p := range g.Parts {
				d.Row(a.Label, g.Label, g.N, p.Label, at, at+p.Us)
				at += p.Us
				if p.Us > longest.Us {
					longest = p
				}
			}
			totals = append(totals, at/1e3)
			d.Sayf("%s, %s: %s in total; the longest stage is %s with %s. ", a.Label, g.Label,
				format.ShortDuration(at), longest.Label, format.ShortDuration(longest.Us))
		}
	}

	rows := drawing.Rows{
		X:    drawing.Axis{Label: "ms since the proposal", Unit: drawing.Plain, Count: 6}.Fit(totals...),
		Lane: 8,
		Gap:  6,
	}

	for _, a := range arms {
		if len(a.Groups) > 0 {
			rows.Panels = append(rows.Panels, a.panel(rows.X.Max))
		}
	}
	return d.Figure(name, "Write latency by stage and percentile group (means, ms)", rows.Draw)
}

// panel returns one row per latency stage, with one lane per group. highMs is the axis maximum.
func (a WaterfallArm) panel(highMs float64) drawing.RowPanel {
	var counts []string
	rows := make([]drawing.Row, len(a.Groups[0].Parts))
	for i, g := range a.Groups {
		counts = append(counts, strconv.Itoa(g.N))
		style := drawing.Style{
			Label: g.Label,
			Tint:  [...]drawing.Tint{drawing.Sky, drawing.Orange, drawing.Purple}[i%3],
			Box:   true,
		}
		at := 0.0
		for k, part := range g.Parts[:min(len(g.Parts), len(rows))] {
			ms := part.Us / 1e3
			lane := drawing.Lane{
				Items: []drawing.Item{{Style: style, From: at, To: at + ms, Joined: k < len(rows)-1}},
				Tint:  drawing.Muted,
			}
			at += ms
			if math.Abs(ms) >= highMs*waterfallLabelShare {
				lane.Text = format.ShortDuration(part.Us)
			}
			rows[k].Label, rows[k].Lanes = part.Label, append(rows[k].Lanes, lane)
		}
	}

	return drawing.RowPanel{Title: a.Label + " (n = " + strings.Join(counts, ", ") + ")", Rows: rows}
}
