package faults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/stages"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// RestartFinding says how soon a write was acknowledged after all nodes had lost their power.
func (s *Trials) RestartFinding() string {
	if !slices.Contains(s.Kinds, result.KindPowerLoss) {
		return ""
	}
	const begin = "All nodes were killed at one instant; from the order to start them again to the first acknowledged " +
		"write it took "
	var writes []float64
	all := s.ToldOf(func(a *study.Arm) *float64 {
		own := phaseSample(a, result.KindPowerLoss, result.PhaseFirstWrite)
		writes = append(writes, own...)
		if p50, ok := own.Quantile(.5); ok {
			return &p50
		}
		return nil
	}, show.Milliseconds)
	switch {
	case len(writes) == 0:
		return ""
	case len(all) == 0:
		return begin + show.MsRange(stat.Sorted(writes)).Text + "; trials are too few for a median."
	default:
		return begin + s.Tell(all) + " at the median."
	}
}

func (s *Trials) outageHeadline() *table.Table {
	t := &table.Table{
		Caption: "Outages: the longest time without an acknowledgement, over trials.",
		Columns: s.Columns("fault", "trials", "outage p50", "95 % interval", "p95", "min", "max", "leaderless p50", "not ok"),
	}
	t.Columns[1].Text = true
	for _, kind := range s.Kinds {
		if result.Survived(kind) { // that is no outage
			continue
		}
		for _, a := range s.Arms {
			outages := a.Outages(kind)
			low, ok := outages.Min()
			if !ok {
				continue
			}
			high, _ := outages.Max()
			t.Add(table.Of(a.Label), table.Of(kind), show.Count(len(outages)), show.MsQuantile(outages, .5),
				show.MsInterval(outages, .5), show.MsQuantile(outages, .95), show.Ms(low), show.Ms(high),
				s.leaderlessCell(a, kind), show.Count(notOK(a.Trials[kind])))
		}
	}
	return t
}

// notOK counts the operations of trials that did not end in an acknowledgement.
func notOK(trials []result.Trial) int64 {
	n := int64(0)
	for _, t := range trials {
		n += t.Failed + t.Unknown + t.Shed
	}
	return n
}

// faultTable puts the definitions of an outage side by side (rule R13).
func (s *Trials) faultTable(kind string) *table.Table {
	t := &table.Table{
		Caption: fmt.Sprintf("Several definitions of the outage after %s.", kind),
		Columns: s.Columns("trials", "outage p50", "95 % interval", "p95", "min – max", "leaderless p50", "debt p50 (op·s)",
			"failed", "unknown", "shed"),
	}
	for _, a := range s.Arms {
		trials := a.Trials[kind]
		if len(trials) == 0 {
			continue
		}
		var failed, unknown, shed int64
		for _, trial := range trials {
			failed, unknown, shed = failed+trial.Failed, unknown+trial.Unknown, shed+trial.Shed
		}
		debt := show.TooFew(len(trials), .5)
		debts := a.Sample(kind, func(t *result.Trial) (float64, bool) { return t.LatencyDebtOpS, true })
		if v, ok := debts.Quantile(.5); ok {
			debt = table.Of(table.Significant(v))
		}
		outages := a.Outages(kind)
		t.Add(table.Of(a.Label), show.Count(len(trials)), show.MsQuantile(outages, .5), show.MsInterval(outages, .5),
			show.MsQuantile(outages, .95), show.MsRange(outages), s.leaderlessCell(a, kind), debt,
			show.Count(failed), show.Count(unknown), show.Count(shed))
	}
	return t
}

func phaseOrder(kind string) string {
	const follow = "Each begins where the one above ends"
	switch k := kindOf(kind); {
	case result.Survived(kind) || k.Mixed:
		return "Each begins at " + k.Until + "."
	case k.All:
		return follow + "; first write and catch up begin at the restart."
	case !k.Heals():
		return follow + "."
	case k.Lasts():
		return follow + "; catch up begins at the healing."
	default:
		return follow + "; catch up begins at the restart."
	}
}

func (s *Trials) phaseTable(kind string) *table.Table {
	t := &table.Table{
		Caption: fmt.Sprintf("Phases of a trial of %s. %s", kind, phaseOrder(kind)),
		Columns: s.Columns("phase", "n", "median", "95 % interval", "min – max"),
	}
	t.Columns[1].Text = true
	for _, a := range s.Arms {
		for _, p := range phasesOf(kind) {
			var values []float64
			for _, trial := range a.Trials[kind] {
				if v, ok := p.of(trial); ok {
					values = append(values, v)
				}
			}
			if sample := stat.Sorted(values); len(sample) > 0 {
				t.Add(table.Of(a.Label), table.Of(p.title), show.Count(len(sample)), show.MsQuantile(sample, .5),
					show.MsInterval(sample, .5), show.MsRange(sample))
			}
		}
	}
	return t
}

// kindsTable has a row for each kind of fault, which leads to its section, and the median outage of each arm.
func (s *Trials) kindsTable() *table.Table {
	t := &table.Table{
		Caption: "Outages by fault: the longest time without an acknowledgement, the median over trials. Each fault leads " +
			"to its section, which has the intervals and the extremes.",
		Columns: table.Columns("fault", "trials"),
	}
	several := len(s.Arms) > 1
	for _, a := range s.Arms {
		name := "outage p50"
		if several {
			name = a.Label
		}
		t.Columns = append(t.Columns, table.Column{Name: name})
	}
	t.Columns = append(t.Columns, table.Column{Name: "longest of all"}, table.Column{Name: "not ok"})
	if several {
		t.Caption += " ~: no significant difference was detected."
		t.Columns = append(t.Columns, table.Column{Name: "difference", Text: true})
	}
	for _, kind := range s.Kinds {
		if len(s.noFailoverFindings(kind)) > 0 { // it has no longest outage: see noFailoverTable
			continue
		}
		cells := []table.Cell{{Text: kind, Href: "#" + kind}, {}}
		trials, longest, failed := 0, 0.0, int64(0)
		for _, a := range s.Arms {
			outages := a.Outages(kind)
			cell := show.MsQuantile(outages, .5)
			if len(outages) == 0 {
				cell = show.Missing()
			}
			cells = append(cells, cell)
			most, _ := outages.Max()
			trials, longest, failed = trials+len(outages), max(longest, most), failed+notOK(a.Trials[kind])
		}
		cells[1] = show.Count(trials)
		cells = append(cells, show.Ms(longest), show.Count(failed))
		if several {
			cells = append(cells, s.contestCell(kind))
		}
		t.Add(cells...)
	}
	return t
}

// contestCell says what the arms differ in after a fault.
func (s *Trials) contestCell(kind string) table.Cell {
	if result.Survived(kind) {
		return table.Of("the leader stays")
	}
	contests := s.contests(kind)
	if len(contests) == 0 {
		return show.Missing()
	}
	var parts []string
	for _, c := range contests {
		switch {
		case !c.resolved:
		case c.longer:
			parts = append(parts, c.arm.Label+" longer")
		default:
			parts = append(parts, c.arm.Label+" shorter")
		}
	}
	if len(parts) == 0 {
		return table.Of("~")
	}
	return table.Of(strings.Join(parts, ", "))
}

// summaryOf returns what the summary says of a kind of fault; its zero value when there is nothing.
func summaryOf(a *study.Arm, kind string) result.FaultSummary {
	for _, f := range a.Faults {
		if f.Kind == kind {
			return f
		}
	}
	return result.FaultSummary{}
}

// underTable sets what was due while a disk was broken, or links cut, beside the steady phase.
func (s *Trials) underTable(kinds ...string) *table.Table {
	t := &table.Table{
		Caption: "While " + meanwhile(kinds...) + ": operations that were due from the fault to its healing, all trials " +
			"together, beside the steady phase. Response time from the intended start.",
		Columns: s.Columns("phase", "offered", "achieved", "p50", "p99", "p99.9", "max", "not ok"),
	}
	t.Columns[1].Text = true
	add := func(a *study.Arm, phase string, of *result.Steady) {
		if of != nil {
			cells := append([]table.Cell{table.Of(a.Label), table.Of(phase)}, steady.Cells(of)...)
			t.Add(append(cells, show.Count(of.Failed+of.Unknown+of.Shed))...)
		}
	}
	for _, a := range s.Arms {
		first := true
		for _, kind := range kinds {
			under := summaryOf(a, kind).Under
			if under != nil && first {
				add(a, "steady", a.Steady)
				first = false
			}
			add(a, kind, under)
		}
	}
	return t
}

// underStages shows where the time of a proposal goes while the leader's disk is broken.
func (s *Trials) underStages(kind string) []page.Block {
	of := func(a *study.Arm) map[string]result.Quantiles { return summaryOf(a, kind).UnderStagesUs }
	t := stages.TableOf(s.Study, "Time from the proposal to each stage while the leader's disk was broken, at that "+
		"leader, as long as it led, of sampled proposals.", of)
	if t.Empty() {
		return nil
	}
	blocks := []page.Block{page.Table{Table: t}}
	for _, a := range s.Arms {
		stages := of(a)
		committed, durable := stages["committed"].P50, stages["durable"].P50
		if committed == nil || durable == nil || *committed > *durable/2 {
			return blocks
		}
	}
	return append(blocks, page.Paragraph("Committed long before durable: the entries were committed on the followers' "+
		"disks (thesis §10.2.1). Applied after durable: a node applies, and a leader answers, what its own log has, so the "+
		"clients wait for the broken disk all the same."))
}

// restartTable is how soon a cluster serves again after all of its nodes were killed.
func (s *Trials) restartTable() *table.Table {
	t := &table.Table{
		Caption: "After a power loss: from the order to start the nodes to the first acknowledged write.",
		Columns: s.Columns("power losses", "first write p50", "95 % interval", "min", "max", "not ok", "lost writes"),
	}
	for _, a := range s.Arms {
		writes := phaseSample(a, result.KindPowerLoss, result.PhaseFirstWrite)
		low, ok := writes.Min()
		if !ok {
			continue
		}
		high, _ := writes.Max()
		t.Add(table.Of(a.Label), show.Count(len(a.Trials[result.KindPowerLoss])), show.MsQuantile(writes, .5),
			show.MsInterval(writes, .5), show.Ms(low), show.Ms(high), show.Count(notOK(a.Trials[result.KindPowerLoss])),
			show.Lost(a.Safety))
	}
	return t
}

// phaseSample returns how long a phase took in the trials of a kind in which it was observed.
func phaseSample(a *study.Arm, kind, name string) stat.Sample {
	return a.Sample(kind, func(t *result.Trial) (float64, bool) {
		ms, ok := t.PhasesMs()[name]
		return ms, ok
	})
}

// leaderlessCell is the median time without a leader, where anybody tells it.
func (s *Trials) leaderlessCell(a *study.Arm, kind string) table.Cell {
	if s.OfService() {
		return show.Missing()
	}
	return show.MsQuantile(leaderless(a, kind), .5)
}

// leaderless returns the times without a leader, of the trials in which the end of it was observed.
func leaderless(a *study.Arm, kind string) stat.Sample {
	return a.Sample(kind, func(t *result.Trial) (float64, bool) {
		return t.LeaderlessMs, t.LeaderlessMs >= 0 && t.CommitUs >= 0
	})
}
