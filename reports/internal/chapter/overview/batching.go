package overview

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/chart"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// The indexes of the arms in a combinations, in the order of overview.Combinations.
const (
	neither = iota
	pipelining
	batching
	both
)

// combinations holds the four on/off combinations of batching and pipelining, under one condition.
type combinations struct {
	condition string
	arms      [4]*model.Arm
}

// batching describes the throughput of each combination, and its latency at a fixed rate. If the part varies further
// axes, the sentence and the latency describe their last values.
func (p Part) batching(d *page.Excerpt) {
	all := p.combinations()
	if len(all) == 0 {
		d.Title = p.Report.Title
		if chart, ok := layout.Figure(p.Report.Document, "rates"); ok {
			d.First = []page.Block{chart}
		}
		return
	}

	var panels []plot.BarPanel
	for _, c := range all {
		panels = append(panels, c.throughput())
	}

	last, text := all[len(all)-1], func(i int) string {
		rate := barLabel(panels[len(all)-1].Bars[i].Value)
		if all[len(all)-1].arms[i].Closed[0].Disturbed {
			return "at least " + rate
		}
		return rate
	}

	d.Title = fmt.Sprintf("%s, the Raft core alone commits %s ops/s with neither, %s with pipelining, %s with batching "+
		"and %s with both", last.condition, text(neither), text(pipelining), text(batching), text(both))
	d.Key = page.Number{
		Name:  last.condition + ", the Raft core alone",
		Value: fmt.Sprintf("*%s ops/s* with batching and pipelining · *%s* with neither", text(both), text(neither)),
	}
	d.First = []page.Block{page.Figure{
		Figure: plot.Bars("rates", "Throughput with and without batching and pipelining", "maximum ops/s", panels),
		Caption: "A bar is the median over runs, and a dot is one run. Without batching, a message carries one entry. " +
			"Without pipelining, one message is in flight per follower.",
	}}

	if slices.ContainsFunc(last.arms[:], func(a *model.Arm) bool { return len(a.Open) == 0 }) {
		return
	}

	rate := format.About(last.arms[both].Open[0].OfferedPerS, math.Round) + " ops/s"
	d.First = append(d.First, last.latency(rate))
	if waits, pipelined := fixedRate(last.arms[batching]), fixedRate(last.arms[both]); waits > 0 && pipelined > 0 {
		d.Lead = fmt.Sprintf("At %s, the median latency is %s with batching alone, and %s with both.", rate,
			atMost(last.arms[batching].Open[0].Disturbed, format.Time(waits)),
			atMost(last.arms[both].Open[0].Disturbed, format.Time(pipelined)))
		if pipelined < waits {
			d.Lead += " Pipelining spares a write the wait for the previous round trip."
		}
	}
}

// fixedRate returns the median p50 of an arm's valid runs at the first rate of the open loop. It is 0 unless most runs
// are valid.
func fixedRate(a *model.Arm) (us float64) {
	var valid []float64
	for _, run := range a.OpenRuns {
		if len(run) > 0 && run[0].Valid() {
			valid = append(valid, run[0].P50Us)
		}
	}
	if !a.Open[0].Valid() {
		return 0
	}
	return *cmp.Or(model.Median(valid), &a.Open[0].P50Us)
}

// combinations groups the arms by the axes other than batching and pipelining. It returns nil if a customized scenario
// does not have exactly these combinations.
func (p Part) combinations() (all []combinations) {
	for _, a := range p.Arms {
		row, ok := overview.Combination(a.Name)
		if !ok || len(a.Closed) != 1 {
			return nil
		}

		conditions := []string{"on loopback"}
		if injected := a.Injected(); len(injected) > 0 {
			conditions[0] = "with " + format.Listed(injected)
		}

		axes, values := analysis.Axes(a.Name)
		for i, axis := range axes {
			if axis != "batching" && axis != "pipelining" && !analysis.Impairs(axis) {
				conditions = append(conditions, "with "+label.Axis(axis)+" "+values[i])
			}
		}

		condition := format.Titled(strings.Join(conditions, ", "))
		i := slices.IndexFunc(all, func(c combinations) bool { return c.condition == condition })
		if i < 0 {
			i, all = len(all), append(all, combinations{condition: condition})
		}
		all[i].arms[row] = a
	}

	if slices.ContainsFunc(all, func(c combinations) bool { return slices.Contains(c.arms[:], nil) }) {
		return nil
	}
	return all
}

func (c combinations) throughput() plot.BarPanel {
	panel := plot.BarPanel{Title: c.condition}
	for i, a := range c.arms {
		bar := plot.Bar{Label: overview.Combinations()[i]}
		for _, run := range slices.Concat(a.QuotableClosedRuns()...) {
			bar.Runs = append(bar.Runs, run.PerS)
		}
		bar.Value = *cmp.Or(model.Median(bar.Runs), &a.Closed[0].PerS)
		panel.Bars = append(panel.Bars, bar)
	}
	return panel
}

// latency draws the median latency of each combination at the first rate of the open loop.
func (c combinations) latency(rate string) page.Block {
	d := chart.NewData("One bar per combination. ", "arm", "p50_us")
	var panel chart.RowPanel
	for i, a := range c.arms {
		row := chart.Row{Label: overview.Combinations()[i]}
		lane := chart.Lane{Text: notHeld(a.Open[0]), Tint: chart.Muted}
		if us := fixedRate(a); us > 0 {
			lane.AddRange(chart.Style{Tint: chart.SeriesTint(i), Box: true, Alpha: .4}, 0, us)
			lane.Text, row.Value = "", format.Time(us)
			d.Row(a.Name, us)
		}
		d.Sayf("%s: %s. ", row.Label, row.Value+lane.Text)
		row.Lanes = []chart.Lane{lane}
		panel.Rows = append(panel.Rows, row)
	}

	rows := chart.Rows{
		X:      chart.Axis{Label: "p50 latency at " + rate, Unit: chart.Microseconds, Pad: .25, Count: 4},
		Panels: []chart.RowPanel{panel},
		Lane:   18,
		Gap:    10,
	}

	return page.Figure{
		Figure:  d.Figure("fixed-rate", "Latency with and without batching and pipelining", rows.Draw),
		Caption: "An open loop, timed from the intended start of each command. A bar is the median over runs.",
	}
}

// notHeld says why a point of an open loop has no valid latency.
func notHeld(point result.OpenPoint) string {
	if overview.Overloaded(point) {
		return "cannot carry this rate"
	}
	return "no valid measurement"
}
