package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// earlierMark is appended to a number that was measured with an older methodology version.
const earlierMark = " †"

// method returns the methodology version of l.rows.
func (l *League) method() int { return l.rows[0].method() }

// all returns the rows of all methodology versions, newest version first.
func (l *League) all() []*Row {
	if l.earlier == nil {
		return l.rows
	}
	return slices.Concat(l.rows, l.earlier.all())
}

// find returns the matching row with the newest methodology version, or nil. mark is earlierMark if that version is
// older than l.method().
func (l *League) find(server string, s settings, kind string) (row *Row, mark string) {
	for _, r := range l.all() {
		if r.is(server, s, kind) {
			return r, l.mark(r)
		}
	}
	return nil, ""
}

func (l *League) mark(r *Row) string {
	if r.method() != l.method() {
		return earlierMark
	}
	return ""
}

// figures returns one outage chart per methodology version, and the critical-path diagram if there are probe results.
func (l *League) figures() []plot.Figure {
	all := []plot.Figure{l.figure(figureName)}
	for e := l.earlier; e != nil; e = e.earlier {
		all = append(all, e.earlierFigure())
	}
	if len(l.probes) > 0 {
		all = append(all, l.probesFigure().Figure)
	}
	return all
}

func (l *League) earlierFigure() plot.Figure {
	return l.figure(fmt.Sprintf("%s-method-%d", figureName, l.method()))
}

// methodText describes how the rows were measured, if that differs from the current methodology.
func (l *League) methodText() string {
	if l.method() != 1 {
		return ""
	}
	return "Method 1 drew the instant of each fault over 1 s, whatever the server's renewal period. It ran a member of " +
		"Patroni's etcd on each database node, and reached etcd, NATS, Redis Sentinel and raftmark through Go client " +
		"libraries in its own process."
}

// provenance returns the notes at the top of the page that state where and how the rows were measured.
func (l *League) provenance() (items []string) {
	text := "Measured on " + strings.Join(l.machines(), " Also on ")
	if l.machineKinds() > 1 {
		text += " Differences between rows from different hosts may be due to the hosts."
	}
	items = append(items, strings.TrimSpace(text+" "+l.methodText()))
	for e := l.earlier; e != nil; e = e.earlier {
		items = append(items, fmt.Sprintf("%s marks rows of the earlier method %d, measured on %s. No ranking or ratio "+
			"mixes methods. Do not compare a marked number with an unmarked one: hosts and server versions can differ.",
			strings.TrimSpace(earlierMark), e.method(), e.rows[0].Machine))
	}
	return items
}

func (l *League) earlierTitle() string { return fmt.Sprintf("Earlier rows (method %d)", l.method()) }

// earlierText returns the introduction to the results of an older methodology version.
func (l *League) earlierText() string {
	return strings.TrimSpace("Compare these rows only with each other. They were measured on " +
		strings.Join(l.machines(), " Also on ") + " " + l.methodText())
}

// earlierSection returns the section for the results of an older methodology version.
func (l *League) earlierSection() page.Section {
	s := page.Section{ID: fmt.Sprintf("method-%d", l.method()), Title: l.earlierTitle(), Blocks: []page.Block{
		page.Paragraph(l.earlierText()),
		page.Figure{Figure: l.earlierFigure(), Apart: true},
		page.Table{Table: l.rowsTable(l.rows)},
	}}
	if flagged := slices.Concat(l.void(), l.warnings()); len(flagged) > 0 {
		s.Blocks = append(s.Blocks, page.Paragraph("Invalid rows and validity warnings:"), page.List{Items: flagged})
	}
	return s
}
