package overview

import (
	"cmp"
	"fmt"
	"slices"

	"gonum.org/v1/plot"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// responseCurves is the name of the chart of response times by percentile in a part's report.
const responseCurves = "percentiles"

// commit returns the commit latency of an arm: from a proposal to its reply, at the leader.
func commit(a *model.Arm) result.Quantiles { return a.StagesUs["answered"] }

// traced reports whether all arms have a commit latency. Other systems and services have none.
func (p Part) traced() bool {
	return !slices.ContainsFunc(p.Arms, func(a *model.Arm) bool {
		return p.text(a, analysis.Key{Name: metric.CommitP50}) == ""
	})
}

// latency describes how long a commit takes, and what it consists of. Without traces, it has the response times.
func (p Part) latency() content {
	c := content{load: p.offered()}
	if !p.compared {
		c.form = pairwise
	}

	note := "Latency " + c.load + "."
	if p.deployment {
		return p.latencyAtClients(c, note)
	}

	names := []string{metric.ResponseP50, metric.ResponseP99}
	if p.traced() {
		names = slices.Insert(names, 0, metric.CommitP50, metric.CommitP99)
		atClient := each(p.Arms, func(a *model.Arm) string { return p.text(a, analysis.Key{Name: metric.ResponseP50}) })
		c.lead = "The commit latency is timed at the leader. At the client, the p50 latency is " + atClient + "."
		c.charts = []page.Block{p.breakdown()}
		if typical := divide(p.Arms[0], groupTypical); typical.total() > 0 {
			c.lead += " The largest share of a typical commit " + over(p.Arms[0]) + " is " + typical.largest() + "."
		}
	}

	for i, name := range names {
		key := analysis.Key{Name: name}
		c.metrics = append(c.metrics, key)
		if i < 2 || p.compared {
			c.rows = append(c.rows, row{p, key, answer.MetricLabel(p.Study, key), note})
			note = ""
		}
	}
	c.metrics = append(c.metrics, analysis.Key{Name: metric.SlowestOf100})

	if p.compared {
		memory := row{p, analysis.Key{Name: metric.PeakMemory}, "initial memory per node", ""}
		if slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return analysis.FillsCaches(&a.Arm) }) {
			memory.label = "peak memory per node"
		}
		c.rows = append(c.rows, memory)
	}
	return c
}

// curves returns the chart of the first screen, if the part has one.
func (p Part) curves() []page.Block {
	if !p.valid() {
		return nil
	}
	if commits := layout.Present(p.percentiles()); !p.deployment && p.traced() && len(commits) > 0 {
		return commits
	}
	if figure, ok := layout.Figure(p.Report.Document, responseCurves); ok {
		return []page.Block{figure}
	}
	return nil
}

// percentiles draws the commit latency of each arm against the percentile.
func (p Part) percentiles() page.Block {
	d := drawing.NewData("Commit latency against percentile, one line per arm. ", "arm", "quantile", "us")
	var panel drawing.Panel
	for i, a := range p.Arms {
		var sample stats.Weighted
		for k := range p.Stages {
			if row := &p.Stages[k]; row.Arm == a.Name && row.Phase == "steady" && row.AnsweredUs >= 0 {
				sample.Add(float64(row.AnsweredUs), 1)
			}
		}

		line := drawing.Series{Style: drawing.Style{Label: name(a), Tint: drawing.ArmTint(i, name(a))}}
		for _, pt := range model.Percentiles(&sample) {
			if pt.Q >= .1 && pt.Q < .9991 {
				d.Row(a.Name, fmt.Sprintf("%.6f", pt.Q), pt.Us)
				line.Add(1/(1-pt.Q), max(pt.Us, 1))
			}
		}

		d.Sayf("%s: p50 %s. ", name(a), p.text(a, analysis.Key{Name: metric.CommitP50}))
		panel.Series = append(panel.Series, line)
	}

	l := drawing.Lines{
		X: drawing.Axis{
			Label: "percentile",
			Log:   true,
			Ends:  drawing.Tight,
			Ticks: plot.ConstantTicks{
				{Value: 2, Label: "p50"}, {Value: 10, Label: "p90"}, {Value: 100, Label: "p99"}, {Value: 1e3, Label: "p99.9"},
			},
		},
		Y:         drawing.Axis{Label: "commit latency (log)", Unit: drawing.Microseconds, Log: true, Ends: drawing.Steps},
		Panels:    []drawing.Panel{panel},
		Height:    250,
		EndLabels: true,
	}

	return page.Figure{
		Figure: d.Figure("commit-percentiles", "Commit latency by percentile", l.Draw),
		Caption: "The traced writes of all runs together, " + cmp.Or(each(p.Arms, func(a *model.Arm) string {
			return format.Grouped(int64(commit(a).N))
		}), "none") + ". A line ends at the highest percentile for which its sample is large enough.",
	}
}
