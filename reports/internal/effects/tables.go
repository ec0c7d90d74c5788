package effects

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

func effectTable(caption string) *table.Table {
	t := format.Table(caption, 2, "change", "metric", "ratio", "95% CI", "outcome")
	t.Columns[4].Text = true
	return t
}

// wideFactor limits the confidence interval that is printed for an inconclusive ratio. If a bound differs from the
// ratio by more than this factor, the interval is shown as "very wide".
const wideFactor = 100

func (e *Effects) addRows(t *table.Table, c change, rows []row) {
	for _, r := range rows {
		interval := format.Missing()
		switch {
		case !differs(r.Estimate) && ((r.High != nil && *r.High > wideFactor*r.Ratio) ||
			(r.Low != nil && *r.Low < r.Ratio/wideFactor)):
			interval = format.Absent("very wide")
		case r.Low != nil && r.High != nil:
			interval = table.Of(format.Significant(*r.Low) + " – " + format.Significant(*r.High))
		case r.Low != nil:
			interval = table.Of("≥ " + format.Significant(*r.Low))
		case r.High != nil:
			interval = table.Of("≤ " + format.Significant(*r.High))
		case c.bound:
			interval = format.Absent("one side is a bound")
		}
		t.Add(table.Of(r.label), table.Of(e.metricLabel(c.key)), table.Of("×"+format.Significant(r.Ratio)), interval,
			table.Of(c.outcome(r.Estimate)+e.wider(c.key, analysis.Comparison(r.Estimate))))
	}
}

type row struct {
	label string
	result.Estimate
}

// rows returns the main effect. If conditional is set, the conditional effects follow it.
func (c change) rows(conditional bool) []row {
	rows := []row{{c.label(), c.Estimate}}
	for _, g := range c.Given {
		if conditional {
			rows = append(rows, row{"… " + with(g.Axis, g.Value), g.Estimate})
		}
	}
	return rows
}

// Tables returns the ratios that [Effects.Plot] draws, with their outcomes, and the best arms. The other ratios follow
// in collapsed blocks. Each ratio has one row.
func (e *Effects) Tables() []page.Block {
	ranked := effectTable("Effects of the axes, largest first. A ratio compares the second value of an axis with the " +
		"first, averaged over the other axes. A row that starts with … shows an interaction.")

	paired := e.pairedKeys()
	shown := e.metrics[:min(len(e.metrics), format.ListMax)]
	if len(paired) > 0 && e.oneAxis() { // the effects of a single axis are the pairs
		shown = paired
	} else {
		for _, key := range shown {
			for _, c := range e.expand(e.on(key)...) {
				e.addRows(ranked, c, c.rows(true))
			}
		}
	}

	others := effectTable("Effects on the other metrics and load points, largest first.")
	for _, c := range e.expand(e.changes...) {
		if !slices.Contains(shown, c.key) {
			e.addRows(others, c, c.rows(true))
		}
	}

	return append(e.pairedTable(), page.Table{Table: ranked}, page.Table{Table: e.bestTable()},
		page.Details{Summary: "Other metrics and load points", Blocks: []page.Block{page.Table{Table: others}}},
		page.Details{Summary: "Ratio by percentile", Blocks: []page.Block{e.PercentilePlot()}})
}

// oneAxis reports whether the arms differ in only one axis.
func (e *Effects) oneAxis() bool {
	return !slices.ContainsFunc(e.changes, func(c change) bool { return c.Axis != e.changes[0].Axis })
}

// bestTable ranks the arms by each main metric. It is empty if the tables of ratios already have every pair.
func (e *Effects) bestTable() *table.Table {
	best := format.Table("Best configuration for each metric on which an axis has an effect. An inconclusive arm may be "+
		"better or much worse. Arms that are not listed are worse.", 4,
		"metric", "best estimate", "equivalent within 10%", "inconclusive")
	if len(e.arms) == 2 || (len(e.pairedKeys()) > 0 && len(e.arms) <= duelsMax) {
		return best
	}

	for _, key := range e.metrics {
		if k := e.ranking(key); k.Affected {
			arms := func(o stats.Outcome) table.Cell {
				return table.Of(cmp.Or(strings.Join(e.labels(k.With(o)), "; "), "none"))
			}
			best.Add(table.Of(e.metricLabel(key)), table.Of(e.s.Calls.Of(k.Best)), arms(stats.Equivalent),
				arms(stats.Inconclusive))
		}
	}
	return best
}
