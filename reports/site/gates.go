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
	add := func(e *entry, part, prefix string) {
		labels := label.Of(format.DistinctOf(e.Result.Arms, func(a armFacts) string { return a.Name }))
		joined.Add(part, e.Result.Status, e.Result.Gate, func(arm string) string { return prefix + labels.Of(arm) })
	}

	if !m.isOverview {
		add(m.entry, "", "")
	}
	for _, name := range overview.Parts() {
		if e := s.part(m.entry, name); e != nil {
			add(e, name, name+": ")
		} else if m.Parts[name] != "" {
			joined.AddMissing(name)
		}
	}
	return joined.Gate()
}

// job identifies the measurements that replace each other at the top of the index. If it merged two scenarios or
// systems, a pass of one would hide a failure of the other.
type job struct{ name, arms string }

func (m measurement) job() job {
	j := job{name: m.scenario()}
	if m.origin == nil {
		return j
	}

	if stored := m.origin.Result.Scenario; !m.isOverview && stored != "" && stored != j.name {
		j.name += " (" + stored + ")"
	}
	j.arms = strings.Join(format.DistinctOf(m.origin.Result.Arms, func(a armFacts) string { return a.Name }), " ")
	return j
}

// recentByScenario returns the newest measurements of each scenario that is still in use, and that had thresholds in
// one of them. All lists begin with the newest.
func (s *pages) recentByScenario(all []measurement) (groups [][]measurement) {
	for _, m := range all {
		i := slices.IndexFunc(groups, func(group []measurement) bool { return group[0].job() == m.job() })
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
	newest := format.GateTable(nil, nil)
	newest.Caption = "Thresholds of the newest result of each scenario."
	newest.Columns = slices.Insert(newest.Columns, 0, table.Column{Name: "result", Text: true})

	var checks []result.Check
	var earlier page.Links
	var unmet, others []string
	for _, group := range s.recentByScenario(all) {
		m := group[0]
		g := s.gateOf(m)
		sentence := "The newest result of " + m.job().name + ", from " + m.date() + ", " + outcomeText(g)
		if !m.isOverview && m.Result.Status != result.StatusOK {
			sentence += " It is " + string(m.Result.Status) + "."
		}
		if missed := s.unmet(group[1:]); len(missed) > 0 {
			earlier = append(earlier, missed...)
			sentence += fmt.Sprintf(" Earlier, %d of %s did not pass.", len(missed),
				format.Plural(len(group)-1, "result"))
		}

		if g != nil {
			checks = append(checks, g.Checks...)
			addChecks(newest, m, g.Checks)
		}
		if g != nil && g.Outcome != result.GatePassed {
			unmet = append(unmet, sentence)
		} else {
			others = append(others, sentence)
		}
	}

	d.Lead = strings.Join(append(unmet, others...), " ")
	if len(checks) > 0 {
		d.Gate = &page.Gate{Outcome: gate.Of(checks).Outcome, Counts: format.CheckCounts(checks), Checks: newest}
	}
	if len(earlier) > 0 {
		d.Next = append(d.Next, page.Paragraph("Earlier results that did not meet their thresholds:"), earlier)
	}
}

// unmet returns a link to each measurement that did not meet its thresholds. Unlike a table, links fit any screen.
func (s *pages) unmet(all []measurement) (links page.Links) {
	for _, m := range all {
		if g := s.gateOf(m); g != nil && g.Outcome != result.GatePassed {
			links = append(links, page.Link{Href: m.page(), Text: m.kicker(), Note: unmetText(g)})
		}
	}
	return links
}

// unmetText describes the main checks that did not pass.
func unmetText(g *result.Gate) string {
	unmet := slices.DeleteFunc(slices.Clone(g.Checks), func(c result.Check) bool { return c.Outcome == result.GatePassed })
	var sentences []string
	for _, c := range format.MainChecks(unmet) {
		facts := format.Distinct(c.Arm, c.At, format.CheckValue(c).Text, format.CheckDetail(c))
		sentences = append(sentences, fmt.Sprintf("Threshold %s %s: %s.", c.Threshold, c.Outcome, strings.Join(facts, ", ")))
	}
	if more := len(unmet) - len(sentences); more > 0 {
		sentences = append(sentences, format.Plural(more, "more check")+" did not pass.")
	}
	return strings.Join(sentences, " ")
}

func outcomeText(g *result.Gate) string {
	switch {
	case g == nil:
		return "has no thresholds."
	case g.Outcome == result.GatePassed:
		return "met its thresholds."
	case g.Outcome == result.GateFailed:
		return "FAILED its thresholds."
	default:
		return "is INCONCLUSIVE about its thresholds."
	}
}

// addChecks adds the main checks of a measurement to the table of the newest results.
func addChecks(t *table.Table, m measurement, checks []result.Check) {
	shown := format.MainChecks(checks)
	name := table.Cell{Text: m.job().name, Href: m.page()}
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
func addGate(c *page.Card, g *result.Gate) {
	if g == nil {
		return
	}
	if g.Outcome == result.GatePassed {
		c.Kicker += " · thresholds passed"
		return
	}

	c.Kicker += " · THRESHOLDS " + strings.ToUpper(string(g.Outcome))
	c.Caveats.Texts = slices.Insert(c.Caveats.Texts, 0, unmetText(g))
}

// thresholds returns the cell for the outcome of a result's thresholds.
func (e *entry) thresholds() table.Cell {
	if e.Result.Gate == nil {
		return table.Cell{Text: "none", Tone: table.Missing, Blank: true}
	}
	return format.GateCell(e.Result.Gate.Outcome)
}
