package faults

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
)

// scatterFigure shows single operations around the worst trial of each arm.
func (s *Trials) scatterFigure(kind string) page.Block {
	var panels []plot.ScatterPanel
	cut := false
	for _, a := range s.Arms {
		var worst *watched
		for _, w := range s.watchedOf(kind) {
			if w.arm == a && (worst == nil || w.trial.OutageMs > worst.trial.OutageMs) {
				worst = w
			}
		}
		if worst == nil || len(worst.ops) == 0 || s.laid[a][kind] == nil {
			continue
		}
		cut = cut || worst.left > 0
		panels = append(panels, s.scatterPanel(a, worst))
	}
	note := ""
	if cut {
		note = fmt.Sprintf(" Only the first %d operations of a panel are shown.", watchedOpsMax)
	}
	return page.Figure{
		Figure: plot.ResponseScatter("scatter-"+show.Slug(kind), kind, panels),
		Caption: "Single operations of the trial with the longest outage of each arm, by their intended start. Where many " +
			"lie on the same spot, one dot stands for all of them; the data file has each." + note,
		How: "The line that falls from the upper left is the outage: an operation that was due early in it waited longest. " +
			"That sawtooth is right, for the clients did not stop asking. The strip says who led.",
		Not: "The other trials: see the distribution. An operation without an answer stands where its client learned " +
			"that there would be none, which is no response time.",
	}
}

func (s *Trials) scatterPanel(a *study.Arm, w *watched) plot.ScatterPanel {
	t := w.trial
	e := s.laid[a][t.Kind]
	ms := func(us int64) float64 { return float64(us-t.InjectUs) / 1e3 }
	panel := plot.ScatterPanel{
		Label:  fmt.Sprintf("%s, trial %d, outage %s", a.Label, t.Trial, show.Milliseconds(t.OutageMs)),
		FromMs: -beforeFault / 1e3, ToMs: float64(int64(e.bins)*e.bin-beforeFault) / 1e3,
	}
	if kindOf(t.Kind).Lasts() && t.HealUs > t.InjectUs {
		panel.BrokenMs = ms(t.HealUs)
	}
	for i := range w.ops {
		op := &w.ops[i]
		if due := ms(op.IntendedUs); due >= panel.FromMs && due < panel.ToMs {
			panel.Points = append(panel.Points, plot.ScatterPoint{DueMs: due, TookUs: study.GaveUp(op), Outcome: op.Outcome})
		}
	}
	for _, lane := range s.Lanes(a) {
		lane.FromS, lane.ToS = lane.FromS*1e3-float64(t.InjectUs)/1e3, lane.ToS*1e3-float64(t.InjectUs)/1e3
		if lane.ToS > panel.FromMs && lane.FromS < panel.ToMs {
			panel.Lanes = append(panel.Lanes, lane)
		}
	}
	return panel
}

// gapsFigure sets all kinds of faults beside each other; nil for a single one, which has its distribution.
func (s *Trials) gapsFigure() page.Block {
	if len(s.Kinds) < 2 {
		return nil
	}
	var arms []string
	least, same := 0.0, true
	for _, a := range s.Arms {
		arms = append(arms, a.Label)
		ms := study.ElectionMin(a.Config)
		same = same && (least == 0 || ms == least)
		least = ms
	}
	if !same {
		least = 0
	}
	var rows []plot.FaultRow
	for _, kind := range append([]string{result.KindNoOp}, s.Kinds...) {
		row := plot.FaultRow{Kind: kind, Control: kind == result.KindNoOp}
		for _, a := range s.Arms {
			row.Outages = append(row.Outages, a.Outages(kind))
		}
		rows = append(rows, row)
	}
	how := "A row that lies where nothing was broken costs the clients nothing. "
	if least > 0 {
		how += "Rows right of the dashed line had to wait for an election timeout; those between were handed over, or had " +
			"a leader at once. "
	}
	return page.Figure{
		Figure: plot.FaultDots("outages-by-fault", arms, rows, least),
		Caption: fmt.Sprintf("Every trial of all %d kinds of faults, and of those in which nothing was broken: the longest "+
			"time without an acknowledgement, as the clients saw it. Kinds are sorted by the median of all their trials; how "+
			"many these are is in brackets.", len(s.Kinds)),
		How: how + "Where the dots of two colours mix, the comparison is inconclusive.",
		Not: "How slow answers were that did come: see the section of each fault. Nor the course of an outage.",
	}
}

// successions returns, in milliseconds, how long it took from the last acknowledgement before the new leader's first
// commit to the first one after it: an orderly hand-over is shorter than the ordinary gaps of its trial, of which the
// outage is the longest.
func successions(a *study.Arm, kind string) stat.Sample {
	return a.Sample(kind, func(t *result.Trial) (float64, bool) {
		return float64(t.FirstAckUs-t.LastAckUs) / 1e3, t.CommitUs >= 0 && t.LastAckUs >= 0 && t.FirstAckUs >= 0
	})
}

// successionFinding says how long nobody answered because leadership changed hands in order.
func (s *Trials) successionFinding(kind string) string {
	if !result.HandsOver(kind) {
		return ""
	}
	var all []string
	for _, a := range s.Arms {
		took := successions(a, kind)
		if len(took) == 0 {
			continue
		}
		text := fmt.Sprintf("%s (%d trials)", show.MsRange(took).Text, len(took))
		if median, ok := took.Quantile(.5); ok {
			text = show.Milliseconds(median) + " at the median, " + text
		}
		if len(s.Arms) > 1 {
			text = a.Label + ": " + text
		}
		all = append(all, text)
	}
	if len(all) == 0 {
		return ""
	}
	return "From the last answer before the new leader committed to the first one after: " + strings.Join(all, "; ") + "."
}
