package faults

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/frame"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Opening is what trials found.
func (s *Trials) Opening(percentiles page.Block) frame.Opening {
	kinds := s.tried()
	o := frame.Opening{Title: s.title(kinds), Next: []page.Block{percentiles}}
	tail := page.Number{Name: steady.Condition(s.Study, "Without a failure") + ", 99 of 100 requests within"}
	tail.Value = frame.OfArms(s.Study, func(a *study.Arm) *float64 {
		if a.Steady == nil {
			return nil
		}
		return a.Steady.ResponseUs.P99
	}, frame.TwoDigits)
	if longest, ok := s.LongestNumber(); ok {
		o.Numbers = append(o.Numbers, longest)
	}
	if tail.Value != "" {
		o.Numbers = append(o.Numbers, tail)
	}
	if lost, ok := frame.LostNumber(s.Study); ok {
		o.Numbers, o.Safe = append(o.Numbers, lost), true
	}
	if len(kinds) == 1 {
		kind := kinds[0]
		o.Lead = []string{s.whySentence(kind), s.differenceSentence(kind)}
		if slices.ContainsFunc(s.Arms, study.Hints) {
			o.Lead = append(o.Lead, hintsMean)
		}
		o.Figures = append(o.Figures, s.waitsFigure(kind))
		o.Next = []page.Block{s.stepsFigure(kind), percentiles}
	} else if len(kinds) > 1 {
		o.Lead = []string{s.typicalSentence(kinds)}
		o.Figures = append(o.Figures, frame.Titled(s.gapsFigure(), s.gapsFinding(kinds)))
	}
	if len(kinds) == 0 {
		o.Figures, o.Next = []page.Block{steady.RunsFigure(s.Study)}, []page.Block{percentiles}
	}
	if title := s.noFailoverTitle(); title != "" {
		o.Title, o.Lead = title, []string{noFailoverMeans}
		o.Figures = append([]page.Block{page.Table{Table: s.noFailoverTable(s.Kinds...)}}, o.Figures...)
	}
	o.Figures = append(o.Figures, s.slowestFigure())
	return o
}

// hintsMean is what a reader has to know of a setting that decides how long clients wait.
const hintsMean = "With hints, a follower that loses its connection to the leader stands for election at once; the " +
	"setting is off by default."

// typicalSentence sets the waits after faults beside those where nothing was broken.
func (s *Trials) typicalSentence(kinds []string) string {
	calm := s.waits(result.KindNoOp)
	if len(calm) == 0 {
		return ""
	}
	longest := 0.0
	for _, kind := range kinds {
		for _, w := range s.waits(kind) {
			longest = max(longest, w.middle)
		}
	}
	return fmt.Sprintf("The typical wait is at most %s, and %s where nothing is broken.", frame.TwoDigits(1e3*longest),
		frame.TwoDigits(1e3*calm[len(calm)-1].middle))
}

// whySentence says how much of the wait is a setting. Nodes that take broken connections as hints do not wait for it.
func (s *Trials) whySentence(kind string) string {
	if !electionBounds(kind) || s.unnoticed(kind) {
		return ""
	}
	detect, all, where := 0.0, 0.0, ""
	for _, a := range s.Arms {
		if study.Hints(a) {
			where = "Without hints, "
			continue
		}
		for _, t := range a.Trials[kind] {
			if ms, ok := t.PhasesMs()[result.PhaseDetect]; ok {
				detect, all = detect+min(ms, t.OutageMs), all+t.OutageMs
			}
		}
	}
	if all == 0 {
		return ""
	}
	share := 100 * detect / all
	switch {
	case share >= 85:
		return show.Titled(fmt.Sprintf("%snearly all of it (%.0f %%) is the election timeout, a setting.", where, share))
	case share >= 50:
		return show.Titled(fmt.Sprintf("%smost of it (%.0f %%) is the election timeout, a setting.", where, share))
	default:
		return show.Titled(fmt.Sprintf("%sthe election timeout, a setting, is %.0f %% of it.", where, share))
	}
}

// differenceSentence says what the arms differ in, unless the title does, or that no difference was detected.
func (s *Trials) differenceSentence(kind string) string {
	all := s.waits(kind)
	if len(all) < 2 {
		return ""
	}
	short, long, many := all[0], all[len(all)-1], kindOf(kind).One+"s"
	switch differ := apart(all); {
	case differ && len(all) == 2 && (short.text() == long.text() || s.unnoticed(kind)):
		return fmt.Sprintf("%s clients wait longer than %s: %s, not %s.", show.Titled(show.With(long.arm.Label)),
			show.Beside(short.arm.Label, long.arm.Label), show.Milliseconds(long.middle), show.Milliseconds(short.middle))
	case differ:
		return ""
	case len(all) == 2:
		var names []string
		for _, a := range s.Arms { // in the order that all pages have
			if len(a.Trials[kind]) > 0 {
				names = append(names, show.Arm(a.Label))
			}
		}
		return fmt.Sprintf("No significant difference was detected between %s in %s %s each.",
			strings.Join(names, " and "), s.trialsCount(kind), many)
	default:
		return fmt.Sprintf("No significant difference was detected between the %d settings.", len(all))
	}
}

// LongestNumber is the longest wait of all trials; not ok when nothing was broken, or if only a lower bound is known.
func (s *Trials) LongestNumber() (page.Number, bool) {
	if s.noFailoverTitle() != "" {
		return page.Number{}, false
	}
	kinds := s.tried()
	var longest study.Told
	trials := 0
	for _, kind := range kinds {
		for _, w := range s.waits(kind) {
			trials += len(w.of)
			if ms := w.of[len(w.of)-1]; ms > longest.Value {
				longest = study.Told{Who: w.arm.Label, Value: ms, Text: show.Milliseconds(ms)}
			}
		}
	}
	value := "*" + longest.Text + "*"
	if len(s.Arms) > 1 {
		value = frame.Values([]study.Told{longest})
	}
	one := "fault"
	if len(kinds) == 1 {
		one = kindOf(kinds[0]).One
	}
	if trials != 1 {
		one += "s"
	}
	return page.Number{Name: fmt.Sprintf("Longest wait in %d %s", trials, one), Value: value}, trials > 0
}

// waitsFigure shows every trial of a kind beside the election timeout.
func (s *Trials) waitsFigure(kind string) page.Block {
	var rows []plot.WaitRow
	band := plot.Band{Label: "election timeout"}
	order, one := kindOf(kind).Order, kindOf(kind).One
	for _, a := range s.Arms {
		row := plot.WaitRow{Label: show.Arm(a.Label)}
		for _, t := range a.Trials[kind] {
			row.Waits = append(row.Waits, plot.Wait{Ms: t.OutageMs, Link: plot.Link{
				Href: "#" + trialID(a, t), Text: fmt.Sprintf("%s, %s %d: %s", row.Label, one, t.Trial, trialText(kind, t)),
				AtS: float64(t.CommandUs) / 1e6, Arm: row.Label,
			}})
		}
		if len(row.Waits) > 0 {
			rows = append(rows, row)
		}
		if low, high := study.ElectionMin(a.Config), study.ElectionMax(a.Config); electionBounds(kind) && high > 0 {
			if band.High > 0 && (band.Low != low || band.High != high) {
				band = plot.Band{Low: -1, High: -1} // they differ
			} else if band.Low >= 0 {
				band.Low, band.High = low, high
			}
		}
	}
	if len(rows) == 0 {
		return nil
	}
	if band.High < 0 {
		band = plot.Band{}
	}
	how := "A dot is one " + one + ": how long no client got an answer. The tick is the median. A dot leads to what " +
		"happened."
	if band.High > 0 {
		how += fmt.Sprintf(" Shaded is the time after which a follower stands for election, drawn at random from %s "+
			"each time. It counts from the last sign of life, which is up to a heartbeat older than the fault.",
			show.Span(show.Milliseconds(band.Low), " to ", show.Milliseconds(band.High)))
	}
	return page.Figure{
		Figure:  plot.WaitDots("waits-"+show.Slug(kind), order+": how long clients waited", band, rows),
		Finding: s.waitsFinding(kind),
		Caption: "The longest time without an acknowledgement, from the order of the fault to the end of its trial.",
		How:     how, Not: "How long a wait can become: the longest one seen is no upper bound.",
	}
}

// waitsFinding is from where to where the waits of all trials were. What hardly anybody noticed has cost nothing.
func (s *Trials) waitsFinding(kind string) string {
	var all []float64
	for _, w := range s.waits(kind) {
		all = append(all, w.of...)
	}
	one, least, most := kindOf(kind).One, show.Milliseconds(slices.Min(all)), show.Milliseconds(slices.Max(all))
	switch {
	case s.unnoticed(kind):
		return fmt.Sprintf("Around no %s did clients wait longer than %s", one, most)
	case least == most:
		return fmt.Sprintf("Every %s cost clients %s", one, most)
	default:
		return fmt.Sprintf("Every %s cost clients between %s", one, show.Span(least, " and ", most))
	}
}

// stepsFigure shows the median trial step by step, until clients were served as before.
func (s *Trials) stepsFigure(kind string) page.Block {
	all := s.watchedOf(kind)
	i := slices.IndexFunc(all, func(w *watched) bool { return w.rank == medianRank })
	if i < 0 || len(s.Events) == 0 || result.Survived(kind) || s.OfService() {
		return nil
	}
	w := all[i]
	d := s.spaceTime(w)
	d.Name = "steps-" + show.Slug(kind)
	if end := float64(w.trial.RecoverUs-w.trial.InjectUs)/1e3 + 10; w.trial.RecoverUs >= 0 && end < d.To {
		d.To = end
		d.Marks = slices.DeleteFunc(d.Marks, func(m plot.SpaceMark) bool { return m.At > end })
	}
	median, of := "The median "+kindOf(kind).One, "all trials"
	if apart(s.waits(kind)) {
		with := " " + show.With(w.arm.Label)
		median, of = median+with, "the trials"+with
	}
	return page.Figure{
		Figure:  plot.SpaceTimeDiagram(d),
		Finding: median + ", step by step: " + trialText(kind, w.trial),
		Caption: fmt.Sprintf("Trial %d of %s: what each node was, from the nodes' own events, and when clients were "+
			"answered, in milliseconds after the fault took effect. Of %s half had a shorter wait.", w.trial.Trial,
			show.Arm(w.arm.Label), of),
		How: "Time goes down, and what lies between two events is shortened. A line's colour is the node's term, its width " +
			"its role: wide is the leader, a dashed grey line a node that is down. Where the green marks stop, nobody was " +
			"answered.",
		Not: "Messages, and how likely such a course is: it is one trial.",
	}
}

func trialID(a *study.Arm, t result.Trial) string {
	return fmt.Sprintf("%s-%s-%d", show.Slug(t.Kind), show.Slug(a.Label), t.Trial)
}

// trialText says in a sentence how a trial went.
func trialText(kind string, t result.Trial) string {
	text := show.Milliseconds(t.OutageMs) + " without an answer"
	phases := t.PhasesMs()
	var parts []string
	for _, p := range []struct{ name, text string }{
		{result.PhaseDetect, "until it was noticed"}, {result.PhaseElect, "to elect a leader"},
		{result.PhaseFirstCommit, "to its first commit"}, {result.PhaseClient, "to the first answer"},
	} {
		if ms, ok := phases[p.name]; ok && !result.Survived(kind) {
			parts = append(parts, show.Milliseconds(ms)+" "+p.text)
		}
	}
	if len(parts) > 0 {
		text += "; " + strings.Join(parts, ", ")
	}
	return text
}

// slowestColumns are those of a timeline that can be zoomed.
const slowestColumns = 800

// slowestFigure is the run as a timeline.
func (s *Trials) slowestFigure() page.Block {
	arms := steady.TimelineArms(s.Study, slowestColumns)
	for i := range arms {
		arms[i].Label = show.Arm(arms[i].Label)
	}
	return page.Figure{
		Figure: plot.Slowest("slowest", "The slowest answer of each moment of the run", arms), Finding: s.slowestFinding(),
		Caption: "For each moment the slowest request that was answered then, counted from when it was meant to be sent.",
		How:     "A red mark is a fault. Drag over a part to see it larger; a click brings the whole run back.",
		Not:     "Requests that were never answered, and how many were slow.",
	}
}

// slowestFinding says how long requests took where nothing was broken, or still on its way back.
func (s *Trials) slowestFinding() string {
	calm, answered := s.slowestCalm()
	if calm == 0 {
		return ""
	}
	text := "no request took more than "
	if !answered {
		text = "no answer took more than "
	}
	text += frame.TwoDigits(calm)
	kinds := s.tried()
	switch {
	case s.noFailoverTitle() != "":
		return "Between the faults, " + text
	case len(kinds) == 0:
		return show.Titled(text)
	case len(kinds) == 1 && 1e3*s.waits(kinds[0])[0].of[0] > calm:
		return "Each spike is one " + kindOf(kinds[0]).One + "; with all well again, " + text
	default:
		return "Between the faults, with all well again, " + text
	}
}

// slowestCalm is the slowest answer outside of all trials, in microseconds, and whether all requests had one there.
func (s *Trials) slowestCalm() (us float64, answered bool) {
	answered = true
	for _, a := range s.Arms {
		busy := Struck(a)
		for _, b := range a.Bins {
			i, _ := slices.BinarySearchFunc(busy, b.StartUs, func(w study.Window, at int64) int { return cmp.Compare(w.To, at) })
			if i < len(busy) && b.StartUs+b.WidthUs >= busy[i].From {
				continue
			}
			answered = answered && b.Failed+b.Unknown+b.Shed == 0
			if b.P50Us >= 0 {
				us = max(us, float64(b.MaxUs))
			}
		}
	}
	return us, answered
}

// trialsTable lists what the dots lead to.
func (s *Trials) trialsTable(kind string) *table.Table {
	one := kindOf(kind).One
	t := &table.Table{Caption: "Each " + one + " by itself.", Columns: []table.Column{{Name: s.Calls.Axis, Text: true},
		{Name: "trial"}, {Name: "node"}, {Name: "at"}, {Name: "clients waited", Text: true}}}
	for _, a := range s.Arms {
		for _, trial := range a.Trials[kind] {
			t.IDs = append(t.IDs, trialID(a, trial))
			t.Add(table.Of(a.Label), table.Ofn("%d", trial.Trial), table.Ofn("%d", trial.Node),
				table.Ofn("%.2f s", float64(trial.CommandUs)/1e6), table.Of(trialText(kind, trial)))
		}
	}
	return t
}

// Struck returns the times in which trials went on, from the order of the fault to the end, the control left out.
func Struck(a *study.Arm) []study.Window {
	var windows []study.Window
	for kind, trials := range a.AllTrials() {
		for _, t := range trials {
			if kind != result.KindNoOp && t.CommandUs >= 0 && t.EndUs > t.CommandUs {
				windows = append(windows, study.Window{From: t.CommandUs, To: t.EndUs})
			}
		}
	}
	slices.SortFunc(windows, func(a, b study.Window) int { return cmp.Compare(a.From, b.From) })
	return windows
}
