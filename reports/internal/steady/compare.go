package steady

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// significance is the probability, after Holm's correction, below which a difference counts.
const significance = .05

// The verdicts on a metric of one arm against the first.
const (
	verdictBetter  = "better"
	verdictWorse   = "worse"
	cannotResolve  = "inconclusive"
	comparedRunMin = 4 // 2 of 70 orders of 4 and 4 runs are as far apart as can be: fewer resolve nothing
)

// comparison is one metric of an arm against the first arm, over runs.
type comparison struct {
	arm, metric string
	a, b        stat.Sample
	shift, p    float64
	verdict     string
}

// comparisons compares the steady phases of all arms with the first one's, run by run (rules R8, R17, R18). Less is
// better for each metric.
func comparisons(s *study.Study) []comparison {
	if len(s.Arms) < 2 {
		return nil
	}
	var all []comparison
	for _, b := range s.Arms[1:] {
		for _, m := range []struct {
			name string
			of   func(result.Quantiles) *float64
		}{{"response p50", study.P50}, {"response p99", study.P99}} {
			c := comparison{arm: b.Label, metric: m.name, a: runValues(s.Arms[0], m.of), b: runValues(b, m.of)}
			if len(c.a) < comparedRunMin || len(c.b) < comparedRunMin {
				continue
			}
			c.shift, _ = stat.Shift(c.a, c.b)
			c.p, _ = stat.RankSum(c.a, c.b)
			all = append(all, c)
		}
	}
	raw := make([]float64, len(all))
	for i := range all {
		raw[i] = all[i].p
	}
	for i, p := range stat.Holm(raw) {
		c := &all[i]
		c.p = p
		switch {
		case c.p >= significance || c.shift == 0:
			c.verdict = cannotResolve
		case c.shift < 0:
			c.verdict = verdictBetter
		default:
			c.verdict = verdictWorse
		}
	}
	return all
}

func runValues(a *study.Arm, of func(result.Quantiles) *float64) stat.Sample {
	var values []float64
	for i := range a.SteadyRuns {
		if v := of(a.SteadyRuns[i].ResponseUs); v != nil {
			values = append(values, *v)
		}
	}
	return stat.Sorted(values)
}

func comparisonTable(s *study.Study) *table.Table {
	t := &table.Table{Columns: s.Columns("metric", "runs", "first", "this one", "shift", "p", "verdict")}
	t.Columns[1].Text, t.Columns[7].Text = true, true
	for _, c := range comparisons(s) {
		t.Caption = fmt.Sprintf("Each against %s, over the steady phases of single runs: the median run with the "+
			"smallest and largest, the shift (Hodges and Lehmann), and the probability of as much by chance (exact rank sum "+
			"test, corrected after Holm).", s.Arms[0].Label)
		tone := table.Plain
		switch c.verdict {
		case verdictBetter:
			tone = table.Good
		case verdictWorse:
			tone = table.Bad
		}
		t.Add(table.Of(c.arm), table.Of(c.metric), table.Ofn("%d, %d", len(c.a), len(c.b)), runCell(c.a), runCell(c.b),
			table.Of(signed(c.shift)), table.Ofn("%.3f", c.p), table.Cell{Text: c.verdict, Tone: tone})
	}
	return t
}

func signed(us float64) string {
	if us > 0 {
		return "+" + table.Duration(us)
	}
	return table.Duration(us)
}

func runCell(s stat.Sample) table.Cell {
	return table.Ofn("%s (%s – %s)", table.Duration(s.OrderStatistic(.5)), table.Duration(s[0]),
		table.Duration(s[len(s)-1]))
}

// Comparison sets the runs of each arm beside those of the first; empty where they are too few.
func Comparison(s *study.Study) page.Section {
	section := page.Section{ID: "comparison", Title: "Comparison"}
	t := comparisonTable(s)
	if t.Empty() {
		return section
	}
	section.Blocks = []page.Block{page.Table{Table: t}, page.Paragraph("The runs of the settings were interleaved. A " +
		"difference that is resolved is one between these runs on this machine; how much two runs of identical code " +
		"differ here was not measured. Inconclusive does not mean that there is no difference.")}
	return section
}
