package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/peers/league"
	"github.com/raftmark/raftmark/internal/stats"
	show "github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// figureName is the base name of the chart's files.
const figureName = "waits"

// figure returns the chart of all trials.
func (l *League) figure(name string) plot.Figure {
	servers := l.servers()
	o := plot.ServerOptions{
		Name:     name,
		Title:    "Longest time without an acknowledgement, by server and fault (one dot per trial; log scale)",
		Settings: []string{byDefault.text(0), tuned.text(league.Election) + l.otherTimeouts()},
	}
	series := []settings{byDefault, tuned}
	for _, s := range []settings{short, shipped} {
		if slices.ContainsFunc(l.rows, s.has) {
			series, o.Settings = append(series, s), append(o.Settings, s.text(0))
		}
	}
	for _, server := range servers {
		versions := l.versions(server)
		if len(versions) > 1 { // a list would take the width of the panels
			versions = []string{show.Plural(len(versions), "version")}
		}
		o.Servers, o.Versions = append(o.Servers, l.of(server).Title), append(o.Versions, show.Listed(versions))
	}
	var panels []plot.ServerPanel
	for _, kind := range l.faults() {
		p := plot.ServerPanel{Kind: kind, Title: wordsOf(kind).head}
		if len(panels) > 0 {
			p.Title = shortHead(kind)
		}
		for _, r := range l.under(kind) {
			row := plot.ServerRow{
				Server: slices.Index(servers, r.Server), Ms: r.sample(), Endless: len(r.Endless), Lost: r.Lost, Void: !r.valid(),
				Settings: slices.Index(series, r.settings()),
			}
			p.Rows = append(p.Rows, row)
		}
		panels = append(panels, p)
	}
	return plot.ServerWaits(o, panels)
}

// otherTimeouts returns legend text that lists the servers that do not support the common failure-detection timeout.
func (l *League) otherTimeouts() (text string) {
	for _, name := range l.servers() {
		if timeout := l.timeout(name); timeout != league.Election {
			text += fmt.Sprintf(" (%s: %s)", l.of(name).Title, show.Timeout(timeout))
		}
	}
	return text
}

// document builds the page.
func (l *League) document() page.Document {
	d := page.Document{
		Title:  l.Finding(),
		Kicker: "raftmark · the failover league · " + l.latest().UTC().Format("January 2006"),
		Lead:   l.lead(), VectorsOnly: true,
	}
	d.First = append(d.First, page.Figure{
		Figure:  l.figure(figureName),
		Finding: "Outage by server and fault",
		Caption: "The longest time without an acknowledgement in each trial, as clients see it, under an open-loop load " +
			"of 200 writes per second.",
		How: "Each dot is a trial, and each grid line a factor of ten. Red marks lost acknowledged writes.",
		Not: "Throughput, latency, and the effect of a network between the nodes.",
	})
	void := len(l.void())
	if d.Title == "" {
		d.Stamp, d.Reasons = "INVALID", []string{
			fmt.Sprintf("No valid row has the outage %s. The first reason: %s.", wordsOf(l.rows[0].Fault).when, l.rows[0].Void),
			"Do not quote outages from this page.",
		}
		d.Reasons = append(d.Reasons, l.Losses()...)
	}
	if void > 0 {
		d.First = append(d.First, page.Paragraph(fmt.Sprintf("%d of %s are invalid. They are hollow in the chart, and "+
			"left out of all comparisons.", void, show.Plural(len(l.rows), "row"))))
	} else {
		d.Trust = []string{
			show.Plural(len(l.servers()), "server"), show.Plural(len(l.rows), "row"), "one client",
			show.Plural(l.machineKinds(), "kind") + " of host",
		}
	}
	d.First = append(d.First, page.Paragraph(l.durability()))
	if power := l.powerTable(); power != nil {
		d.First = append(d.First, withoutBackticks(power))
	}
	if d.Stamp == "" {
		d.First = append(d.First, page.Table{Table: l.overview(l.ownPage)}, page.List{Items: l.caveats()})
	}
	d.Sections = l.sections()
	return d
}

// withoutBackticks removes the Markdown code spans that a table has for README.md.
func withoutBackticks(t *table.Table) page.Table {
	for _, row := range t.Rows {
		for i := range row {
			row[i].Text = strings.ReplaceAll(row[i].Text, "`", "")
		}
	}
	return page.Table{Table: t}
}

func (l *League) sections() []page.Section {
	list := func(id, title string, items []string) page.Section {
		return page.Section{ID: id, Title: title, Blocks: []page.Block{page.List{Items: items}}}
	}
	sections := []page.Section{
		{ID: "promises", Title: "Durability: documented and observed", Blocks: []page.Block{
			withoutBackticks(l.promises(l.ownPage)),
		}},
		{ID: "rows", Title: "All rows", Blocks: []page.Block{page.Table{Table: l.rowsTable(l.rows)}}},
	}
	if len(l.probes) > 0 {
		sections = slices.Insert(sections, 1, l.probesSection())
	}
	if absent := l.absent(); len(absent) > 0 {
		sections = append(sections, list("missing", "Not measured", absent))
	}
	if void := l.void(); len(void) > 0 {
		sections = append(sections, list("void", "Invalid rows", void))
	}
	if warnings := l.warnings(); len(warnings) > 0 {
		sections = append(sections, list("odd", "Validity warnings", warnings))
	}
	method := []string{
		"All nodes and the client are processes on one host. The node counts are the league's choice, and not always what " +
			"a server's documentation recommends: " + l.nodeCounts() + ".",
		"One client for all servers offers 200 writes per second in an open loop. " +
			"It uses the JSON gateway of etcd, which is slower than its gRPC API.",
		"An outage is the longest time between two acknowledgements around a fault. It includes the time that the client " +
			"takes to find a node that serves.",
		"Each acknowledged write is read back at the end of its row. If it is missing, it counts as lost.",
		"The median covers the finished trials. Its confidence interval needs at least six.",
		stats.Method,
	}
	if l.method() > 1 {
		method = append(method, "The instant of a fault is uniform over the server's own heartbeat or lease renewal period.")
	}
	method = append(method, "On "+strings.Join(l.machines(), " On "))
	for _, kind := range l.faults() {
		method = append(method, wordsOf(kind).head+": "+wordsOf(kind).done+".")
	}
	sections = append(sections, list("method", "Method", method))
	for e := l.earlier; e != nil; e = e.earlier {
		sections = append(sections, e.earlierSection())
	}
	return append(sections,
		page.Section{ID: "data", Title: "Data", Blocks: []page.Block{page.Links{
			{Href: DataFile, Text: DataFile + ": all rows, with each trial"},
			{Href: "figures/" + figureName + ".csv", Text: "the data of the chart"},
		}}})
}

// nodeCounts lists the size of each server's cluster.
func (l *League) nodeCounts() string {
	var counts []string
	for _, name := range l.servers() {
		if p := l.of(name); p.Nodes > 0 {
			if name == "patroni" && l.method() == 1 {
				p.Nodes-- // methodology version 1 had no separate etcd node
			}
			counts = append(counts, fmt.Sprintf("%s %d", p.Title, p.Nodes))
		}
	}
	return show.Listed(counts)
}
