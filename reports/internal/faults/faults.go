package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/frame"
	"github.com/raftmark/raftmark/reports/internal/settings"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Trials are the trials of a result, in which something was broken.
type Trials struct {
	*study.Study
	laid     map[*study.Arm]map[string]*epoch // trials laid on each other, by kind
	watching []*watched                       // trials that are shown one by one
}

// Of lays the trials of each kind on each other and chooses those that are shown one by one. It takes the
// operations before anything is asked of it.
func Of(s *study.Study) *Trials {
	f := layTrials(s)
	f.watchOdd()
	return f
}

func layTrials(s *study.Study) *Trials {
	f := &Trials{Study: s, laid: map[*study.Arm]map[string]*epoch{}}
	for _, a := range s.Arms {
		f.laid[a] = map[string]*epoch{}
	}
	for _, kind := range s.Kinds {
		f.layOut(kind)
	}
	return f
}

// Take takes an operation into the trials around it.
func (s *Trials) Take(a *study.Arm, op *result.OpRow, response float64) {
	for _, w := range s.watching {
		if w.arm == a {
			w.add(op)
		}
	}
	for _, e := range s.laid[a] {
		e.add(op, response)
	}
}

// kindsOpenMax is up to how many kinds of faults have their figures in the open: of more, nobody would find the next
// one.
const kindsOpenMax = 3

// manyKinds says whether the page needs an overview before it goes through the faults one by one.
func (s *Trials) manyKinds() bool { return len(s.Kinds) > kindsOpenMax }

// Question is what trials ask.
func (s *Trials) Question() string {
	const question = "What latency does a commit have"
	if len(s.Kinds) == 0 {
		return question + "?"
	}
	do := " do"
	if len(s.Kinds) == 1 {
		do = " does"
	}
	return question + ", and what" + do + " " + show.Named(s.Kinds, "kinds of faults") + " do to it?"
}

// Headline are the outages; of many kinds each has a row, and the rest is in its section.
func (s *Trials) Headline() []*table.Table {
	if s.manyKinds() {
		return []*table.Table{s.noFailoverTable(s.Kinds...), s.kindsTable()}
	}
	return []*table.Table{s.noFailoverTable(s.Kinds...), s.outageHeadline(), s.underTable(s.Kinds...), s.restartTable()}
}

// Overview are the figures that matter: all kinds beside each other, and all trials of the first.
func (s *Trials) Overview() []page.Block {
	if len(s.Kinds) == 0 {
		return nil
	}
	return []page.Block{s.gapsFigure(), s.cdfFigure(s.Kinds[0]), s.overlayFigure(s.Kinds[0])}
}

// Quantities are the quantities of a map of two settings: the outage after each kind of fault that makes one.
func (s *Trials) Quantities() []settings.Quantity {
	var all []settings.Quantity
	for _, kind := range s.outageKinds() {
		all = append(all, settings.Quantity{Title: "outage after " + kind, Unit: plot.UnitMicroseconds,
			Of: func(a *study.Arm) []float64 {
				var us []float64
				for _, ms := range a.Outages(kind) {
					us = append(us, 1000*ms)
				}
				return us
			}})
	}
	return all
}

// Section has each kind of fault by itself, and the control.
func (s *Trials) Section() page.Section {
	section := page.Section{ID: "failures", Title: "Failures"}
	for i, kind := range s.Kinds {
		section.Sections = append(section.Sections, page.Section{ID: kind, Title: kind, Blocks: s.faultBlocks(kind, i == 0)})
	}
	if t := s.faultTable(result.KindNoOp); !t.Empty() {
		t.Caption = "The control: trials in which nothing was broken. The outage here is the longest ordinary gap."
		section.Sections = append(section.Sections, page.Section{ID: "noop", Title: "Nothing broken",
			Blocks: []page.Block{page.Table{Table: t}}})
	}
	if len(section.Sections) > 0 {
		leaderless := "Leaderless: from the fault to the new leader's first commit, as the nodes saw it."
		if s.OfService() {
			leaderless = "Leaderless time and the phases of a failover are not known: the servers do not tell them."
		}
		section.Blocks = []page.Block{page.List{Items: []string{
			"Outage: the longest time without an acknowledgement, as the clients saw it.", leaderless,
			"Debt: the sum over all operations of the time by which they exceeded the steady median, in operation-seconds.",
		}}}
	}
	return section
}

// faultBlocks are what was found of one kind of fault, its tables, and its figures. Those of the first kind that show
// all trials are among the figures that matter. Of many kinds only the findings and the outages are open.
func (s *Trials) faultBlocks(kind string, first bool) []page.Block {
	blocks := append(s.faultFindings(kind), page.Table{Table: s.noFailoverTable(kind)})
	if len(s.waits(kind)) == 0 && len(s.noFailoverFindings(kind)) > 0 {
		return blocks
	}
	blocks = append(blocks, page.Table{Table: s.faultTable(kind)})
	if kindOf(kind).Lasts() {
		blocks = append(blocks, page.Table{Table: s.underTable(kind)})
	}
	if kind == result.KindPowerLoss && s.manyKinds() {
		blocks = append(blocks, page.Table{Table: s.restartTable()})
	}
	details := []page.Block{page.Table{Table: s.phaseTable(kind)}, s.phaseMeanings(kind)}
	if kindOf(kind).Disk {
		details = append(details, s.underStages(kind)...)
	}
	if first {
		details = append(details, page.Paragraph("The distribution and the aligned overlay of "+kind+" are above."))
	} else {
		details = append(details, s.cdfFigure(kind), s.overlayFigure(kind))
	}
	if len(s.Kinds) == 1 {
		details = append(details, page.Table{Table: s.trialsTable(kind)})
	}
	single := append([]page.Block{s.scatterFigure(kind)}, s.spaceTimeFigures(kind)...)
	for i, b := range single {
		if f, ok := b.(page.Figure); ok {
			f.Apart = i == 0 || s.manyKinds() // the first has each operation
			single[i] = f
		}
	}
	details = frame.Present(append(append(details, s.phaseFigure(kind)), single...))
	if s.manyKinds() {
		details = []page.Block{page.Details{
			Summary: fmt.Sprintf("Phases and %d figures of %s", frame.CountFigures(details),
				kind), Figures: true, Blocks: details,
		}}
	}
	return frame.Present(append(blocks, details...))
}

// faultFindings are what a section of a fault begins with.
func (s *Trials) faultFindings(kind string) []page.Block {
	texts := []string{s.outageFinding(kind), s.successionFinding(kind), s.contestOf(kind), s.underFinding(kind)}
	texts = append(s.noFailoverFindings(kind), texts...)
	if kind == result.KindPowerLoss {
		texts = append(texts, s.RestartFinding())
	}
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	if len(texts) == 0 {
		return nil
	}
	return []page.Block{page.Finding(strings.Join(texts, " "))}
}

// contestOf compares the arms after a fault that takes the leader away.
func (s *Trials) contestOf(kind string) string {
	if result.Survived(kind) {
		return ""
	}
	return s.contestText([]string{kind})
}
