package overview

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Report is the report of an overview.
type Report struct {
	layout.Report
	// PartAnswers has the main finding of each part as one line, by the name of the part.
	PartAnswers map[string]string
}

// New builds the overview report. It takes the most severe validity stamp of its parts. A part without a result counts
// as invalid, unless it is pending.
func New(parts []Part, x overview.Index) Report {
	r := Report{PartAnswers: map[string]string{}}
	parts = slices.Clone(parts)
	named := map[string]Part{}
	for i, p := range parts {
		p.sized = x.Sized[p.Name]
		p.hasLatency = p.Name == overview.Standard && !slices.Contains(x.Listed(), overview.Latency)
		parts[i] = p
		named[p.Name] = p
	}

	if _, ok := named[overview.Latency]; !ok { // an overview of an earlier release
		named[overview.Latency] = named[overview.Standard]
	}

	var h *headline
	if x.Compared == "" {
		h = newHeadline(named)
	}
	if h != nil {
		for _, name := range []string{overview.Latency, overview.Capacity} {
			p := named[name]
			p.onFirstScreen = map[string]string{overview.Latency: h.p50, overview.Capacity: metric.Throughput}[name]
			named[name] = p
		}
	}

	r.Kicker = "raftmark, a benchmark of Raft clusters · overview"
	r.Title = title(named[overview.Latency], named[overview.Throughput])
	r.Sections = []page.Section{partsSection(parts)}
	r.addAnswers(named, x)
	if x.Compared != "" {
		r.addComparison(named, sidesOf(parts))
	}

	var briefNote string
	beyondTable := r.Answers
	if h != nil {
		r.Title, r.Lead = h.sentences()
		r.First = []page.Block{page.Table{Table: h.table()}, page.Paragraph(h.note())}
		briefNote = h.briefNote()
		beyondTable = h.beyond(r.Answers)
	}
	r.Numbers = leadingNumbers(beyondTable)
	describe(&r.Report, parts)

	shared := sharedCaveats(parts)
	r.Caveats = slices.Concat(partCaveats(parts), shared).Ranked()
	r.Caveats.Show(&r.Document)
	if len(r.Caveats) > 0 {
		r.Sections = append(r.Sections, r.Caveats.Section())
	}

	r.Compact = compact(r.Document, beyondTable, parts, briefNote, x.Compared != "")
	r.Headline = console(r.Document, shared)
	return r
}

// addAnswers answers the questions that every overview has.
func (r *Report) addAnswers(named map[string]Part, x overview.Index) {
	search := named[overview.Throughput]
	matrix := named[overview.Batching]
	standard := named[overview.Standard]
	loaded := named[overview.Loaded]
	light := named[overview.Latency]
	if loaded.Study == nil && !search.valid() {
		loaded.Missing += " This part needs a maximum rate from the part " + search.Name + "."
		named[overview.Loaded] = loaded
	}

	// answer quotes the parts that ran. If none did, it says why the first does not apply.
	answer := func(question string, order []string, amend ...func(*page.Excerpt)) page.Answer {
		a := page.Answer{Question: question}
		var omitted []string
		for i, name := range order {
			if p := named[name]; x.Omitted[name] != "" {
				omitted = append(omitted, x.Omitted[name])
			} else if p.Name != "" {
				e := p.excerpt(amend[i])
				a.Findings = append(a.Findings, e)
				r.PartAnswers[name] = p.answerLine(e)
			}
		}

		omitted = format.Distinct(omitted...)
		if len(a.Findings) == 0 {
			a.Findings = []page.Excerpt{{Document: page.Document{Title: strings.Join(omitted, " ")}}}
		} else if last := &a.Findings[len(a.Findings)-1]; len(omitted) > 0 {
			last.Trust = append(last.Trust, omitted...)
		}
		return a
	}

	r.Answers = append(r.Answers,
		answer(overview.QuestionLatency, []string{overview.Latency}, light.latency),
		answer(overview.QuestionThroughput, []string{overview.Throughput, overview.Capacity}, search.speed,
			named[overview.Capacity].peak),
		answer(overview.QuestionBatching, []string{overview.Batching}, matrix.batching),
		answer(overview.QuestionFailover, []string{overview.Standard, overview.Loaded}, func(d *page.Excerpt) {
			standard.outage(d)
			if !loaded.valid() {
				d.First = append(d.First, standard.aroundKill()...)
			}
		}, func(d *page.Excerpt) {
			loaded.recovery(d, search)
			d.First = append(d.First, loaded.aroundKill()...)
		}),
	)
}

// addComparison puts the ratios of the sides before the other answers. sides is empty unless they are systems.
func (r *Report) addComparison(named map[string]Part, sides layout.Sides) {
	var summary page.Excerpt
	r.Title, summary = compare(named, len(sides) > 0)

	question := overview.QuestionCompared
	if len(sides) > 0 {
		question = overview.QuestionSystems
		r.Sections = slices.Insert(r.Sections, 0, sides.Section())
	}
	r.Answers = slices.Insert(r.Answers, 0, page.Answer{Question: question, Findings: []page.Excerpt{summary}})
}

// title states the commit latency and the sustained rate, if both are valid and belong to one transport.
func title(light, search Part) string {
	const plain = "Commit latency, throughput and failover"
	for _, p := range []Part{light, search} {
		if !p.valid() || p.Report.Document.Overloaded || len(p.Arms[0].Injected()) > 0 {
			return plain
		}
	}

	over := name(search.Arms[0])
	rate := sustained(search.Arms[0])
	for _, a := range light.Arms {
		if us := commit(a).P50; name(a) == over && us != nil && a.Steady != nil && rate != "" {
			return fmt.Sprintf("Over %s, the median commit takes %s at %s, and the cluster sustains %s", over,
				medianCommit(a), format.Offered(a.Rate()), rate)
		}
	}
	return plain
}

// describe adds the combined validity and setup of all parts to r.
func describe(r *layout.Report, parts []Part) {
	severity := []string{"", page.StampOverloaded, page.StampInvalid, page.StampUnsafe}
	var measured []Part
	var void []string
	var quoted []*model.Study
	pending := 0
	for _, p := range parts {
		if p.Pending {
			pending++
			continue
		}

		stamp := page.StampInvalid
		if p.Study != nil {
			measured = append(measured, p)
			stamp = p.Report.Stamp
			r.Warnings = format.Distinct(append(r.Warnings, p.Report.Warnings...)...)
		}
		if !p.valid() {
			void = append(void, p.Name)
		} else {
			quoted = append(quoted, p.Study)
		}
		if arms := p.Report.InvalidArms; len(arms) > 0 {
			void = append(void, p.Name+" ("+format.Named(arms, "arm")+")")
		}
		if slices.Index(severity, stamp) > slices.Index(severity, r.Stamp) {
			r.Stamp = stamp
		}
	}

	r.Facts = facts(parts)
	ended := len(parts) - pending
	r.Conditions = []page.Fact{{Name: "Valid parts", Value: fmt.Sprintf("%d of %d", ended-len(void), ended)}}
	if len(measured) > 0 {
		first := measured[0]
		r.Kicker += " · " + first.Manifest.Started.UTC().Format("2 January 2006")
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

		r.Conditions = append(r.Conditions, layout.ProgramFacts(&first.Manifest)...)
	}

	if r.Stamp == page.StampUnsafe {
		r.Lead = ""
	} else if layout.SidesOf(quoted...) != nil {
		where := "one host"
		if quoted[0].Hosts.Several() {
			where = "these hosts"
		}
		r.Lead = "These numbers describe one load on " + where + ", and do not say which system to use. Quote them with " +
			"the caveats."
	}
	if pending > 0 {
		r.Lead = strings.TrimSpace(fmt.Sprintf("In progress: %d of %d parts are measured. Reload this page for more. %s",
			ended, len(parts), r.Lead))
	}
	if len(void) > 0 {
		r.Lead = strings.TrimSpace(r.Lead + " There is no valid result for " + format.Listed(void) + ".")
	}
	if r.Stamp == page.StampUnsafe {
		r.Title = "UNSAFE: a safety check failed"
		r.First = nil
	}
}

func condition(p Part, name string) string {
	if i := slices.IndexFunc(p.Report.Conditions, func(f page.Fact) bool { return f.Name == name }); i >= 0 {
		return p.Report.Conditions[i].Value
	}
	return ""
}

func partsSection(parts []Part) page.Section {
	t := format.Table("Each part is a result with its own report, method and data.", 5,
		"part", "validity", "cluster", "placement", "acknowledged writes lost")
	for _, p := range parts {
		lost := "not checked"
		validity := table.Cell{Text: "NO RESULT", Tone: table.Bad}
		if p.Study != nil {
			validity.Text = p.Report.Stamp
			if n := layout.LostWrites(p.Study); n.Value != "" {
				lost = strings.ReplaceAll(n.Value, "*", "")
			}
		}
		if p.Pending {
			validity = format.Absent("not measured yet")
		}
		if validity.Text == "" {
			validity = table.Cell{Text: "valid", Tone: table.Good}
		}
		t.Add(table.Cell{Text: p.Name, Href: p.Href}, validity, table.Of(condition(p, "Cluster")),
			table.Of(condition(p, "Placement")), table.Of(lost))
	}

	return page.Section{
		ID:    "parts",
		Title: "Parts",
		Blocks: []page.Block{
			page.Table{Table: t},
			page.Paragraph("The parts are short, so their numbers are a first estimate. For more precision, run the scenarios " +
				"`saturation`, `batching` and `failover`. To compare two settings, builds or systems on one page:"),
			page.Code("raftmark bench overview -L log=pebble,segments"),
		},
	}
}
