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

	sized         string // see overview.Index.Sized
	hasLatency    bool   // the part also stands in for the part latency, as in earlier releases
	onFirstScreen string // the metric whose ratios the first screen shows, if any
}

// WithoutDetails drops the charts and sections that the overview does not quote. They refer to many operations, which
// the garbage collector would otherwise scan while the next part is measured.
func (p Part) WithoutDetails() Part {
	rates, quoted := layout.Figure(p.Report.Document, "rates")

	p.Chapter.Charts = nil
	p.Chapter.Sections = nil
	p.Chapter.AllArms = nil
	p.Report.First = nil
	p.Report.Sections = nil
	if quoted {
		p.Report.First = []page.Block{rates}
	}
	return p
}

// valid reports whether the part's numbers may be quoted. An overloaded part counts as valid, and so does one
// with some invalid arms, which its Study omits.
func (p Part) valid() bool { return p.Study != nil && p.Report.Document.Stamp == "" }

// complete reports whether the part is valid, and so are all of its arms.
func (p Part) complete() bool { return p.valid() && len(p.Report.InvalidArms) == 0 }

func (p Part) link() page.Link { return page.Link{Href: p.Href, Text: "Full report (" + p.Name + ")"} }

// excerpt returns the summary of the part's report. If the part is valid, amend is called to adjust the summary.
func (p Part) excerpt(amend func(*page.Excerpt)) page.Excerpt {
	e := page.Excerpt{Link: p.link()}
	if p.Pending {
		e.Title = "The part " + p.Name + " is not measured yet"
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

	e.Title = p.sentence(cmp.Or(p.Chapter.Title, "nothing was measured"))
	e.Cautions = p.caveats().Where(accompanies).Texts()
	e.InvalidArms = d.InvalidArms
	e.Overloaded, e.Trust = d.Overloaded, []string{p.setup()}
	if p.sized != "" {
		e.Trust = append(e.Trust, p.sized)
	}
	amend(&e)
	e.First = layout.Present(e.First...)
	return e
}

// sentence capitalizes a finding, and prefixes it with the impairments that all arms share.
func (p Part) sentence(text string) string { return p.Sentence(model.Under(p.Arms, text)) }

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
	if p.count(finding.InSlices) > 0 { // the scenario's key interleave is only a request
		if p.count(finding.WholeRuns) > 0 {
			runs += ", partly"
		}
		runs += " in interleaved slices"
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
func name(a *model.Arm) string { return cmp.Or(overview.ArmName(&a.Arm), a.Label) }

// over returns the name of an arm with its preposition, such as "over TCP" or "with etcd".
func over(a *model.Arm) string {
	if overview.OverTransport(&a.Arm) {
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

// key returns a key number with a value for each arm that has one.
func (p Part) key(title string, arms []*model.Arm, text func(*model.Arm) string) page.Number {
	var values []string
	for _, a := range arms {
		if value := text(a); value != "" {
			values = append(values, "*"+value+"* "+strings.ReplaceAll(name(a), "*", "∗"))
		}
	}
	return page.Number{Name: p.sentence(title), Value: strings.Join(values, " · ")}
}
