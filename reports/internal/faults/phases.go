package faults

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// phase is a stage of a fault trial, such as detection or election. [result.Trial.PhasesMs] returns its duration.
type phase struct{ name, title, meaning string }

// stackedPhases is the number of consecutive phases from a fault to the first acknowledged write.
const stackedPhases = 4

// phasesOf returns the phases that a trial of the given fault kind can have, in order.
func phasesOf(kind string) []phase {
	k := kindOf(kind)
	recovery := phase{result.PhaseRecover, "recover", "until latency is normal and the backlog is gone (5 ms steps)"}
	catchUp := phase{result.PhaseCatchUp, "catch up", "from the restart or healing until the nodes have caught up"}
	if k.Mixed {
		recovery.meaning = "from the end of the fault " + recovery.meaning
	} else if faultkind.Survived(kind) || k.Region {
		recovery.meaning += "; from the end of the fault, if the leader stayed and latency was high until then"
	}
	if faultkind.Survived(kind) || k.Mixed {
		return []phase{recovery, catchUp}
	}

	first := phase{result.PhaseDetect, "detect", "from the fault until a follower campaigns"}
	switch {
	case k.All:
		first = phase{result.PhaseRestart, "restart", "from the start command to the first election timeout"}
	case k.Orderly:
		first.title = "prepare"
		first.meaning = "from the command until the leader tells its successor to campaign"
	case k.Disk:
		first.meaning = "from the fault until the leader detects the stalled disk"
	}

	phases := []phase{
		first, {result.PhaseElect, "elect", "until a lasting leader is elected"},
		{result.PhaseFirstCommit, "first commit", "until the new leader commits its no-op"},
		{result.PhaseClient, "client", "until the first acknowledged write"}, recovery,
	}

	if k.All {
		phases = append(phases, phase{result.PhaseFirstWrite, "first write", "from the start command to the first write"})
	}
	if k.Heals() {
		phases = append(phases, catchUp)
	}
	return phases
}

func (s *Trials) phaseTable(kind string) *table.Table {
	t := s.Table("Phases of "+kind+". A phase starts where the previous one ends, unless its definition "+
		"says otherwise.", 2,
		"phase", "definition", "trials", "median [95% CI]", "range")
	tooShort := 0
	for _, a := range s.Arms {
		for _, p := range phasesOf(kind) {
			sample := a.Sample(kind, func(t *result.Trial) (float64, bool) {
				ms, ok := t.PhasesMs()[p.name]
				return ms, ok
			})
			if len(sample) > 0 {
				a.Row(t, table.Of(p.title), table.Of(p.meaning), format.Count(len(sample)), format.Observed(sample),
					format.Over(sample, format.Milliseconds))
			}
		}
		for _, trial := range a.Trials[kind] {
			tooShort += len(trial.TooShort())
		}
	}

	if tooShort > 0 {
		t.Caption += fmt.Sprintf(" %s shorter than the uncertainty of the hosts' clocks omitted, so the remaining values "+
			"are biased upwards.", format.Plural(tooShort, "value"))
	}
	return t
}

func (s *Trials) phaseFigure(kind string) page.Block {
	steps := phasesOf(kind)
	if len(steps) <= stackedPhases {
		return nil
	}

	var arms []plot.PhaseArm
	for _, a := range s.Arms {
		arm := plot.PhaseArm{Label: a.Label}
		for _, t := range a.Trials[kind] {
			ms := t.PhasesMs()
			if slices.ContainsFunc(steps[:stackedPhases], func(p phase) bool { _, ok := ms[p.name]; return !ok }) {
				continue
			}
			arm.Trials = append(arm.Trials, plot.PhaseTrial{
				Trial:       t.Trial,
				First:       ms[steps[0].name],
				Elect:       ms[steps[1].name],
				FirstCommit: ms[steps[2].name],
				Client:      ms[steps[3].name],
			})
		}

		if len(arm.Trials) > 0 {
			arms = append(arms, arm)
		}
	}

	o := plot.PhaseOptions{
		Name:  "phases-" + format.Slug(kind),
		Kind:  kind,
		First: steps[0].title,
		Share: "the first phase",
		From:  "the fault",
	}

	if kindOf(kind).All {
		o.From = "the start command"
	}

	return page.Figure{
		Figure: plot.PhaseStack(o, arms),
		Apart:  s.HasManyArms(),
		Caption: "Each bar is the failover of one trial. Its outage begins at the last acknowledgement instead, or is " +
			"a later gap. Trials in which a phase was not observed are omitted.",
	}
}
