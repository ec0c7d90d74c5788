package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Report is the report of an overview.
type Report struct {
	layout.Report
	// PartAnswers has the main finding of each part as one line, by the name of the part.
	PartAnswers map[string]string

	decided   bool // the title says more than that the arms are equal, or cannot be ranked yet
	continued bool // the second block of the first screen continues its table
}

// New builds the overview report.
func New(parts []Part, x overview.Index) Report {
	r := Report{PartAnswers: map[string]string{}}
	parts, named := prepare(parts, x)
	status := worstStatus(parts)
	if status != result.StatusOK {
		r.Stamp = strings.ToUpper(string(status))
	}

	rows, lines := r.addAnswers(named, x)
	var tables string // of the first screen, for a terminal
	switch {
	case status == result.StatusUnsafe:
		r.Title = "UNSAFE: a safety check failed"
	case x.Deployment != nil:
		tables = r.addDeployment(rows, named, *x.Deployment) + r.addErrors(parts)
		r.addSystemTerms(parts)
	default:
		s, single := newSummary(rows).withoutSingleArms()
		r.addFirstScreen(s, slices.Concat(single, lines), named[overview.Latency])
		tables = s.text() + layout.NumberLines(single) + r.addErrors(parts) // one screen has no room for the other lines
		r.addSystemTerms(parts)
	}
	r.Description = x.Description
	r.Lead = sentences(progress(parts), r.Lead, failures(parts))

	r.Facts = facts(parts)
	r.Numbers = append(r.Numbers, lostWrites(parts)...)
	describe(&r.Report, parts)
	r.Sections = []page.Section{partsSection(parts, x)}
	if sides := sidesOf(parts); len(sides) > 0 {
		r.Sections = slices.Insert(r.Sections, 0, sides.Section())
	}

	shared := sharedCaveats(parts)
	r.Caveats = slices.Concat(partCaveats(parts), shared).Ranked()
	r.Caveats.Show(&r.Document)
	if len(r.Caveats) > 0 {
		r.Sections = append(r.Sections, r.Caveats.Section())
	}

	r.ShowGate(gateOf(parts), func(arm string) string { return arm })

	r.Compact = compact(r.Document, tables)
	r.Headline = console(r.Document, tables, shared)

	// The command prints the verdict after either summary.
	verdict := string(status) + format.GateRemark(r.Thresholds)
	r.Facts = slices.Insert(r.Facts, 0, page.Fact{Name: "verdict", Value: verdict})
	return r
}

// prepare returns copies of the parts that know their place in the overview, in order and by name.
func prepare(parts []Part, x overview.Index) ([]Part, map[string]Part) {
	unusable := func(name string) bool {
		return !slices.ContainsFunc(parts, func(p Part) bool { return p.Name == name && p.valid() })
	}

	rateSource := overview.Sustained
	if x.SearchIsHeadline() {
		rateSource = overview.Throughput
	}

	var prepared []Part
	named := map[string]Part{}
	for _, p := range parts {
		p.sized = x.Sized[p.Name]
		p.compared = x.Compared != ""
		p.hasLatency = p.Name == overview.Standard && !slices.Contains(x.Listed(), overview.Latency)
		p.deployment = x.Deployment != nil && !slices.Contains(x.Deployment.Replaced, p.Name)
		p.searchIsHeadline = x.SearchIsHeadline()
		p.drawsKill = p.Name == overview.Standard && unusable(overview.Loaded)
		if p.Name == overview.Loaded && p.Study == nil && unusable(rateSource) {
			p.Missing += " It needs a maximum rate from the scenario " + rateSource + "."
		}

		prepared = append(prepared, p)
		named[p.Name] = p
		if p.hasLatency {
			named[overview.Latency] = p
		}
	}
	return prepared, named
}

// worstStatus returns the status of the overview: the worst of the parts that have ended.
func worstStatus(parts []Part) result.Status {
	for _, status := range []result.Status{result.StatusUnsafe, result.StatusInvalid, result.StatusOverloaded} {
		if slices.ContainsFunc(parts, func(p Part) bool { return !p.Pending && p.status() == status }) {
			return status
		}
	}
	return result.StatusOK
}

// addFirstScreen sets the title, the table, the lines below it and the percentile curves. If nothing is compared, the
// title is that of the latency.
func (r *Report) addFirstScreen(s summary, lines []page.Number, latency Part) {
	r.Title, r.Lead, r.decided = s.findings()
	if r.Title == "" && len(s.columns) == 1 && latency.valid() {
		r.Title = r.Answers[0].Findings[0].Title
	}
	r.Title = cmp.Or(r.Title, "Commit latency, throughput and failover")
	r.First = layout.Tables(s.table())
	if len(lines) > 0 {
		r.continued = len(r.First) > 0
		r.First = append(r.First, page.Numbers(lines))
	}
	r.First = append(r.First, latency.curves()...)
	if latency.Study != nil {
		r.Next = layout.Present(page.Table{Table: layout.RoundTrips(latency.Hosts.Topology())})
	}
}

// progress says how many parts have ended, or returns "" if all have.
func progress(parts []Part) string {
	ended := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.Pending })
	if len(ended) == len(parts) {
		return ""
	}
	return fmt.Sprintf("In progress: %d of %d scenarios are measured. Reload this page for more.", len(ended), len(parts))
}

// failures names the parts and the arms that have no valid result, or returns "".
func failures(parts []Part) string {
	void := format.DistinctOf(parts, func(p Part) string {
		switch {
		case p.Pending, p.status().Quotable():
			return ""
		case p.valid():
			return p.Name + " (" + format.Named(p.Report.InvalidArms, "arm") + ")"
		}
		return p.Name
	})

	if len(void) == 0 {
		return ""
	}
	return "There is no valid result for " + format.Listed(void) + "."
}

// describe adds the date, the combined setup and the warnings of all parts to r.
func describe(r *layout.Report, parts []Part) {
	r.Kicker = "raftmark, a benchmark of Raft clusters · overview"
	measured := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.Study == nil })
	if len(measured) == 0 {
		return
	}

	for _, p := range measured {
		r.Warnings = format.Distinct(append(r.Warnings, p.Report.Warnings...)...)
	}

	first := measured[0]
	r.Kicker += " · " + first.Manifest.Started.UTC().Format("2 January 2006")
	for _, name := range []string{"Cluster", "Placement", "CPU quota", "Durability"} {
		fact := page.Fact{Name: name, Value: condition(first, name)}
		if fact.Value == "" && name == "CPU quota" {
			continue
		}
		if slices.ContainsFunc(measured, func(p Part) bool { return condition(p, name) != fact.Value }) {
			fact.Value += " (" + first.Name + "; other scenarios differ)"
		}
		r.Conditions = append(r.Conditions, fact)
	}
	r.Conditions = append(r.Conditions, layout.ProgramFacts(&first.Manifest)...)
}

func condition(p Part, name string) string {
	if i := slices.IndexFunc(p.Report.Conditions, func(f page.Fact) bool { return f.Name == name }); i >= 0 {
		return p.Report.Conditions[i].Value
	}
	return ""
}

func partsSection(parts []Part, x overview.Index) page.Section {
	t := format.Table("Each scenario has a result with its own report, method and data.", 6,
		"scenario", "verdict", "thresholds", "cluster", "placement", "acknowledged writes lost")
	for _, p := range parts {
		lost := "not checked"
		thresholds := table.Cell{Text: "none", Tone: table.Missing, Blank: true}
		verdict := table.Cell{Text: string(p.status()), Tone: table.Bad}
		switch {
		case p.Pending:
			verdict = format.Absent("not measured yet")
		case p.Study == nil:
			verdict.Text = "no result"
		case p.status() == result.StatusOK:
			verdict.Tone = table.Good
		}

		if p.Study != nil {
			lost = cmp.Or(strings.ReplaceAll(layout.LostWrites(p.Study).Value, "*", ""), lost)
		}
		if p.Study != nil && p.Results.Gate != nil {
			thresholds = format.GateCell(p.Results.Gate.Outcome)
			if verdict.Tone == table.Good && thresholds.Tone != table.Good {
				verdict = table.Of(verdict.Text)
			}
		}
		t.Add(table.Cell{Text: p.Name, Href: p.Href}, verdict, thresholds, table.Of(condition(p, "Cluster")),
			table.Of(condition(p, "Placement")), table.Of(lost))
	}

	more := []page.Block{
		page.Paragraph("These scenarios are short, so their numbers are a first estimate. For more precision, run " +
			"`sustained --runs 5`, `batching` and `failover`. To compare two settings, builds or systems on one page:"),
		page.Code("raftmark bench overview -L log=pebble,segments"),
	}
	if x.Deployment != nil {
		more = []page.Block{page.Paragraph("For more precision, repeat the command with more `--runs` for the " +
			"latencies, more `--trials` for any failures, or a larger `--budget` for any comparison of settings.")}
	}
	return page.Section{ID: "parts", Title: "Scenarios", Blocks: append(layout.Tables(t), more...)}
}
