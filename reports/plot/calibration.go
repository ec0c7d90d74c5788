package plot

import (
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
)

// CalibrationRow is one timed operation, in microseconds. P99 is NaN if the sample was too small.
type CalibrationRow struct {
	Label    string
	P50, P99 float64
	Measured bool // true for the system under test, false for a host calibration
}

// Calibration draws the host's calibration latencies and the cluster's response time on one scale.
func Calibration(name string, rows []CalibrationRow) Figure {
	d := chart.NewData("Ranges from p50 to p99 on one logarithmic scale of time. ", "what", "p50_us", "p99_us", "measured")
	host := chart.Style{Label: "idle host", Tint: chart.Rule, Box: true}
	cluster := chart.Style{Label: "cluster", Tint: chart.Purple, Box: true}
	var panel chart.RowPanel
	for _, r := range rows {
		measured := "machine"
		bar := host
		if r.Measured {
			measured = "cluster"
			bar = cluster
		}
		d.Row(r.Label, r.P50, r.P99, measured)
		d.Sayf("%s %s. ", r.Label, format.ShortDuration(r.P50))
		var lane chart.Lane
		lane.AddRange(bar, max(r.P50, .1), r.P99)
		lane.Add(dot(chart.Ink, 3.5, 1), max(r.P50, .1))
		panel.Rows = append(panel.Rows, chart.Row{Label: r.Label, Lanes: []chart.Lane{lane}})
	}

	return d.Figure(name, "Host calibration and measured response time (p50 to p99, log scale)", chart.Rows{
		X:       logTime(""),
		Panels:  []chart.RowPanel{panel},
		Key:     []chart.Style{dot(chart.Ink, 0, 1).With("p50")},
		Above:   true,
		Striped: true,
		Lane:    11,
		Gap:     9,
	}.Draw)
}
