package overview

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// responseCurves is the name of the chart of response times by percentile in a part's report.
const responseCurves = "percentiles"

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

	names := []string{metric.ResponseP50, metric.ResponseP90, metric.ResponseP99}
	rows := len(names)
	if p.traced() {
		names = slices.Insert(names, 0, metric.CommitP50, metric.CommitP90, metric.CommitP99)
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
		if i < rows || p.compared {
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
	var arms []plot.SpectrumArm
	for _, a := range p.Arms {
		var commits stats.Weighted
		for i := range p.Stages {
			if row := &p.Stages[i]; row.Arm == a.Name && row.SteadyCommit() {
				commits.Add(float64(row.AnsweredUs), 1)
			}
		}

		fastest := func(pt plot.Percentile) bool { return pt.Q < .1 } // they would stretch the axis
		arms = append(arms, plot.SpectrumArm{
			Label:    name(a),
			Response: slices.DeleteFunc(model.Percentiles(&commits), fastest),
			Values:   steady.PercentileValues(p.Study, a, metric.CommitP50, metric.CommitP99),
		})
	}

	return page.Figure{
		Figure: p.withArmNames(plot.CommitSpectrum("commit-percentiles", arms)),
		Caption: steady.PercentilesLegend(p.Study, "traced writes") +
			" A line ends at the highest percentile for which its sample is large enough.",
	}
}
