package plot

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// LaneGroup holds the heartbeat latencies under one kind of background traffic, with one row per transport.
type LaneGroup struct {
	Title string
	Rows  []LaneRow
}

// LaneRow holds heartbeat round trips in microseconds. P99 is NaN if the sample was too small.
type LaneRow struct {
	Label         string
	P50, P99, Max float64
	P99Bound      result.Limit
}

// LaneDelays draws heartbeat round trips while other lanes are saturated, and the limit that they must meet.
func LaneDelays(name string, groups []LaneGroup, boundUs float64) Figure {
	d := drawing.NewData("", "beside", "transport", "p50_us", "p99_us", "max_us", "p99_bound")
	rows := drawing.Rows{X: logTime(""), Above: true, Lane: 15, Gap: 3}
	var panel drawing.RowPanel
	for _, g := range groups {
		row := drawing.Row{Label: g.Title}
		for i, r := range g.Rows {
			d.Row(g.Title, r.Label, r.P50, drawing.NumberOrNone(r.P99), r.Max, r.P99Bound)
			d.Sayf("%s, %s: p50 %s, maximum %s. ", g.Title, r.Label, format.ShortDuration(r.P50), format.ShortDuration(r.Max))
			t := drawing.ArmTint(i, r.Label)
			line := drawing.Item{Tint: t, Width: 2, From: r.P50, To: r.P99, Bound: r.P99Bound}
			lane := drawing.Lane{Items: []drawing.Item{line}}
			lane.Add(drawing.Style{Label: r.Label, Tint: t, Glyph: drawing.SeriesGlyph(i)}, r.P50)
			lane.Add(drawing.Style{Tint: t, Glyph: drawing.Diamond{}}, r.Max)
			row.Lanes = append(row.Lanes, lane)
		}
		panel.Rows = append(panel.Rows, row)
	}

	if boundUs > 0 {
		rows.Refs = []drawing.Ref{drawing.Dashed(boundUs, drawing.Danger, "limit")}
	}

	rows.X.Pad = .1
	rows.Panels = []drawing.RowPanel{panel}
	return d.Figure(name,
		"Heartbeat round trip by background traffic (dot: p50; line: to p99; diamond: maximum; log scale)", rows.Draw)
}
