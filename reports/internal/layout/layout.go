package layout

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// chartsMax is the maximum number of charts before the table of contents. A comparison has only one there.
const chartsMax = 4

// leadMax is the maximum number of sentences below the title.
const leadMax = 2

// DiagnosisID identifies the section with the diagnosis.
const DiagnosisID = "diagnosis"

// Opening is the summary at the top of a report. A comparison replaces its Title, Lead and Numbers; see [answer.Of].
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
	Question string         // the experiment's question, shown if the page has no description and no lead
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
	Stamp    string // validity label from Judge; Document.Stamp is set only if no arm may be quoted
	Reasons  []string
	// Thresholds has all checks, of which Document.Gate shows some. It is nil without thresholds.
	Thresholds *result.Gate
	// Caveats has all caveats, most serious first. Document.Cautions has only those of the first screen. The caveat
	// about durability is in Document.Warnings.
	Caveats Caveats
}

// open returns the summary at the top of a report.
func open(s *model.Study, c Chapter, a answer.Answer) Opening {
	o := c.Opening
	o.Charts = Present(o.Charts...)
	if a.Arms == nil {
		o.Title = s.Sentence(model.Under(s.Arms, cmp.Or(o.Title, "nothing was measured")))
		o.Lead = format.Distinct(o.Lead...)
		o.Lead = o.Lead[:min(len(o.Lead), leadMax)]
		o = invalidArmsOf(s).qualify(s, o)
	} else {
		o.Title = a.Title
		o.Lead = a.Lead
		o.Numbers = nil
		if both := invalidArmsOf(s).after(o.Title); page.FitsTitle(both) {
			o.Title = both
		}
	}

	o.Numbers = slices.DeleteFunc(append(slices.Clone(o.Numbers), LostWrites(s)),
		func(n page.Number) bool { return n.Value == "" })
	return o
}

// caveatsOf returns the caveats of a result, given those of its chapter.
func caveatsOf(s *model.Study, o Opening) Caveats {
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

	if text, stalled := stalls(s); stalled && !unquotable(s) {
		all = append(all, CaveatsOf(RankTail, text)...)
	}
	return all.Ranked()
}

// New builds the complete report from a study and its chapter, as [Content] returns them.
func New(s *model.Study, c Chapter) Report {
	// The findings come from s. The validity, the setup and the details cover all arms.
	stored := s.Stored()
	details := *cmp.Or(c.AllArms, &c)
	invalid := invalidArmsOf(s)

	var a answer.Answer
	if !unquotable(s) {
		a = answer.Of(s, c.Metrics)
	}
	o := open(s, c, a)

	var r Report
	r.Stamp, r.Reasons = Judge(stored)
	if c.AllArms != nil {
		r.Reasons = invalid.reasons()
	}
	r.Caveats = caveatsOf(s, o)
	stated := r.Caveats.Stated().Texts()

	// The first screen.
	shown := min(len(o.Charts), chartsMax)
	headline := "Headline"
	if a.Arms != nil {
		shown = min(shown, 1)
		headline = "Details"
	}
	evidence, lines := witnesses(stored)
	d := page.Document{
		Kicker: "raftmark, a benchmark of Raft clusters · " + cmp.Or(s.Manifest.Name, "result") + " · " +
			s.Manifest.Started.UTC().Format("2 January 2006"),
		Title:       o.Title,
		Description: description(s.Scenario),
		Lead:        strings.Join(o.Lead, " "),
		Arms:        a.Arms,
		Numbers:     o.Numbers,
		First:       slices.Concat(evidence, o.Charts[:shown]),
		Next:        Present(page.Table{Table: RoundTrips(Topology(s))}),
		Question:    c.Question,
		Facts:       Facts(s),
		Conditions:  Conditions(stored, details),
		Trust:       format.Distinct(warningCount(stored), scope(s, c)),
		InvalidArms: invalid.labels(),
		Verdict:     verdict(s, o, stated),
	}

	if unquotable(s) {
		d.Stamp = r.Stamp
		d.Reasons = r.Reasons
		d.Verdict = format.Distinct(append(stated, safetyPassed(s))...)
	} else {
		d.Overloaded = overloads(s) != ""
		d.Diagnosis = invalid.diagnosis(s, c.Diagnosis)
	}
	if !unquotable(s) && !c.Pinned && len(stored.Arms) > 1 {
		d.Errors = answer.ErrorsOf(s, a.Arms != nil, "", answer.ErrorRatios(stored)).Table
	}
	if !c.NoCluster {
		d.Warnings = notDurable(stored)
	}
	r.Caveats.Show(&d)

	// The sections.
	d.Sections = tidyAll(stored, slices.Concat([]page.Section{
		ratiosSection(s, a),
		{ID: "headline", Title: headline, Blocks: append(Tables(c.Tables...), o.Charts[shown:]...)},
		SidesOf(s).Section(),
	}, foldLongTables(invalid.detailSections(details, o.Charts)), []page.Section{
		errorsSection(stored), validitySection(stored, details, r.Caveats), methodSection(stored, details), filesSection(s),
	}))
	eachFigure(&d, func(f *page.Figure) {
		f.Figure = f.Named(s.Calls.Names())
		if len(d.Warnings) > 0 { // a chart may be copied without its page
			f.Caption += " NOT DURABLE: " + strings.Join(d.Warnings, " ")
		}
	})

	// The summaries.
	tables := append([]*table.Table{mainRatios(s, a)}, c.Tables...)
	if !c.Pinned || r.Stamp == page.StampInvalid {
		tables = append(tables, errorsTable(stored, "Most frequent errors", consoleErrorsMax))
	}

	r.Document = d
	r.ShowGate(s.Results.Gate, s.Calls.Of)
	r.Compact = compact(s, d, lines)
	r.Headline = console(d, stated, lines, tables)
	return r
}

// verdict returns the summary as a list of sentences, for pages that quote the result.
func verdict(s *model.Study, o Opening, caveats []string) []string {
	return format.Distinct(slices.Concat([]string{o.Title + "."}, o.Lead, caveats, []string{safetyPassed(s.Stored())})...)
}

var plannedTrials = regexp.MustCompile(`, with \d+ trials (?:an|per) arm[^.]*`)

// description returns the description of a scenario file as one line, or "" if the file cannot be parsed. It removes
// the planned number of trials, because a flag may have overridden that number.
func description(scenario []byte) string {
	var file struct {
		Description string `yaml:"description"`
	}
	if err := yaml.Unmarshal(scenario, &file); err != nil {
		return ""
	}
	return plannedTrials.ReplaceAllString(strings.Join(strings.Fields(file.Description), " "), "")
}
