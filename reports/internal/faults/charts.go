package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// electionTimeout returns the election timeout range in milliseconds, or zeros if the range differs between arms.
func (s *Trials) electionTimeout() (low, high float64) {
	for i, a := range s.Arms {
		l := model.ElectionMin(a.Config)
		h := model.ElectionMax(a.Config)
		if i > 0 && (l != low || h != high) {
			return 0, 0
		}
		low = l
		high = h
	}
	return low, high
}

// outages returns the outage of each of an arm's trials in milliseconds, as the result's table counts it.
func (s *Trials) outages(a *model.Arm, kind string) stat.Sample {
	if a.Censored[kind] == nil { // the table has these too, except for the control
		return a.Outages(kind)
	}

	var ms []float64
	for _, us := range s.value(a, metric.Outage, kind).PerRun {
		ms = append(ms, us/1e3)
	}
	return stat.Sorted(ms)
}

// boundsNote returns a sentence with a leading space for each reason why the outage of a fault kind is only a bound.
func (s *Trials) boundsNote(kinds ...string) string {
	var sentences []string
	for _, kind := range kinds {
		for _, a := range s.Arms {
			if v := s.value(a, metric.Outage, kind); v.Bound != result.Exact {
				sentences = append(sentences, " An outage is only a bound, because "+v.Cause.Reason()+".")
			}
		}
	}
	return strings.Join(format.Distinct(sentences...), "")
}

// outagesFigure plots the outage of every trial of one fault kind.
func (s *Trials) outagesFigure(kind string) page.Block {
	var rows []plot.WaitRow
	var all []float64
	for _, a := range s.Arms {
		row := plot.WaitRow{Label: a.Label, Value: s.value(a, metric.Outage, kind)}
		for _, t := range a.Trials[kind] {
			row.Waits = append(row.Waits, plot.Wait{
				Ms:   t.OutageMs,
				Href: "#" + trialID(a, t),
				Text: fmt.Sprintf("%s, trial %d: %s", format.Arm(a.Label), t.Trial, trialText(t)),
				AtS:  float64(t.CommandUs) / 1e6,
				Arm:  a.Label,
			})
		}

		for _, t := range a.Censored[kind] { // these trials have no rows to link to
			wait := plot.Wait{Ms: t.OutageMs}
			if t.NoFailoverMs > 0 {
				wait = plot.Wait{Ms: t.NoFailoverMs, Bound: result.AtLeast}
			}
			row.Waits = append(row.Waits, wait)
		}

		all = append(all, s.outages(a, kind)...)
		if len(row.Waits) > 0 {
			rows = append(rows, row)
		}
	}

	caption := "A dot is the outage of one trial, and the tick is the " + lookup.Mean(s.Study) +
		". Select a dot to see that trial."
	caption += s.boundsNote(kind)

	bounded := ""
	if s.boundsNote(kind) != "" {
		bounded = ", including bounds"
	}

	band := plot.Band{Label: "election timeout"}
	waits := slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return waitsForTimeout(a, kind) })
	if low, high := s.electionTimeout(); waits && high > 0 {
		band.Low = low
		band.High = high
		caption += " The band is the range of the randomized election timeout. It counts from the last message of the " +
			"leader, so an outage can be shorter."
	}

	return page.Figure{
		Figure:  plot.WaitDots("waits-"+format.Slug(kind), "Outage of each trial of "+kind, band, rows),
		Caption: caption,
		Finding: fmt.Sprintf("Outages in %s: %s", format.Plural(len(all), "trial"),
			format.Span(format.TimeMs(slices.Min(all)), " to ", format.TimeMs(slices.Max(all)))) + bounded,
	}
}

// kindsFigure plots the outage of every trial of every fault kind, including the fault-free control.
func (s *Trials) kindsFigure() page.Block {
	var arms []string
	for _, a := range s.Arms {
		arms = append(arms, a.Label)
	}

	var rows []plot.FaultRow
	for _, kind := range append([]string{faultkind.NoOp}, s.Kinds...) {
		row := plot.FaultRow{Kind: kind, Control: kind == faultkind.NoOp}
		for _, a := range s.Arms {
			row.Outages = append(row.Outages, s.outages(a, kind))
			row.Values = append(row.Values, s.value(a, metric.Outage, kind))
		}
		rows = append(rows, row)
	}

	least, _ := s.electionTimeout()
	return page.Figure{
		Figure: plot.FaultDots("outages-by-fault", arms, rows, least),
		Caption: "A dot is the outage of one trial. Fault types are sorted by their median, with the number of trials in " +
			"parentheses. The row without a fault is the control." + s.boundsNote(s.Kinds...),
	}
}

func (s *Trials) cdfFigure(kind string) page.Block {
	var arms []plot.CDFArm
	var control []float64
	for _, a := range s.Arms {
		if outages := s.outages(a, kind); len(outages) > 0 {
			arms = append(arms, plot.CDFArm{Label: a.Label, Outages: outages, Bound: s.value(a, metric.Outage, kind).Bound})
		}
		control = append(control, a.Outages(faultkind.NoOp)...)
	}

	if len(arms) == 0 || faultkind.Survived(kind) {
		return nil
	}
	if len(control) > 0 {
		arms = append(arms, plot.CDFArm{Label: "no fault", Outages: stat.Sorted(control), Control: true})
	}

	least, _ := s.electionTimeout()
	if !electionBounds(kind) {
		least = 0
	}

	return page.Figure{
		Figure: plot.OutageCDF("outage-cdf-"+format.Slug(kind), kind, arms, least),
		Caption: "Cumulative distribution of the outage; further left is better. The pale band is the 95% " +
			"Dvoretzky-Kiefer-Wolfowitz confidence band." + s.boundsNote(kind),
	}
}

// scatterFigure draws the operations around the worst trial of each arm.
func (s *Trials) scatterFigure(kind string) page.Block {
	var panels []plot.ScatterPanel
	for _, a := range s.Arms {
		var worst *watched
		for _, w := range s.watchedOf(kind) {
			if w.arm == a && (worst == nil || w.trial.OutageMs > worst.trial.OutageMs) {
				worst = w
			}
		}
		if worst != nil && len(worst.ops) > 0 && s.aligned[a][kind] != nil {
			panels = append(panels, s.scatterPanel(a, worst))
		}
	}

	return page.Figure{
		Figure: plot.ResponseScatter("scatter-"+format.Slug(kind), kind, panels),
		Apart:  true,
		Caption: fmt.Sprintf("The operations of each arm's longest outage, at most %d per panel. An operation that was due "+
			"early in the outage waited longest.", watchedOpsMax),
	}
}

func (s *Trials) scatterPanel(a *model.Arm, w *watched) plot.ScatterPanel {
	t := w.trial
	e := s.aligned[a][t.Kind]
	ms := func(us int64) float64 { return float64(us-t.InjectUs) / 1e3 }
	panel := plot.ScatterPanel{
		Label:  fmt.Sprintf("%s, trial %d, outage %s", a.Label, t.Trial, outageText(t)),
		FromMs: -beforeFault / 1e3,
		ToMs:   float64(int64(e.bins)*e.bin-beforeFault) / 1e3,
	}

	if kindOf(t.Kind).Lasts() && t.HealUs > t.InjectUs {
		panel.BrokenMs = ms(t.HealUs)
	}

	for i := range w.ops {
		op := &w.ops[i]
		if due := ms(op.IntendedUs); due >= panel.FromMs && due < panel.ToMs {
			panel.Points = append(panel.Points, plot.ScatterPoint{DueMs: due, TookUs: model.GaveUp(op), Outcome: op.Outcome})
		}
	}

	for _, lane := range s.Lanes(a) {
		lane.FromS = lane.FromS*1e3 - float64(t.InjectUs)/1e3
		lane.ToS = lane.ToS*1e3 - float64(t.InjectUs)/1e3
		if lane.ToS > panel.FromMs && lane.FromS < panel.ToMs {
			panel.Lanes = append(panel.Lanes, lane)
		}
	}
	return panel
}

// stepsFigure draws a space-time diagram of the trial with the median outage, up to the recovery.
func (s *Trials) stepsFigure(kind string) page.Block {
	all := s.watchedOf(kind)
	i := slices.IndexFunc(all, func(w *watched) bool { return w.rank == medianRank })
	if i < 0 || !s.hasDiagrams(kind) {
		return nil
	}
	w := all[i]
	d := s.spaceTime(w)
	d.Name = "steps-" + format.Slug(kind)
	if end := float64(w.trial.RecoverUs-w.trial.InjectUs)/1e3 + 10; w.trial.RecoverUs >= 0 && end < d.To {
		d.To = end
		d.Marks = slices.DeleteFunc(d.Marks, func(m plot.SpaceMark) bool { return m.At > end })
	}
	return layout.Titled(diagram(w, d), "The median trial with "+format.Arm(w.arm.Label)+", step by step: "+
		trialText(w.trial))
}

func (s *Trials) hasDiagrams(kind string) bool {
	return len(s.Events) > 0 && !faultkind.Survived(kind) && !s.Foreign()
}

// spaceTimeFigures draws space-time diagrams of the worst and the median trial of a fault kind. It omits the median
// trial if the top of the report already shows it.
func (s *Trials) spaceTimeFigures(kind string) (blocks []page.Block) {
	for _, w := range s.watchedOf(kind) {
		if s.hasDiagrams(kind) && w.rank != "" && (w.rank != medianRank || len(s.Kinds) > 1) {
			f := diagram(w, s.spaceTime(w))
			f.Apart = len(s.Kinds) > 1
			blocks = append(blocks, f)
		}
	}
	return blocks
}

func diagram(w *watched, d plot.SpaceTime) page.Figure {
	caption := fmt.Sprintf("Trial %d of %s, from the nodes' events. Time runs downwards. A line's color is the node's "+
		"term and its width the role. Green marks are responses to clients.", w.trial.Trial, w.arm.Label)
	if us := w.trial.ClockBoundUs; us > 0 {
		caption += " Each node's timestamps may be off by up to " + format.Duration(float64(us)) + "."
	}
	return page.Figure{Figure: plot.SpaceTimeDiagram(d), Caption: caption}
}
