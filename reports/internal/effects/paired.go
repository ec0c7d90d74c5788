package effects

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// pairedRowsMax is the maximum number of pairs in one panel of the chart. The table has all of them.
const pairedRowsMax = 15

// pairedKeys returns the metrics that an experiment with a budget had to decide, main metrics first.
func (e *Effects) pairedKeys() (keys []analysis.Key) {
	if _, mixed := model.ModeledLoss(e.result.Summary.Arms); mixed || e.result.Summary.Sequential == nil {
		return nil
	}

	for _, p := range e.result.Summary.Sequential.Pairs {
		if key := (analysis.Key{Name: p.Metric, At: p.At}); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}

	place := func(k analysis.Key) int {
		if k.Name == metric.CommitP50 { // next to the median response time
			k.Name = metric.ResponseP50
		}
		if i := slices.Index(e.metrics, k); i >= 0 {
			return i
		}
		return len(e.metrics)
	}

	slices.SortStableFunc(keys, func(a, b analysis.Key) int {
		return place(a) - place(b)
	})
	return keys
}

// wider returns a remark if a comparison is decided, but did not reach the precision that the experiment asked of it.
func (e *Effects) wider(key analysis.Key, c stats.Comparison) string {
	if s := e.result.Summary.Sequential; key.Decisive(s) {
		return c.Wider(s.Precision)
	}
	return ""
}

// pairedRows returns the stored pairs of one metric.
func (e *Effects) pairedRows(key analysis.Key) (rows []row) {
	for _, p := range e.result.Summary.Sequential.Pairs {
		if arms := []string{p.From, p.To}; p.Metric == key.Name && p.At == key.At {
			names := label.Of(arms)
			rows = append(rows, row{format.Arm(names.Of(p.From)) + " → " + format.Arm(names.Of(p.To)) + e.scope(arms),
				p.Estimate})
		}
	}
	return rows
}

func (e *Effects) pairedPlot() page.Block {
	var panels []plot.RatioPanel
	keys := e.pairedKeys()
	for _, key := range keys[:min(len(keys), answerRowsMax)] {
		panel := e.ratioPanel(key)
		rows := e.pairedRows(key)
		for _, r := range rows[:min(len(rows), pairedRowsMax)] {
			panel.Rows = append(panel.Rows, r.ratio())
		}
		panels = append(panels, panel)
	}

	return page.Figure{
		Figure: plot.Ratios("effects", "Ratio of each pair of arms, with 95% confidence intervals (log scale)", panels, 1),
		Caption: "A dot is the ratio of the second arm to the first, over the rounds that measured both. The intervals " +
			"are corrected for multiple comparisons. A gray dot has an interval that includes 1, or no interval.",
	}
}

// pairedTable returns a table of all stored pairs, or nothing if there are none.
func (e *Effects) pairedTable() []page.Block {
	t := effectTable("The pairs that were measured until they were decided or the budget was spent.")
	for _, key := range e.pairedKeys() {
		e.addRows(t, change{key: key}, e.pairedRows(key))
	}
	if len(t.Rows) == 0 {
		return nil
	}
	return []page.Block{page.Table{Table: t}}
}
