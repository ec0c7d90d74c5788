package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	show "github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

func powerFaults() []string { return []string{faultkind.PowerLoss, faultkind.LeaderPowerLoss} }

// powerTable returns the table of writes lost in power losses, with default and with hardened durability settings. It
// returns nil if no result used the default durability settings.
func (l *League) powerTable() *table.Table {
	if !slices.ContainsFunc(l.rows, shipped.has) {
		return nil
	}
	t := show.Table(
		"Acknowledged writes lost in power losses, with default timeouts. A count is the sum over a row's trials, "+
			"which follow each other within seconds, so it is not a loss rate. Shipped settings trade durability for speed "+
			"or availability, and the links lead to each project's explanation. The league does not measure that gain. "+
			"Replication alone can survive the leader's power loss, so that column does not test fsync.",
		2, "server", "durability settings")
	for _, kind := range powerFaults() {
		t.Columns = append(t.Columns, table.Column{Name: "lost " + wordsOf(kind).when})
	}
	add := func(server string, s settings, about table.Cell) {
		row := []table.Cell{table.Of(l.of(server).Title), about}
		for _, kind := range powerFaults() {
			row = append(row, l.lost(server, s, kind))
		}
		t.Add(row...)
	}
	var unchanged []string
	for _, name := range l.servers() {
		p := l.of(name)
		if p.Hardened == "" {
			unchanged = append(unchanged, name)
			continue
		}
		if p.AsShipped != nil {
			stock := p.AsShipped()
			add(name, shipped, table.Cell{Text: "as shipped: " + stock.Promise, Href: stock.Documentation})
		}
		add(name, byDefault, table.Of("hardened: "+p.Hardened))
	}
	for _, name := range unchanged {
		add(name, byDefault, table.Of("as shipped: "+l.of(name).Promise))
	}
	return t
}

// lost returns one cell of the power-loss table.
func (l *League) lost(server string, s settings, kind string) table.Cell {
	r, mark := l.find(server, s, kind)
	if r == nil {
		return table.Of("not measured")
	}
	text := fmt.Sprintf("%s of %s in %s", show.Grouped(r.Lost), show.Grouped(r.Acked), show.Plural(len(r.WaitsMs), "trial"))
	if r.Unsure {
		text += ", not all checked"
	}
	return show.BadIf(r.Lost > 0, text+mark)
}

// shippedText returns one sentence per power-loss fault, listing the servers that lost writes with their default
// durability settings. It returns "" if no result used those settings.
func (l *League) shippedText() string {
	var parts []string
	for _, kind := range powerFaults() {
		var lost, kept []string
		for _, r := range l.under(kind) {
			if title := l.of(r.Server).Title; r.Shipped && r.Lost > 0 {
				lost = append(lost, title)
			} else if r.Shipped && !r.Unsure && len(r.WaitsMs) > 0 {
				kept = append(kept, title)
			}
		}
		var clauses []string
		if len(lost) > 0 {
			clauses = append(clauses, show.Listed(lost)+" lost acknowledged writes")
		}
		if len(kept) > 0 {
			clauses = append(clauses, "no loss was observed with "+show.Listed(kept))
		}
		if len(clauses) > 0 {
			parts = append(parts, "As shipped, "+wordsOf(kind).when+", "+strings.Join(clauses, "; ")+".")
		}
	}
	return strings.Join(parts, " ")
}

// ShippedLosses returns a line for each row that lost acknowledged writes with the server's default durability
// settings. Those settings do not guarantee durability, so [League.Losses] omits these rows.
func (l *League) ShippedLosses() []string { return l.lossLines(shipped.has) }

// lossLines returns one line for each row that satisfies the predicate and lost writes. It skips rows that were
// measured again with a later methodology version.
func (l *League) lossLines(wanted func(*Row) bool) (lines []string) {
	for _, r := range l.all() {
		if latest, mark := l.find(r.Server, r.settings(), r.Fault); latest == r && r.Lost > 0 && wanted(r) {
			lines = append(lines, fmt.Sprintf("%s: lost %d of %d acknowledged writes%s", l.called(r), r.Lost, r.Acked, mark))
		}
	}
	return lines
}
