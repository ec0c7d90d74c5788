package layout

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// invalidMark follows the label of an invalid arm in the tables and charts of a report that also has valid arms.
const invalidMark = " (invalid)"

// Content builds the chapter of a result. If only some arms are invalid, it returns the study of the other arms, and a
// chapter whose findings, numbers and ratios come from that study alone. Otherwise it returns s.
func Content(s *model.Study, build func(*model.Study) (Chapter, error)) (*model.Study, Chapter, error) {
	if !partlyValid(s) {
		c, err := build(s)
		return s, c, err
	}

	for _, a := range s.Arms {
		if a.Invalid {
			a.Label = format.Arm(a.Label) + invalidMark
			s.Calls.Rename(a.Name, a.Label)
		}
	}

	withInvalid, err := build(s)
	if err != nil {
		return nil, Chapter{}, err
	}

	valid := s.Only(func(a *model.Arm) bool { return !a.Invalid })
	c, err := build(valid)
	c.AllArms = &withInvalid
	return valid, c, err
}

// partlyValid reports whether a result is invalid only because of some arms, and has another arm to report.
func partlyValid(s *model.Study) bool {
	if stamp, _ := Judge(s); stamp != page.StampInvalid || s.Unfinished() {
		return false
	}
	return !slices.ContainsFunc(s.Summary.Findings, invalidatesAllArms) &&
		slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return a.Invalid }) &&
		slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return !a.Invalid && !a.Baseline() })
}

// invalidatesAllArms reports whether a finding concerns the whole benchmark, whichever arm recorded it.
func invalidatesAllArms(f result.Finding) bool {
	return f.Severity == result.SeverityUnsafe || (f.Severity == result.SeverityInvalid && slices.Contains(
		[]result.FindingCode{finding.Interrupted, finding.Unfinished, finding.EndedEarly, finding.ServerDown}, f.Code))
}

// invalidArm is an arm that a report leaves out of its findings.
type invalidArm struct {
	label      string
	overloaded bool           // in some run, which does not make the others valid
	reason     result.Finding // its first invalid finding
}

// invalidArms holds the arms that [Content] left out. Its methods return nothing if it is empty.
type invalidArms struct {
	stored *model.Study
	arms   []invalidArm
}

func invalidArmsOf(s *model.Study) invalidArms {
	all := invalidArms{stored: s.Stored()}
	for _, a := range all.stored.Arms {
		if slices.Contains(s.Arms, a) {
			continue
		}
		own := all.stored.Summary.FindingsOf(a.Name)
		first := slices.IndexFunc(own, func(f result.Finding) bool { return f.Severity == result.SeverityInvalid })
		all.arms = append(all.arms, invalidArm{strings.TrimSuffix(a.Label, invalidMark), a.Overloaded, own[first]})
	}
	return all
}

// labels returns the labels for a list. If it has several, quotes keep the settings of each together.
func (all invalidArms) labels() []string {
	return format.DistinctOf(all.arms, func(a invalidArm) string {
		if len(all.arms) > 1 && strings.Contains(a.label, ", ") {
			return "“" + a.label + "”"
		}
		return a.label
	})
}

// qualify adds to the opening of the valid arms s which arms it describes, and what happened to the others.
func (all invalidArms) qualify(s *model.Study, o Opening) Opening {
	if len(all.arms) == 0 {
		return o
	}

	if compared := slices.DeleteFunc(slices.Clone(s.Arms), (*model.Arm).Baseline); len(compared) == 1 {
		o.Title = s.Sentence(format.Arm(compared[0].Label)) + ": " + o.Title
	}
	o.Title = all.after(o.Title)

	if len(s.Arms) == 1 { // with several arms, each value has its label
		o.Numbers = slices.Clone(o.Numbers)
		for i, n := range o.Numbers {
			o.Numbers[i].Name = n.Name + " (" + format.Arm(s.Arms[0].Label) + ")"
		}
	}
	return o
}

// after appends to a title which arms are invalid.
func (all invalidArms) after(title string) string {
	if len(all.arms) == 0 {
		return title
	}
	return title + "; " + all.clause()
}

// diagnosis names the only valid arm before its diagnosis, which would otherwise seem to explain the invalid arms.
func (all invalidArms) diagnosis(s *model.Study, text string) string {
	if len(all.arms) == 0 || len(s.Arms) > 1 || text == "" {
		return text
	}
	return s.Sentence(format.Arm(s.Arms[0].Label)) + ": " + text
}

// clause names the arms, and their failure if they have the same.
func (all invalidArms) clause() string {
	text := format.Named(all.labels(), "arm") + " are invalid"
	if len(all.arms) == 1 {
		text = all.arms[0].label + " is invalid"
	}

	first := all.arms[0].failures()
	if first == "" || slices.ContainsFunc(all.arms, func(a invalidArm) bool { return a.failures() != first }) {
		return text
	}
	return text + " (" + first + ")"
}

func (a invalidArm) failures() string {
	if a.overloaded {
		return strings.Join(format.Distinct("overloaded at times", failure(a.reason)), ", ")
	}
	return failure(a.reason)
}

// failure summarizes an invalid finding for a title. It returns "" if only the finding's message explains it.
func failure(f result.Finding) string {
	switch f.Code {
	case finding.GeneratorLate, finding.GeneratorPaused, finding.LateSends:
		return "late load generator"
	case finding.WireLate, finding.WireSlow, finding.WireLoss:
		return "inaccurate network lab"
	case finding.DiskFull:
		return "full disk"
	case finding.NothingMeasured:
		return "nothing measured"
	}
	if f.Noise() {
		return "disturbed by the host"
	}

	switch f.Code {
	case finding.LatencyDrift:
		return "latency not steady"
	case finding.RateNotAchieved:
		return "rate not achieved"
	case finding.NotAcknowledged, finding.NoneAcknowledged:
		return "unacknowledged operations"
	case finding.ClosedLoopStalled:
		return "stalled"
	case finding.NoFailover:
		return "no failover"
	case finding.NotRecovered, finding.NotSettled, finding.SearchNotSettled, finding.SafetyStopped:
		return "no recovery"
	}
	return ""
}

// reasons lists the invalid findings, and the advice for them.
func (all invalidArms) reasons() []string {
	lines := findings(all.stored, result.SeverityInvalid, result.SeverityOverload)
	for i := range lines {
		lines[i] = strings.ReplaceAll(lines[i], invalidMark, "")
	}
	return append(lines, withAdvice(all.stored, "Do not quote the numbers of "+format.Named(all.labels(), "arm")+"."))
}

// caveats gives the reason of each arm.
func (all invalidArms) caveats() (caveats Caveats) {
	for _, a := range all.arms {
		caveats = append(caveats, Caveat{
			Rank:   RankFailure,
			Code:   a.reason.Code,
			Text:   sentence("INVALID: “" + a.label + "”, " + all.stored.Hosts.Named(a.reason.String())),
			Detail: analysis.Advice(&all.stored.Summary, a.reason),
		})
	}
	return caveats
}

// section shows the invalid arms next to the valid ones, to help find the cause. shown holds the charts of
// the valid arms, which keep their names.
func (all invalidArms) section(c Chapter, shown []page.Block) page.Section {
	charts := Present(c.Charts...)
	eachFigureIn(charts, func(f *page.Figure) {
		if _, taken := Figure(page.Document{First: shown}, f.Name); taken {
			f.Name += "-all-arms"
		}
	})

	var tables []*table.Table
	for _, t := range c.Tables {
		if !t.Empty() { // the table of the valid arms has the same caption
			withInvalid := *t
			withInvalid.Caption += " Invalid arms are included."
			tables = append(tables, &withInvalid)
		}
	}

	return page.Section{
		ID:    "invalid-arms",
		Title: "Invalid arms",
		Blocks: slices.Concat([]page.Block{
			List(all.reasons()...),
			page.Paragraph("From here on, tables and charts include the invalid arms, to help find the cause."),
		}, Tables(tables...), charts),
	}
}

// detailSections returns the sections of a chapter. If it has invalid arms, they are included, and no chart states a
// finding.
func (all invalidArms) detailSections(c Chapter, shown []page.Block) []page.Section {
	if len(all.arms) == 0 {
		return c.Sections
	}

	sections := append([]page.Section{all.section(c, shown)}, c.Sections...)
	eachFigureOf(sections, func(f *page.Figure) { f.Finding = "" })
	return sections
}
