package site

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

const (
	// recentMax is the number of the newest measurements of a scenario whose thresholds the index reports.
	recentMax = 7
	// retiredAfter is the time without a result after which the index no longer leads with a scenario.
	retiredAfter = 31 * 24 * time.Hour
)

// isCurrent reports whether a scenario that was last measured at that time is still in use.
func (s *pages) isCurrent(measured time.Time) bool {
	return s.entries[0].started().Sub(measured) < retiredAfter
}

// gateOf returns the outcome of the thresholds of a measurement, or nil if it has none. Its arms have their labels.
func (s *pages) gateOf(m measurement) *result.Gate {
	var joined gate.Parts
	add := func(e *entry, prefix string) {
		labels := label.Of(format.DistinctOf(e.Result.Arms, func(a armFacts) string { return a.Name }))
		joined.Add(e.Result.Gate, func(arm string) string { return prefix + labels.Of(arm) })
	}

	if !m.isOverview {
		add(m.entry, "")
	}
	for _, name := range overview.Parts() {
		if e := s.part(m.entry, name); e != nil {
			add(e, name+": ")
		} else if m.Parts[name] != "" {
			joined.AddMissing(name)
		}
	}
	return joined.Gate()
}

// recentByScenario returns the newest measurements of each scenario that is still in use, and that had thresholds in
// one of them. All lists begin with the newest.
func (s *pages) recentByScenario(all []measurement) (groups [][]measurement) {
	for _, m := range all {
		i := slices.IndexFunc(groups, func(group []measurement) bool { return group[0].scenario() == m.scenario() })
		if i < 0 && s.isCurrent(m.started()) {
			groups = append(groups, []measurement{m})
		} else if i >= 0 && len(groups[i]) < recentMax {
			groups[i] = append(groups[i], m)
		}
	}

	return slices.DeleteFunc(groups, func(group []measurement) bool {
		return !slices.ContainsFunc(group, func(m measurement) bool { return s.gateOf(m) != nil })
	})
}

// leadWithGates puts the thresholds of each scenario's newest measurement at the top of the index, and then those that
// recent measurements did not meet.
func (s *pages) leadWithGates(d *page.Document, all []measurement) {
	newest := checkTable("Thresholds of the newest result of each scenario.")
	earlier := checkTable("Thresholds that the recent results before it did not meet.")
	outcome := result.GatePassed
	var checks []result.Check
	var unmet, others []string
	for _, group := range s.recentByScenario(all) {
		gate := s.gateOf(group[0])
		sentence := "The newest result of " + group[0].scenario() + ", from " + group[0].date() + ", " + outcomeText(gate)
		if n := s.addUnmet(earlier, group[1:]); n > 0 {
			sentence += fmt.Sprintf(" %d of the %d before it did not pass.", n, len(group)-1)
		}

		if gate != nil {
			outcome, checks = outcome.Worst(gate.Outcome), append(checks, gate.Checks...)
			addChecks(newest, group[0], gate.Checks)
		}
		if gate != nil && gate.Outcome != result.GatePassed {
			unmet = append(unmet, sentence)
		} else {
			others = append(others, sentence)
		}
	}

	d.Lead = strings.Join(append(unmet, others...), " ")
	if !newest.Empty() {
		d.Gate = &page.Gate{Outcome: outcome, Counts: format.CheckCounts(checks), Checks: newest}
	}
	if !earlier.Empty() {
		d.Next = append(d.Next, page.Table{Table: earlier})
	}
}

// addUnmet adds the checks that did not pass to a checkTable, and returns how many measurements did not pass.
func (s *pages) addUnmet(t *table.Table, all []measurement) (n int) {
	passed := func(c result.Check) bool { return c.Outcome == result.GatePassed }
	for _, m := range all {
		if gate := s.gateOf(m); gate != nil && gate.Outcome != result.GatePassed {
			addChecks(t, m, slices.DeleteFunc(gate.Checks, passed))
			n++
		}
	}
	return n
}

func outcomeText(gate *result.Gate) string {
	switch {
	case gate == nil:
		return "has no thresholds."
	case gate.Outcome == result.GatePassed:
		return "met its thresholds."
	case gate.Outcome == result.GateFailed:
		return "FAILED its thresholds."
	default:
		return "is INCONCLUSIVE about its thresholds."
	}
}

// checkTable returns an empty table for the checks of several measurements.
func checkTable(caption string) *table.Table {
	t := format.GateTable(nil, nil)
	t.Caption = caption
	t.Columns = slices.Insert(t.Columns, 0, table.Column{Name: "result", Text: true})
	return t
}

// addChecks adds the main checks of a measurement to a checkTable.
func addChecks(t *table.Table, m measurement, checks []result.Check) {
	shown := format.MainChecks(checks)
	name := table.Cell{Text: m.kicker(), Href: m.page()}
	for _, row := range format.GateTable(shown, func(arm string) string { return arm }).Rows {
		t.Add(slices.Insert(row, 0, name)...)
	}
	if len(shown) < len(checks) {
		more := table.Cell{Text: format.Plural(len(checks)-len(shown), "more check"), Href: m.page()}
		none := table.Cell{Blank: true}
		t.Add(name, more, none, none, none, none)
	}
}

// addGate states the outcome of the thresholds on a card, whose title says nothing about them.
func addGate(c *page.Card, gate *result.Gate) {
	if gate == nil {
		return
	}
	if gate.Outcome == result.GatePassed {
		c.Kicker += " · thresholds passed"
		return
	}

	c.Kicker += " · THRESHOLDS " + strings.ToUpper(string(gate.Outcome))
	if len(gate.Checks) == 0 {
		return
	}
	worst := format.WorstFirst(gate.Checks)[0]
	facts := format.Distinct(worst.Arm, worst.At, format.CheckValue(worst).Text, format.CheckDetail(worst))
	text := fmt.Sprintf("Threshold %s %s: %s.", worst.Threshold, worst.Outcome, strings.Join(facts, ", "))
	c.Caveats.Texts = slices.Insert(c.Caveats.Texts, 0, text)
}

// thresholds returns the cell for the outcome of a result's thresholds.
func (e *entry) thresholds() table.Cell {
	if e.Result.Gate == nil {
		return table.Cell{Text: "none", Tone: table.Missing, Blank: true}
	}
	return format.GateCell(e.Result.Gate.Outcome)
}
