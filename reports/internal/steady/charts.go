package steady

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// latencyThroughput plots p99 latency against throughput. It returns nil if all arms have a similar throughput.
func latencyThroughput(s *model.Study) page.Block {
	const spreadMin = 1.2

	var rates []float64
	for _, a := range s.Arms {
		if rate := value(s, a, metric.Throughput).Value; rate > 0 {
			rates = append(rates, rate)
		}
	}
	if len(rates) == 0 || slices.Max(rates) < spreadMin*slices.Min(rates) {
		return nil
	}

	caption := "Each point is one arm: its p99 response time, and the range of its runs. " +
		"The latency of an overloaded arm is a lower bound."
	return LatencyThroughput(s, "p99", caption, func(a *model.Arm) []plot.PanelPoint {
		return PointAtRate(value(s, a, metric.Throughput), value(s, a, metric.ResponseP99))
	})
}

// PointAtRate returns the point of a latency at a throughput, or none if the throughput is missing.
func PointAtRate(rate, latency result.Value) []plot.PanelPoint {
	if rate.Value == 0 {
		return nil
	}
	p := plot.PointOf(rate.Value, latency)
	p.XBound = rate.Bound
	return []plot.PanelPoint{p}
}

// LatencyThroughput plots a latency quantile against throughput. points returns an arm's measurements, one per load
// level.
func LatencyThroughput(s *model.Study, quantile, caption string, points func(*model.Arm) []plot.PanelPoint) page.Block {
	var panel plot.Panel
	for _, a := range s.Arms {
		series := plot.PanelSeries{Label: a.Label, Points: points(a)}
		if len(series.Points) > 0 && !a.Baseline() { // each arm keeps the color that it has in the other charts
			panel.Series = append(panel.Series, series)
		}
	}

	return page.Figure{
		Figure: plot.Panels(plot.PanelOptions{
			Name:   "latency-throughput",
			Title:  "Latency against throughput (log scales)",
			Alt:    quantile + " latency against throughput, one series per arm.",
			XLabel: "throughput, ops/s",
			YLabel: quantile + " latency",
			X:      plot.UnitPerSecond,
			Y:      plot.UnitMicroseconds,
		}, []plot.Panel{panel}),
		Caption: caption + " Lower and further right is better.",
	}
}

// runsFigure draws the runs on which the latencies of the result's table rest.
func runsFigure(s *model.Study) page.Block {
	var panels []plot.RunPanel
	for _, key := range OverallMetrics(s) {
		panel := plot.RunPanel{Metric: strings.Replace(answer.MetricLabel(s, key), " latency", "", 1)}
		for _, a := range s.Arms {
			if v := lookup.Value(s, a, key); len(v.PerRun) > 1 && !a.Overloaded {
				panel.Rows = append(panel.Rows, plot.Bar{Label: a.Label, Value: v})
			}
		}
		if len(panel.Rows) > 0 {
			panels = append(panels, panel)
		}
	}

	return page.Figure{
		Figure:  plot.RunDots("run-to-run", panels),
		Caption: "Each dot is one run on a new cluster, the first run at the top. Overloaded arms are omitted.",
	}
}
