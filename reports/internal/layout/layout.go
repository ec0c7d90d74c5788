package layout

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// chartsMax is the maximum number of charts before the table of contents.
const chartsMax = 4

// DiagnosisID identifies the section with the diagnosis.
const DiagnosisID = "diagnosis"

// Opening is the summary at the top of a report.
type Opening struct {
	Title   string   // the main finding
	Lead    []string // introductory sentences, most important first; at most two are shown
	Numbers []page.Number
	Caveats Caveats      // what qualifies the finding
	Charts  []page.Block // most important first; the first one compares the arms
}

// Chapter is the content that one kind of experiment contributes. Empty texts, tables and charts are dropped.
type Chapter struct {
	Opening
	Question string         // the experiment's question, used if its scenario has no description
	Load     string         // description of the load, shown among the conditions
	Metrics  []analysis.Key // the metrics by which arms are compared, most important first
	Tables   []*table.Table // the main tables, which are also printed to the console
	Sections []page.Section
	// Diagnosis names the main cause of latency, for the summary. The section with ID DiagnosisID has the details.
	Diagnosis string

	Method, Limits, Anomalies []string
	// NoCluster is set if no Raft cluster ran, so that safety and durability do not apply.
	NoCluster bool
	// Pinned is set for a safety search, whose clients expect errors and measure no latency.
	Pinned bool
	// Conditions, if set, overrides the setup description that is derived from the arms.
	Conditions []page.Fact
	// AllArms is the chapter with the invalid arms, if this one omits them; see [Content].
	AllArms *Chapter
}

// Report is a report document and its plain-text summary for the console.
type Report struct {
	page.Document
	Headline string
	Compact  string // the short form of Headline
	Answer   string // the end of Headline: the answer of a comparison, or ""
	Stamp    string // validity label from Judge; Document.Stamp is set only if no arm may be quoted
	Reasons  []string
	// Caveats has all caveats, most serious first. Document.Cautions has only those of the first screen. The caveat
	// about durability is in Document.Warnings.
	Caveats Caveats
}

// Open returns the summary at the top of a report. An important effect, or the outcome of a comparison, replaces the
// chapter's title. If only some arms are overloaded, the title says that instead, and the other title opens the lead.
// The second return value holds the effect charts that the summary does not include.
func Open(s *model.Study, c Chapter, e *effects.Effects) (Opening, []page.Block) {
	o, h := c.Opening, e.Headline()
	o.Lead, o.Charts = format.Distinct(o.Lead...), Present(o.Charts...)
	later := Present(e.HeatMap(), e.Plot())
	overload := e.OverloadTitle()

	if h.Title == "" {
		o.Title = s.Sentence(model.Under(s.Arms, cmp.Or(o.Title, "nothing was measured")))
		switch outcome := e.Outcome(); {
		case overload != "": // it states the outcome
		case outcome.Title != "":
			lead := slices.Concat([]string{o.Title + "."}, o.Lead, outcome.Lead)
			o.Title = outcome.Title
			o.Lead = lead[:min(len(lead), 2)]
		default:
			o.Lead = append(o.Lead[:min(len(o.Lead), 2-len(h.Lead))], h.Lead...)
		}
		if s.Summary.Sequential != nil { // the pairs are the answer
			o.Charts, later = append(Present(e.Plot()), o.Charts...), Present(e.HeatMap())
		}
	} else {
		at := min(1, len(o.Charts))
		if h.Secondary {
			at = 0
		}
		o.Title, o.Charts, later = h.Title, slices.Insert(o.Charts, at, later...), nil
		own := o.Lead[:min(1, len(o.Lead))]
		if h.Metric == metric.Outage { // keep the sentence about the election timeout's share of the outage
			o.Lead = append(own, h.Lead[:min(1, len(h.Lead))]...)
		} else if o.Lead = h.Lead; len(h.Lead) == 0 {
			o.Lead = own
		}
	}

	if overload != "" {
		o.Lead = append([]string{o.Title + "."}, o.Lead[:min(1, len(o.Lead))]...)
		o.Title = overload
	}

	o.Numbers = slices.DeleteFunc(append(slices.Clone(o.Numbers), LostWrites(s)),
		func(n page.Number) bool { return n.Value == "" })
	return o, later
}

// caveatsOf returns the caveats of a result, given those of its chapter.
func caveatsOf(s *model.Study, o Opening, e *effects.Effects) Caveats {
	modeled, _ := model.ModeledLoss(s.Summary.Arms)
	all := slices.Concat(Sentences(RankSafety, safetyCautions(s.Stored())...), invalidArmsOf(s).caveats(),
		Sentences(RankFailure, overloads(s)), CaveatsOf(RankUnfair, modeled, s.ModeledDelay()), o.Caveats, HostCaveats(s))

	// An invalid arm has no numbers to qualify, but its safety checks count.
	ofArms := func(arms *model.Study, safety bool) Caveats {
		found := warningCaveats(arms)
		if sides := SidesOf(arms); sides != nil && !unquotable(s) {
			found = sides.Caveats()
		}
		return found.Where(func(c Caveat) bool { return (c.Rank == RankSafety) == safety })
	}
	all = slices.Concat(all, ofArms(s.Stored(), true), ofArms(s, false))

	if !unquotable(s) && e.Summary() != "" {
		all = append(all, stallCaveat(e)...)
	}
	return all.Ranked()
}

// stallCaveat counts the stalls of compared arms, because no ratio shows them.
func stallCaveat(e *effects.Effects) Caveats {
	all := CaveatsOf(RankTail, e.StallCaution())
	for i := range all {
		all[i].verbatim = true
	}
	return all
}

// New builds the complete report from a study and its chapter, as [Content] returns them.
func New(s *model.Study, c Chapter) Report {
	// The findings come from s. The validity, the setup and the details cover all arms.
	stored := s.Stored()
	details := *cmp.Or(c.AllArms, &c)
	invalid := invalidArmsOf(s)

	e := effects.Of(s, c.Metrics)
	o, effectCharts := Open(s, c, e)
	o = invalid.qualify(s, o)

	var r Report
	r.Stamp, r.Reasons = Judge(stored)
	if c.AllArms != nil {
		r.Reasons = invalid.reasons()
	}
	r.Caveats = caveatsOf(s, o, e)
	stated := r.Caveats.Where(func(c Caveat) bool { return !c.verbatim }).Texts()

	// The first screen.
	shown := min(len(o.Charts), chartsMax)
	evidence, lines := witnesses(stored)
	d := page.Document{
		Kicker: "raftmark, a benchmark of Raft clusters · " + cmp.Or(s.Manifest.Name, "result") + " · " +
			s.Manifest.Started.UTC().Format("2 January 2006"),
		Title:       o.Title,
		Lead:        strings.Join(o.Lead, " "),
		Numbers:     o.Numbers,
		First:       append(evidence, o.Charts[:shown]...),
		Question:    cmp.Or(asked(s.Scenario), c.Question),
		Facts:       Facts(s),
		Conditions:  Conditions(stored, details),
		Trust:       format.Distinct(warningCount(stored), scope(s, c)),
		InvalidArms: invalid.labels(),
		Verdict:     verdict(s, c, o, stated),
	}

	if unquotable(s) {
		d.Stamp = r.Stamp
		d.Reasons = r.Reasons
		d.Verdict = format.Distinct(append(stated, safetyPassed(s))...)
	} else {
		d.Overloaded = overloads(s) != "" && r.Stamp != ""
		d.Diagnosis = invalid.diagnosis(s, c.Diagnosis)
		r.Answer = Printable(e.Summary())
	}
	if !c.NoCluster {
		d.Warnings = notDurable(stored)
	}
	r.Caveats.Show(&d)

	// The sections.
	d.Sections = tidyAll(stored, slices.Concat([]page.Section{
		{ID: "headline", Title: "Headline", Blocks: append(Tables(c.Tables...), o.Charts[shown:]...)},
		{ID: "effects", Title: "Effects", Blocks: append(effectCharts, e.Tables()...)},
		SidesOf(s).Section(),
	}, invalid.detailSections(details, o.Charts), []page.Section{
		errorsSection(stored), validitySection(stored, details, r.Caveats), methodSection(stored, details), filesSection(s),
	}))
	eachFigure(&d, func(f *page.Figure) {
		f.Figure = f.Named(s.Calls.Names())
		if len(d.Warnings) > 0 { // a chart may be copied without its page
			f.Caption += " NOT DURABLE: " + strings.Join(d.Warnings, " ")
		}
	})

	// The summaries.
	tables := slices.Clone(c.Tables)
	if !c.Pinned || r.Stamp == page.StampInvalid {
		tables = append(tables, errorsTable(stored, "Most frequent errors", consoleErrorsMax))
	}

	r.Document = d
	r.Compact = compact(s, c, d, e, lines)
	r.Headline = console(d, stated, lines, tables)
	if r.Answer != "" {
		r.Headline += "\n" + r.Answer
	}
	return r
}

// verdict returns the summary as a list of sentences, for pages that quote the result.
func verdict(s *model.Study, c Chapter, o Opening, caveats []string) []string {
	return format.Distinct(slices.Concat([]string{o.Title + "."}, o.Lead, c.Lead, caveats,
		[]string{safetyPassed(s.Stored())})...)
}

// asked returns the scenario's description. It removes the planned number of trials, because a flag may have overridden
// that number.
func asked(scenario []byte) string {
	return plannedTrials.ReplaceAllString(description(scenario), "")
}

var plannedTrials = regexp.MustCompile(`, with \d+ trials (?:an|per) arm[^.]*`)

// description returns the description field of a scenario file.
func description(scenario []byte) string {
	for line := range strings.Lines(string(scenario)) {
		if text, ok := strings.CutPrefix(line, "description:"); ok {
			return strings.Trim(strings.TrimSpace(text), `"'`)
		}
	}
	return ""
}
