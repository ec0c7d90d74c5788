package effects

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// Plot draws the effects on the main metrics as ratios with their intervals.
func (e *Effects) Plot() page.Block {
	if len(e.pairedKeys()) > 0 {
		return e.pairedPlot()
	}

	var panels []plot.RatioPanel
	for i, key := range e.metrics[:min(len(e.metrics), format.ListMax)] {
		panel := e.ratioPanel(key)
		for _, c := range e.expand(e.on(key)...) {
			for _, r := range c.rows(i == 0) {
				panel.Rows = append(panel.Rows, r.ratio())
			}
		}
		panels = append(panels, panel)
	}

	return page.Figure{
		Figure: plot.Ratios("effects", "Effect of each axis, with 95% confidence intervals (log scale)", panels, 1),
		Caption: "A dot is the ratio of the metric after a change to the metric before it, averaged over the other axes. " +
			"A row that starts with … is the same change at one value of an axis that it interacts with. The intervals are " +
			"corrected for multiple comparisons. A gray dot has an interval that includes 1, or no interval.",
	}
}

func (e *Effects) ratioPanel(key analysis.Key) plot.RatioPanel {
	if key.HigherIsBetter() {
		return plot.RatioPanel{Title: e.metricLabel(key) + ", higher is better"}
	}
	return plot.RatioPanel{Title: e.metricLabel(key) + ", lower is better"}
}

func (r row) ratio() plot.RatioRow {
	low := math.NaN()
	high := math.NaN()
	if r.Low != nil || r.High != nil {
		low, high = *cmp.Or(r.Low, new(0.0)), *cmp.Or(r.High, new(math.Inf(1)))
	}
	return plot.RatioRow{Label: r.label, Ratio: r.Ratio, Low: low, High: high, Neutral: true}
}

// ByLoad plots the report's main effect at several load levels. Each group holds the load levels of one metric. ByLoad
// returns nil if no single effect is representative of the result.
func (e *Effects) ByLoad(groups ...[]analysis.Key) page.Block {
	if len(e.metrics) == 0 {
		return nil
	}

	main := e.featured(e.metrics[0])
	if main.ranking() && main.levels > 2 {
		return nil
	}

	var panels []plot.RatioPanel
	for _, keys := range groups {
		var rows []plot.RatioRow
		for _, key := range keys {
			for _, c := range e.between(key, main.Axis, main.From, main.To) {
				if c.key.At != "" {
					rows = append(rows, row{e.loadLabel(c.key), c.Estimate}.ratio())
				}
			}
		}
		if len(rows) > 1 {
			panels = append(panels, plot.RatioPanel{Title: e.ratioPanel(analysis.Key{Name: keys[0].Name}).Title, Rows: rows})
		}
	}

	return page.Figure{
		Figure: plot.Ratios("ratio-by-load", format.Titled(main.label())+": ratio at each load (log scale)", panels, 1),
		Caption: "A dot is the ratio of the second value to the first, with its 95% confidence interval. The intervals " +
			"are corrected for multiple comparisons. A gray dot has an interval that includes 1, or no interval.",
	}
}

// mapCellsMin is the minimum number of arms for which a heat map is more useful than a table.
const mapCellsMin = 6

// HeatMap draws the first metrics over two numeric axes, with one panel per combination of the remaining axes. It
// returns nil if the result has no such axes.
func (e *Effects) HeatMap() page.Block {
	if len(e.metrics) == 0 {
		return nil
	}

	all, _ := analysis.Axes(e.arms[0].Name)
	var axes []plot.ConfigAxis
	var others []string
	for _, axis := range all {
		if values := e.levels(axis); len(values) > 1 && numeric(values...) && len(axes) < 2 {
			axes = append(axes, plot.ConfigAxis{Key: axis, Words: axisName(axis), Values: values})
		} else if len(values) > 1 {
			others = append(others, axis)
		}
	}

	if len(axes) < 2 || len(axes[0].Values)*len(axes[1].Values) < mapCellsMin {
		return nil
	}

	o := plot.ConfigOptions{Name: "config-map", Up: axes[0], Across: axes[1]}
	o.Title = format.Titled(o.Up.Words) + " against " + o.Across.Words
	var panels []plot.ConfigPanel
	keys := slices.DeleteFunc(slices.Clone(e.metrics), func(k analysis.Key) bool { return k.At == analysis.AllPoints })
	for _, key := range keys[:min(len(keys), 2)] {
		panels = append(panels, e.mapPanels(o, key, others)...)
	}

	return page.Figure{
		Figure: plot.ConfigMap(o, panels),
		Caption: "Each cell is one arm, with the range of its runs or trials. Darker is larger, on a log " +
			"scale. An empty cell was not measured or has only a lower bound.",
	}
}

func (e *Effects) mapPanels(o plot.ConfigOptions, key analysis.Key, others []string) (panels []plot.ConfigPanel) {
	unit := plot.UnitMicroseconds
	if key.HigherIsBetter() {
		unit = plot.UnitCount
	}

	for _, a := range e.arms {
		metrics := analysis.AbsoluteMetrics(e.s.Result, &a.Arm)
		i := slices.IndexFunc(metrics, func(m analysis.Metric) bool { return includes(m.Key, key) && !m.LowerBound })
		if i < 0 {
			continue
		}

		title := e.metricLabel(key)
		for _, axis := range others {
			title += " " + with(axis, level(a.Name, axis))
		}

		at := slices.IndexFunc(panels, func(p plot.ConfigPanel) bool { return p.Title == title })
		if at < 0 {
			at, panels = len(panels), append(panels, plot.ConfigPanel{Title: title, Unit: unit})
		}

		values := metrics[i].Values
		panels[at].Cells = append(panels[at].Cells, plot.ConfigCell{
			Across: slices.Index(o.Across.Values, level(a.Name, o.Across.Key)),
			Up:     slices.Index(o.Up.Values, level(a.Name, o.Up.Key)),
			Value:  metrics[i].Quoted(&a.Arm),
			Low:    slices.Min(values),
			High:   slices.Max(values),
		})
	}

	return panels
}

// LatencyThroughput plots a latency quantile against throughput. points returns an arm's measurements, one per load
// level.
func LatencyThroughput(s *model.Study, quantile, caption string, points func(*model.Arm) []plot.PanelPoint) page.Block {
	var panel plot.Panel
	for _, a := range s.Arms {
		series := plot.PanelSeries{Label: a.Label, Points: points(a)}
		if a.Overloaded && a.Steady != nil {
			series.Label += " (overloaded)"
		}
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
			X:      plot.UnitCount,
			Y:      plot.UnitMicroseconds,
		}, []plot.Panel{panel}),
		Caption: caption + " Lower and further right is better.",
	}
}

// Point returns a chart point at x with the median and the range of values. If values is empty, Y is NaN.
func Point(x float64, values []float64) plot.PanelPoint {
	if len(values) == 0 {
		return plot.PanelPoint{X: x, Y: math.NaN(), Low: math.NaN(), High: math.NaN()}
	}
	return plot.PanelPoint{X: x, Y: *model.Median(values), Low: slices.Min(values), High: slices.Max(values)}
}
