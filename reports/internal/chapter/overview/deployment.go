package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// latencyAtClients describes the part latency of a deployment, whose clients may be far from the leader. The tail is
// the metric that a budget decides, and the p99 follows it.
func (p Part) latencyAtClients(c content, note string) content {
	c.form = pairwise
	c.charts = p.curves()
	if places := format.DistinctOf(p.Arms, leaderPhrase); len(places) == 1 {
		note = strings.TrimSuffix(note, ".") + ", with the " + places[0] + "."
	}

	c.metrics = []analysis.Key{{Name: metric.ResponseP50}, {Name: metric.SlowestOf100}, {Name: metric.ResponseP99}}
	if rates := steady.RateMetrics(p.Study); len(rates) > 0 {
		c.metrics = append(rates, analysis.Key{Name: metric.SlowestOf100})
	}

	for _, key := range c.metrics {
		label := answer.MetricLabel(p.Study, key)
		if key.Name == metric.SlowestOf100 {
			label = key.Definition().ShortLabel
			note = sentences(note, "Worst per 100: the typical highest latency among 100 consecutive operations.")
		}
		c.rows = append(c.rows, row{p, key, label, note})
		note = ""
	}
	return c
}

// addDeployment sets the first screen of a deployment, and appends the node settings to the answers. It returns the
// tables of the first screen as plain text.
func (r *Report) addDeployment(rows []row, named map[string]Part, d overview.Deployment) string {
	latency := named[overview.Latency]
	transports := newSummary(slices.DeleteFunc(rows, func(r row) bool { return r.Name != overview.Latency }))
	regions := regionsOf(named)

	finding, further := transports.findings()
	r.Title = cmp.Or(regions.title(), finding, r.Answers[0].Findings[0].Title)
	if finding != "" && r.Title != finding {
		r.Lead = finding + "."
	}
	r.Lead = sentences(r.Lead, further, chosenSentence(named))

	places := regions.table()
	trips := layout.RoundTrips(regions.topology)
	r.First = layout.Present(page.Table{Table: places}, page.Table{Table: trips}, page.Table{Table: transports.table()})
	if kills := named[overview.Standard]; kills.valid() && kills.has(outageKey()) {
		r.Numbers = []page.Number{kills.number("outage after a leader kill", outageKey())}
	}

	r.addNodeSettings(d, latency)
	return tableText(places) + tableText(trips) + transports.text()
}

// tableText renders a table of the first screen and its caption for a terminal.
func tableText(t *table.Table) string {
	if t.Empty() {
		return ""
	}
	return "\n" + format.Unruled(t.Fit("  ", format.ConsoleWidth)) + format.Wrap("", t.Caption)
}

// chosenSentence says which of the compared settings the later parts have, or returns "".
func chosenSentence(named map[string]Part) string {
	latency := named[overview.Latency]
	for _, part := range overview.DeploymentParts()[1:] {
		later := named[part]
		if latency.Study == nil || later.Study == nil || len(later.Stored().Arms) == 0 {
			continue
		}

		settings := strings.Split(later.Stored().Arms[0].Name, ",")
		names, arms := latency.columns()
		i := slices.IndexFunc(arms, func(a *model.Arm) bool { return slices.Contains(settings, a.Name) })
		if i >= 0 && len(arms) > 1 && len(sidesOf([]Part{latency})) == 0 {
			return "The other answers are for " + names[i] + "."
		}
	}
	return ""
}

// addNodeSettings appends the answer that has the settings to paste.
func (r *Report) addNodeSettings(d overview.Deployment, latency Part) {
	var e page.Excerpt
	switch {
	case latency.Pending:
		return
	case d.NodeFile != "":
		e.Title = "Add this to the configuration of each node, with its certificates and addresses"
		e.Lead = sentences(d.Advice...)
		e.First = []page.Block{page.Code(strings.TrimSpace(d.NodeFile))}
	case d.Chosen == "" && latency.status() != result.StatusOK:
		e.Title = "No settings are advised, because no measured setting is known to carry the load"
	default:
		e.Title = sentences(d.Advice...)
	}
	r.Answers = append(r.Answers, page.Answer{Question: overview.QuestionSettings, Findings: []page.Excerpt{e}})
}
