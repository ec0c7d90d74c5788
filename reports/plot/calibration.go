package plot

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// CalibrationRow is one timed operation, in microseconds. P99 is NaN if the sample was too small.
type CalibrationRow struct {
	Label    string
	P50, P99 float64
	Measured bool // true for the system under test, false for a host calibration

	P50Bound, P99Bound result.Limit
}

// Calibration draws the host's calibration latencies and the cluster's response time on one scale.
func Calibration(name string, rows []CalibrationRow) Figure {
	d := drawing.NewData("Ranges from p50 to p99 on one logarithmic scale of time. ", "what", "p50_us", "p99_us",
		"measured", "p50_bound", "p99_bound")
	host := drawing.Style{Label: "idle host", Tint: drawing.Rule, Box: true}
	cluster := drawing.Style{Label: "cluster", Tint: drawing.Purple, Box: true}
	var panel drawing.RowPanel
	for _, r := range rows {
		measured := "machine"
		bar := host
		if r.Measured {
			measured = "cluster"
			bar = cluster
		}
		d.Row(r.Label, r.P50, r.P99, measured, r.P50Bound, r.P99Bound)
		d.Sayf("%s %s. ", r.Label, format.ShortDuration(r.P50))
		p50 := max(r.P50, .1)
		lane := drawing.Lane{Items: []drawing.Item{
			{Style: bar, From: p50, To: r.P99, Bound: r.P99Bound},
			{Style: dot(drawing.Ink, 3.5, 1), From: p50, To: p50, Bound: r.P50Bound},
		}}
		panel.Rows = append(panel.Rows, drawing.Row{Label: r.Label, Lanes: []drawing.Lane{lane}})
	}

	return d.Figure(name, "Host calibration and measured response time (p50 to p99, log scale)", drawing.Rows{
		X:       logTime(""),
		Panels:  []drawing.RowPanel{panel},
		Key:     []drawing.Style{dot(drawing.Ink, 0, 1).With("p50")},
		Above:   true,
		Striped: true,
		Lane:    11,
		Gap:     9,
	}.Draw)
}
