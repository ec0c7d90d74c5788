package layout

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

func keyOf(r result.Ratio) analysis.Key { return analysis.Key{Name: r.Metric, At: r.At} }

func decided(r result.Ratio) bool { return stats.Outcome(r.Outcome) != stats.Inconclusive }

// isMain reports whether a ratio belongs to the title's metric, or is decided in another metric of the first screen.
// The latencies of an open loop count too, because those are the ones that clients would see.
func isMain(a answer.Answer, r result.Ratio) bool {
	key := keyOf(r)
	onFirstScreen := slices.Contains(a.Columns, key) || key.Name == metric.Errors
	return key == a.Metric || answer.OfOpenLoop(key) || (decided(r) && onFirstScreen)
}

func mainRatios(s *model.Study, a answer.Answer) *table.Table {
	caption := "Ratios of the main metrics. Brackets hold the 95% confidence interval of each ratio, uncorrected."
	return a.Ratios(s, caption, func(r result.Ratio) bool { return isMain(a, r) })
}

// informative reports whether a ratio says more than the values that it divides, and than that of all operations.
func informative(r result.Ratio) bool {
	const spanMax = 2 // of an inconclusive interval

	narrow := r.Low != nil && r.High != nil && *r.High <= spanMax**r.Low
	return decided(r) || (narrow && !keyOf(r).Part())
}

// ratiosSection lists each main ratio of the result's table once, and folds the others that are informative.
func ratiosSection(s *model.Study, a answer.Answer) page.Section {
	if a.Arms == nil {
		return page.Section{}
	}

	folded := func(name string, wantDecided bool) page.Block {
		t := a.Ratios(s, name+".", func(r result.Ratio) bool {
			return !isMain(a, r) && informative(r) && decided(r) == wantDecided
		})
		return Fold(fmt.Sprintf("%s (%d)", name, len(t.Rows)), page.Table{Table: t})
	}
	stallText, _ := stalls(s)

	return page.Section{
		ID:    "ratios",
		Title: "Ratios",
		Blocks: []page.Block{
			page.Table{Table: mainRatios(s, a)}, List(stallText), ratiosChart(s, a),
			folded("Decided ratios of other metrics", true), folded("Inconclusive ratios of other metrics", false),
		},
	}
}

// ratiosChart draws the first ratios of each metric with their intervals.
func ratiosChart(s *model.Study, a answer.Answer) page.Block {
	const rowsMax = 15

	var panels []plot.RatioPanel
	for _, key := range a.Columns {
		panel := plot.RatioPanel{Title: answer.MetricLabel(s, key) + ", lower is better"}
		if key.HigherIsBetter() {
			panel.Title = answer.MetricLabel(s, key) + ", higher is better"
		}
		for _, r := range s.Results.Ratios {
			if keyOf(r) == key && len(panel.Rows) < rowsMax {
				panel.Rows = append(panel.Rows, ratioRow(s, a.Directed(r)))
			}
		}
		if len(panel.Rows) > 0 {
			panels = append(panels, panel)
		}
	}
	if len(panels) == 0 {
		return nil
	}

	return page.Figure{
		Figure: plot.Ratios("effects", "Ratios with 95% confidence intervals (log scale)", panels, 1),
		Caption: fmt.Sprintf("A dot is the ratio of two settings. A gray dot has an interval that includes 1, or no "+
			"interval. A panel has at most %d pairs, and the tables have all.", rowsMax),
	}
}

func ratioRow(s *model.Study, r result.Ratio) plot.RatioRow {
	row := plot.RatioRow{
		Label:   format.Arm(s.Calls.Of(r.To)) + " ÷ " + format.Arm(s.Calls.Of(r.From)),
		Ratio:   r.Ratio,
		Low:     math.NaN(),
		High:    math.NaN(),
		Neutral: true,
	}
	if r.Low != nil || r.High != nil {
		row.Low = *cmp.Or(r.Low, new(0.0))
		row.High = *cmp.Or(r.High, new(math.Inf(1)))
	}
	return row
}
