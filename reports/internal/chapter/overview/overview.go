package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Part is the result and the report of one experiment in an overview.
type Part struct {
	*model.Study // nil if the part has no result
	Name         string
	Missing      string // why the result is missing
	Href         string // link to the part's page, relative to the overview's page
	Chapter      layout.Chapter
	Report       layout.Report
}

// valid reports whether the part's numbers may be quoted. An overloaded part counts as valid.
func (p Part) valid() bool { return p.Study != nil && p.Report.Document.Stamp == "" }

// brief returns the part's compact chart, followed by the blocks in more.
func (p Part) brief(more ...page.Block) []page.Block {
	f, ok := p.Chapter.Brief.(page.Figure)
	if !ok {
		return layout.Present(more...)
	}
	f.Figure, f.Page = f.Named(p.Calls.Names()), p.Href
	return layout.Present(append([]page.Block{f}, more...)...)
}

// New builds the overview report. It takes the most severe validity stamp of its parts. A part without a result counts
// as invalid.
func New(parts map[string]Part) layout.Report {
	search, matrix := parts[overview.Throughput], parts[overview.Batching]
	standard, loaded := parts[overview.Standard], parts[overview.Loaded]
	if loaded.Study == nil && !search.valid() {
		loaded.Missing += " This part needs a maximum rate from the part " + search.Name + "."
	}
	var r layout.Report
	r.Kicker, r.Title = "raftmark, a benchmark of Raft clusters · overview", "Throughput, batching and failover"
	r.Answers = []page.Answer{
		{Question: "How fast is it?", Findings: []page.Excerpt{search.excerpt(search.speed)}},
		{Question: "What do batching and pipelining buy?", Findings: []page.Excerpt{matrix.excerpt(matrix.batching)}},
		{Question: "What does a leader failure cost?", Findings: []page.Excerpt{
			loaded.excerpt(func(d *page.Document) { loaded.recovery(d, search) }), standard.excerpt(standard.outage),
		}},
	}
	if chart, ok := layout.Figure(standard.Report.Document, "waits-"+result.KindLeaderKill); ok && standard.valid() {
		chart.Page = standard.Href
		r.Sections = []page.Section{{ID: "failover", Title: "Each kill under light load", Blocks: []page.Block{chart}}}
	}
	r.Sections = append(r.Sections, partsSection(parts))
	describe(&r, parts)
	r.Headline = console(r.Document)
	return r
}

// describe adds the combined validity and setup of all parts to r.
func describe(r *layout.Report, parts map[string]Part) {
	severity := []string{"", layout.StampOverloaded, layout.StampInvalid, layout.StampUnsafe}
	var measured []Part
	var void []string
	var quoted []*model.Study
	replaced := 0
	for _, name := range overview.Parts() {
		p, stamp := parts[name], layout.StampInvalid
		if p.Study != nil {
			measured, stamp = append(measured, p), p.Report.Stamp
			r.Warnings = format.Distinct(append(r.Warnings, p.Report.Warnings...)...)
		}
		if !p.valid() {
			void = append(void, name)
		} else {
			quoted, replaced = append(quoted, p.Study), replaced+p.count(finding.MeasuredAgain)
		}
		if slices.Index(severity, stamp) > slices.Index(severity, r.Stamp) {
			r.Stamp = stamp
		}
	}
	if r.Cautions = layout.HostCautions(quoted...); replaced > 0 {
		r.Cautions = append(r.Cautions, "The benchmark replaced "+format.Plural(replaced, "measurement")+" that the host "+
			"disturbed. Each part lists its own under Validity.")
	}
	r.Conditions = []page.Fact{{Name: "Valid parts", Value: fmt.Sprintf("%d of %d", len(parts)-len(void), len(parts))}}
	if len(measured) > 0 {
		first := measured[0]
		r.Kicker += " · " + first.Manifest.Started.UTC().Format("2 January 2006")
		if trust := first.Report.Trust; len(trust) > 0 { // the last entry states how far the results generalize
			r.Lead = format.Titled(trust[len(trust)-1]) + "."
		}
		for _, name := range []string{"Cluster", "Placement", "CPU quota", "Durability"} {
			fact := page.Fact{Name: name, Value: condition(first, name)}
			if fact.Value == "" && name == "CPU quota" {
				continue
			}
			if slices.ContainsFunc(measured, func(p Part) bool { return condition(p, name) != fact.Value }) {
				fact.Value += " (" + first.Name + "; other parts differ)"
			}
			r.Conditions = append(r.Conditions, fact)
		}
	}
	if len(void) > 0 {
		r.Lead = strings.TrimSpace(r.Lead + " There is no valid result for " + format.Listed(void) + ".")
	}
	if r.Stamp == layout.StampUnsafe {
		r.Title = "UNSAFE: a safety check failed"
	}
}

func condition(p Part, name string) string {
	if i := slices.IndexFunc(p.Report.Conditions, func(f page.Fact) bool { return f.Name == name }); i >= 0 {
		return p.Report.Conditions[i].Value
	}
	return ""
}

func partsSection(parts map[string]Part) page.Section {
	t := format.Table("Each part is a result with its own report, method and data.", 5,
		"part", "validity", "cluster", "placement", "acknowledged writes lost")
	for _, name := range overview.Parts() {
		p, lost := parts[name], "not checked"
		validity := table.Cell{Text: "NO RESULT", Tone: table.Bad}
		if p.Study != nil {
			validity.Text = p.Report.Stamp
			if n := layout.LostWrites(p.Study); n.Value != "" {
				lost = strings.ReplaceAll(n.Value, "*", "")
			}
		}
		if validity.Text == "" {
			validity = table.Cell{Text: "valid", Tone: table.Good}
		}
		t.Add(table.Cell{Text: name, Href: p.Href}, validity, table.Of(condition(p, "Cluster")),
			table.Of(condition(p, "Placement")), table.Of(lost))
	}
	return page.Section{ID: "parts", Title: "Parts", Blocks: []page.Block{
		page.Table{Table: t},
		page.Paragraph("The parts are short, so their numbers are a first estimate. For more precision, run the scenarios " +
			"`saturation`, `batching` and `failover`. To change a part, edit its scenario and keep its name:"),
		page.Code("raftmark list scenarios throughput > mine.yaml\nraftmark bench overview mine.yaml"),
	}}
}

// console renders the overview as plain text.
func console(d page.Document) string {
	var b strings.Builder
	for _, a := range d.Answers {
		fmt.Fprintf(&b, "%s\n", a.Question)
		for _, e := range a.Findings {
			lines := e.Lines()
			for _, block := range e.First {
				if t, ok := block.(page.Table); ok {
					lines = append(strings.Split(t.Caption+"\n"+strings.TrimSuffix(t.Text(), "\n"), "\n"), lines...)
				}
			}
			fmt.Fprintf(&b, "  %s\n    %s\n", cmp.Or(e.Stamp, e.Title), strings.Join(lines, "\n    "))
		}
		b.WriteString("\n")
	}
	if len(d.Warnings) > 0 {
		fmt.Fprintf(&b, "NOT DURABLE\n  %s\n\n", strings.Join(d.Warnings, "\n  "))
	}
	return format.Words(b.String() + strings.Join(slices.Concat(d.Cautions, []string{d.Lead}), "\n") + "\n")
}
