package overview

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// clientMetrics returns the metrics by which a deployment compares its arms: the median, the tail that a budget
// decides, and the p99. With steps, the highest rate comes first.
func (p Part) clientMetrics() []analysis.Key {
	keys := steady.RateMetrics(p.Study)
	if len(keys) == 0 {
		keys = steady.OverallMetrics(p.Study)
	}
	return steady.WithTail(keys)
}

// latencyAtClients describes the part latency of a deployment, whose clients may be far from the leader.
func (p Part) latencyAtClients(c content, note string) content {
	c.charts = p.curves()
	if places := format.DistinctOf(p.Arms, leaderPhrase); len(places) == 1 {
		note = strings.TrimSuffix(note, ".") + ", with the " + places[0] + "."
	}
	if p50, _ := p.writeKeys(); p50.Name == metric.WriteResponseP50 {
		note += " It includes the reads."
	}

	c.metrics = p.clientMetrics()
	for _, key := range c.metrics {
		name := answer.MetricLabel(p.Study, key)
		if key.Name == metric.SlowestOf100 {
			name = key.Definition().ShortLabel
			note = "Worst per 100: the typical highest latency among 100 consecutive operations."
		}
		c.rows = append(c.rows, row{p, key, name, note})
		note = ""
	}
	return c
}

// addDeployment sets the first screen of a deployment, and appends the node settings to the answers. It returns the
// tables of the first screen as plain text. A part that has its own file appears only in its answer.
func (r *Report) addDeployment(rows []row, named map[string]Part, d overview.Deployment) string {
	own := maps.Clone(named)
	maps.DeleteFunc(own, func(_ string, p Part) bool { return !p.deployment })
	latency := own[overview.Latency]
	transports := newSummary(slices.DeleteFunc(rows, func(r row) bool { return r.Name != latency.Name }))
	regions := regionsOf(own)

	var compared answer.Answer
	var single string // the latency of the only arm
	if latency.valid() {
		compared = answer.InOrder(latency.Study, latency.clientMetrics())
		single = r.Answers[0].Findings[0].Title
	}
	r.Title = cmp.Or(regions.title(), compared.Finding, single, "Latency and failover of a deployment")
	r.decided = compared.Decided || r.Title != compared.Finding
	r.Lead = sentences(compared.Lead...)
	if compared.Finding != "" && compared.Finding != r.Title {
		r.Lead = sentences(compared.Finding+".", r.Lead)
	}
	if d.Chosen != "" && len(own) > 1 {
		r.Lead = sentences(r.Lead, "The other answers are for "+format.Arm(label.Of([]string{d.Chosen}).Of(d.Chosen))+".")
	}

	places := regions.table()
	clients := regions.clientTable()
	trips := layout.RoundTrips(regions.topology)
	r.First = layout.Present(page.Table{Table: places}, page.Table{Table: clients}, page.Table{Table: trips},
		page.Table{Table: transports.table()})
	r.continued = !places.Empty() && !clients.Empty()
	if kills := own[overview.Standard]; kills.valid() && kills.has(outageKey()) {
		r.Numbers = []page.Number{kills.number("outage after a leader kill", outageKey())}
	}

	if !named[overview.Latency].Pending {
		r.Answers = append(r.Answers, nodeSettings(d, latency))
	}
	return placesText(places) + tableText(clients) + tableText(trips) + transports.text()
}

// tableText renders a table of the first screen and its caption for a terminal.
func tableText(t *table.Table) string {
	if t.Empty() {
		return ""
	}
	return "\n" + format.Unruled(t.Fit("  ", format.ConsoleWidth)) + format.Wrap("", t.Caption)
}

// nodeSettings returns the answer that has the settings to paste.
func nodeSettings(d overview.Deployment, latency Part) page.Answer {
	e := page.Excerpt{
		Lead: sentences(d.Advice...),
	}
	switch {
	case d.NodeFile != "":
		e.Title = "Add this to the configuration of each node, with its certificates and addresses"
		e.First = []page.Block{page.Code(strings.TrimSpace(d.NodeFile))}
	case latency.Study != nil && latency.Foreign():
		e.Title = "The nodes have the settings of their system file"
	default:
		e.Title = "No settings are advised, because they are not known to carry the load"
	}
	return page.Answer{Question: overview.QuestionSettings, Findings: []page.Excerpt{e}}
}
