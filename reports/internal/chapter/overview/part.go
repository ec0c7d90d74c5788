package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// reasonsMax is the number of invalidity reasons that the overview quotes for each of its experiments (parts).
const reasonsMax = 2

// Part is the result and the report of one experiment in an overview.
type Part struct {
	*model.Study // nil if the part has no result
	Name         string
	Missing      string // why the result is missing
	Pending      bool   // the overview is running, and has not reached the part
	Href         string // link to the part's page, relative to the overview's page
	Chapter      layout.Chapter
	Report       layout.Report

	sized      string // see overview.Index.Sized
	compared   bool   // the overview compares the values of an axis, and not the transports
	hasLatency bool   // the part also stands in for the part latency, as in earlier releases
	deployment bool   // the part measures the user's network, and has no file of its own
	drawsKill  bool   // the part shows the course of a leader kill, because the failure under a heavy load is missing
	// searchIsHeadline is set in an overview of an earlier release, whose throughput came from a saturation search.
	searchIsHeadline bool
}

// WithoutDetails drops the charts and sections that the overview does not quote. They refer to many operations, which
// the garbage collector would otherwise scan while the next part is measured.
func (p Part) WithoutDetails() Part {
	curves, quoted := layout.Figure(p.Report.Document, responseCurves)

	p.Chapter.Charts = nil
	p.Chapter.Sections = nil
	p.Chapter.AllArms = nil
	p.Report.First = nil
	p.Report.Sections = nil
	if quoted {
		p.Report.First = []page.Block{curves}
	}
	return p
}

// valid reports whether the part's numbers may be quoted. An overloaded part counts as valid, and so does one
// with some invalid arms, which its Study omits.
func (p Part) valid() bool { return p.Study != nil && p.Report.Document.Stamp == "" }

// status returns the status of the part's table. A part without a result is invalid.
func (p Part) status() result.Status {
	if p.Study == nil {
		return result.StatusInvalid
	}
	return p.Results.Status
}

func (p Part) link() page.Link { return page.Link{Href: p.Href, Text: "Full report (" + p.Name + ")"} }

// excerpt returns the part's answer to its question, or why it has none.
func (p Part) excerpt(c content) page.Excerpt {
	e := page.Excerpt{Link: p.link()}
	if p.Pending {
		e.Title = "The scenario " + p.Name + " is not measured yet"
		return e
	}
	if p.Study == nil {
		e.Stamp = "NO RESULT"
		e.Reasons = []string{p.Missing}
		return e
	}

	d := p.Report.Document
	if !p.valid() {
		e.Stamp = d.Stamp
		e.Reasons = d.Reasons
		if more := len(d.Reasons) - reasonsMax; more > 1 {
			e.Reasons = append(d.Reasons[:reasonsMax:reasonsMax], "The part's report has more reasons, and advice.")
		}
		e.Reasons = slices.Concat(e.Reasons, p.safety().Texts(),
			layout.HostCaveats(p.Study).Of(finding.HostBusy, finding.CPUSteal).Texts())
		return e
	}

	e.Title = p.Report.Title
	e.Lead = c.lead
	e.Cautions = p.caveats().Where(accompanies).Texts()
	e.InvalidArms = d.InvalidArms
	e.Gate = d.Gate
	e.Overloaded, e.Trust = d.Overloaded, []string{p.setup()}
	if p.sized != "" {
		e.Trust = append(e.Trust, p.sized)
	}

	e.First = layout.Present(c.charts...)
	if i := slices.IndexFunc(c.metrics, p.has); i >= 0 {
		p.addFinding(&e, c.metrics[i:], c)
	}
	return e
}

// addFinding gives an excerpt the comparison of the part's arms. If there is none, the title lists the values of the
// first metric.
func (p Part) addFinding(e *page.Excerpt, metrics []analysis.Key, c content) {
	main := metrics[0]
	subject := strings.TrimSpace(cmp.Or(c.subject, answer.MetricLabel(p.Study, main)) + " " + c.load)
	ranking, reasons := p.ranking(metrics)

	e.Title = p.sentence("the " + subject + " is " + each(p.Arms, func(a *model.Arm) string { return p.text(a, main) }))
	if len(reasons) > 0 {
		subject += " (not ranked)"
		values := "These values"
		if len(ranking) > 0 {
			values = "The other values"
		}
		e.Lead = sentences(values+" are not ranked, because "+format.Listed(reasons)+".", e.Lead)
	}
	e.Key = p.number(subject, main)

	compare := answer.Of
	if _, arms := p.columns(); len(c.rows) > 0 && len(arms) == len(p.Stored().Arms) { // the first screen has these pairs
		compare = answer.InOrder
	}

	switch a := compare(p.Study, ranking); {
	case c.title != "":
		e.Title = c.title
	case a.Title == "" || c.form == listed:
		e.Lead = sentences(e.Lead, e.Key.Legend)
	case c.form == pairwise:
		title, lead, _ := newSummary(c.rows).findings()
		e.Title = cmp.Or(title, e.Title)
		e.Lead = sentences(lead, e.Lead)
	default:
		e.Title = a.Title
		if p.deployment {
			e.Title = a.Finding
		}
		e.Lead = sentences(append(a.Lead, e.Lead)...)
		e.First = slices.Insert(e.First, 0, page.Block(page.Table{Table: a.Arms}))
	}
}

// offered names the rate of the part's open loop.
func (p Part) offered() string {
	rates := format.DistinctOf(p.Arms, (*model.Arm).Offered)
	return "at " + format.Listed(rates)
}

// sentences joins the distinct sentences that are not empty.
func sentences(texts ...string) string { return strings.Join(format.Distinct(texts...), " ") }

// sentence capitalizes a finding, and prefixes it with the impairments that all arms share. The page of a deployment
// is about those, and states them once.
func (p Part) sentence(text string) string {
	if !p.deployment {
		text = model.Under(p.Arms, text)
	}
	return p.Sentence(text)
}

// count returns the number of the part's findings that have the given code.
func (p Part) count(code result.FindingCode) (n int) {
	for _, f := range p.Summary.Findings {
		if f.Code == code {
			n++
		}
	}
	return n
}

// setup describes where the load enters the cluster, the load itself, the number of runs, and the connections.
func (p Part) setup() string {
	where := "Through the client port"
	load := p.Chapter.Load
	if p.Setting("capacity.clients") == "" &&
		slices.ContainsFunc(p.Arms, func(a *model.Arm) bool { return len(a.Closed) > 0 }) {
		where = "At the Raft core, not through the client port"
		load = strings.Replace(load, "; headline numbers at", ",", 1) + ", one process" +
			layout.Settings(p.Study, "machine", ", %s state machine") +
			layout.Settings(p.Study, "closed.duration", ", %s per load")
	}

	runs := "%s runs"
	if p.Setting("runs") == "1" {
		runs = "%s run"
	}

	return where + ": " + strings.Join(format.Distinct(layout.Settings(p.Study, "transport", "%s"), load,
		layout.Settings(p.Study, "runs", runs), condition(p, layout.ClientsFact)), ", ")
}

// transport returns the transport of an arm, such as "tcp".
func transport(a *model.Arm) string {
	name, _ := a.Config["transport"].(string)
	axes, values := analysis.Axes(a.Name)
	if i := slices.Index(axes, "transport"); i >= 0 {
		return values[i]
	}
	return name
}

// name returns the name that follows each number of an arm, such as "QUIC with hints".
func name(a *model.Arm) string {
	i, combined := overview.Combination(a.Name)
	switch {
	case placeOf(a) != "":
		return a.Label
	case !combined:
		return cmp.Or(overview.ArmName(&a.Arm), a.Label)
	case strings.Count(a.Label, ",") == 1: // the arms differ only in batching and pipelining
		return overview.Combinations()[i]
	}
	return a.Label
}

// over returns the name of an arm with its preposition, such as "over TCP" or "with etcd".
func over(a *model.Arm) string {
	if a.Config["lost_region"] != nil && placeOf(a) != "" {
		return "after the " + a.Label
	}
	if _, combined := overview.Combination(a.Name); !combined && placeOf(a) == "" && overview.OverTransport(&a.Arm) {
		return "over " + name(a)
	}
	return "with " + name(a)
}

// each lists a value for each arm that has one, such as "186 ms over TCP and 208 ms over QUIC".
func each(arms []*model.Arm, text func(*model.Arm) string) string {
	var phrases []string
	for _, a := range arms {
		if value := text(a); value != "" {
			phrases = append(phrases, value+" "+over(a))
		}
	}
	return format.Listed(phrases)
}
