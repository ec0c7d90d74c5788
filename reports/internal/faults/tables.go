package faults

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/stages"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/table"
)

func errorsOf(trials []result.Trial) (n int64) {
	for _, t := range trials {
		n += t.Failed + t.Unknown + t.Shed
	}
	return n
}

// hasReadOutages reports whether the load of any trial had both reads and writes.
func (s *Trials) hasReadOutages() bool {
	return slices.ContainsFunc(s.Result.Trials, func(t result.Trial) bool { return t.ReadOutageMs > 0 })
}

// Headline returns a table of the outages by fault kind and arm, including the fault-free control.
func (s *Trials) Headline() *table.Table {
	caption := "Outages, as geometric means of the trials. An outage is the longest time without an acknowledged " +
		"write. The control without a fault, noop, has its median."
	columns := []string{"fault", "trials", "outage", "range", "errors"}
	if s.hasReadOutages() {
		caption += " A read outage is the longest time without a successful read."
		columns = append(columns, "read outage")
	}

	t := s.Table(caption, 1, columns...)
	for _, kind := range append(slices.Clone(s.Kinds), faultkind.NoOp) {
		name := table.Of(kind)
		for _, a := range s.Arms {
			trials := a.AllTrials()[kind]
			var outages []float64
			for _, trial := range trials {
				if trial.NoFailoverMs <= 0 {
					outages = append(outages, trial.OutageMs)
				}
			}

			outage := lookup.Cell(s.value(a, metric.Outage, kind))
			if kind == faultkind.NoOp {
				outage = model.Marked(format.Maybe(model.Median(outages), format.Milliseconds), a.OutageBounded(kind, .5))
			}

			boundedEnd := a.OutageBounded(kind, 0) || a.OutageBounded(kind, 1)
			span := model.Marked(format.Over(outages, format.Milliseconds), boundedEnd)
			if n := noFailover(a, kind); n != nil {
				outage = table.Cell{Text: fmt.Sprintf("%s in %s", n, format.Plural(n.Trials, "trial")), Tone: table.Bad}
				span.Text = "other trials: " + span.Text
			} else if kind != faultkind.NoOp {
				name.Href = "#" + kind
			}

			if len(trials) > 0 {
				reads := lookup.Cell(s.value(a, metric.ReadOutage, kind))
				a.Row(t, []table.Cell{
					name, format.Count(len(trials)), outage, span, format.Count(errorsOf(trials)), reads,
				}[:len(columns)]...)
			}
		}
	}

	return t
}

func (s *Trials) outageTable(kind string) *table.Table {
	t := s.Table("Cost of "+kind+": the distribution of the outage, geometric means of the leaderless time and the "+
		"latency debt, and the errors of all trials.", 0,
		"median outage [95% CI]", "outage p95", "leaderless", "latency debt", "failed", "unknown", "shed")
	for _, a := range s.Arms {
		var sum result.Trial
		for _, trial := range a.Trials[kind] {
			sum.Failed += trial.Failed
			sum.Unknown += trial.Unknown
			sum.Shed += trial.Shed
		}

		outages := a.Outages(kind)
		p95 := format.TooFew(len(outages), .95)
		if ms, ok := outages.Quantile(.95); ok {
			p95 = model.Marked(format.Ms(ms), a.OutageBounded(kind, .95))
		}

		median := model.Marked(format.Observed(outages), a.OutageBounded(kind, .5))
		leaderless := lookup.Cell(s.value(a, metric.Leaderless, kind))
		if len(outages) > 0 {
			a.Row(t, median, p95, leaderless, lookup.Cell(s.value(a, metric.LatencyDebt, kind)),
				format.Count(sum.Failed), format.Count(sum.Unknown), format.Count(sum.Shed))
		}
	}

	return t
}

func summaryOf(a *model.Arm, kind string) result.FaultSummary {
	if i := slices.IndexFunc(a.Faults, func(f result.FaultSummary) bool { return f.Kind == kind }); i >= 0 {
		return a.Faults[i]
	}
	return result.FaultSummary{}
}

// duringTable shows the response times of the operations that were scheduled while a fault was active.
func (s *Trials) duringTable(kind string) *table.Table {
	t := s.Table("Response time while "+kind+" lasted, all trials pooled.", 0,
		"offered", "achieved", "errors", "n", "p50", "p90", "p99", "p99.9", "max")
	for _, a := range s.Arms {
		if u := summaryOf(a, kind).Under; u != nil {
			a.Row(t, append([]table.Cell{
				format.RateCell(u.OfferedPerS), format.RateCell(u.AchievedPerS), format.Count(u.Failed + u.Unknown + u.Shed),
			}, steady.Quantiles(a, u.ResponseUs)...)...)
		}
	}
	return t
}

func (s *Trials) duringOperations(kind string) *table.Table {
	t := steady.OperationTable(s.Study, "Response time while "+kind+" lasted, by operation.")
	for _, a := range s.Arms {
		if u := summaryOf(a, kind).Under; u != nil {
			steady.OperationRows(t, a, u.ReadResponseUs, u.WriteResponseUs)
		}
	}
	return t
}

func (s *Trials) duringStages(kind string) *table.Table {
	return stages.Table(s.Study, "Time from the proposal to each step at the affected leader during "+kind+".",
		func(a *model.Arm) map[string]result.Quantiles { return summaryOf(a, kind).UnderStagesUs })
}

func trialID(a *model.Arm, t result.Trial) string {
	return fmt.Sprintf("%s-%s-%d", format.Slug(t.Kind), format.Slug(a.Label)+a.Suffix, t.Trial)
}

func outageText(t result.Trial) string {
	if t.NoFailoverMs > 0 {
		return result.NoFailover{WithinMs: t.NoFailoverMs}.String()
	}
	return model.IdleMark(t.OutageMs, t.OutageIdleMs) + format.Milliseconds(t.OutageMs)
}

// trialText formats the outage of a trial, followed by the phases of its failover. If the outage is another gap, it
// says when that began.
func trialText(t result.Trial) string {
	text := outageText(t)
	if t.NoFailoverMs > 0 {
		return text
	}

	switch from := t.OutageFromUs(); {
	case from <= t.InjectUs || (t.Interrupted() && t.OutageIsFirstGap()):
	case t.HealUs > t.InjectUs && from >= t.HealUs:
		text += ", " + format.Duration(float64(from-t.HealUs)) + " after the healing"
	default:
		text += ", " + format.Duration(float64(from-t.InjectUs)) + " after the fault"
	}

	parts := failoverParts(t)
	if len(parts) == 0 {
		return text
	}
	if t.FirstGapMs() > 0 && !t.OutageIsFirstGap() {
		text += "; the failover took " + format.Milliseconds(t.FirstGapMs())
	}
	return text + " (" + strings.Join(parts, ", ") + ")"
}

// failoverParts lists the phases of a trial's failover, and what makes them add up to its gap: the phases start with
// the fault, and the gap with the last acknowledgement.
func failoverParts(t result.Trial) (parts []string) {
	all := phasesOf(t.Kind)
	if len(all) <= stackedPhases {
		return nil
	}

	rest := t.FirstGapMs()
	for _, p := range all[:stackedPhases] {
		if ms, ok := t.PhasesMs()[p.name]; ok {
			parts = append(parts, p.title+" "+format.Milliseconds(ms))
			rest -= ms
		}
	}

	const negligibleShare = 0.005 // three digits do not show it
	switch {
	case len(parts) == 0 || t.FirstGapMs() == 0 || math.Abs(rest) < negligibleShare*t.FirstGapMs():
		return parts
	case rest < 0:
		return append(parts, "minus "+format.Milliseconds(-rest)+" until the last ack")
	case len(parts) < stackedPhases:
		return append(parts, "other "+format.Milliseconds(rest))
	default:
		return slices.Insert(parts, 0, format.Milliseconds(rest)+" since the last ack")
	}
}

func (s *Trials) trialsTable(kind string) *table.Table {
	t := s.Table("Trials of "+kind+".", 0, "trial", "node", "at", "recovery time", "outage")
	t.Columns[5].Text = true
	for _, a := range s.Arms {
		for _, trial := range a.AllTrials()[kind] {
			t.IDs = append(t.IDs, trialID(a, trial))
			text := trialText(trial)
			if trial.ReadOutageMs > 0 {
				text += "; read outage " + model.IdleMark(trial.ReadOutageMs, trial.ReadOutageIdleMs) +
					format.Milliseconds(trial.ReadOutageMs)
			}
			if trial.StallMs > 0 {
				text += "; later a stall of " + format.Milliseconds(trial.StallMs)
			}
			a.Row(t, format.Count(trial.Trial), table.Ofn("%d", trial.Node),
				table.Ofn("%.2f s", float64(trial.CommandUs)/1e6), recoveryCell(recoveryUs(s.Study, trial), trial),
				table.Of(text))
		}
	}
	return t
}
