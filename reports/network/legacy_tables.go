package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// byStack returns a table with one row per network and one column per stack. It omits the stack whose name is given in
// the except parameter.
func (s *Study) byStack(except string, text func(*cell, *stack) string) *table.Table {
	t := format.Table("", 1, "network")
	names := []string{}
	for _, c := range s.cells {
		for _, st := range c.stacks {
			if st.name != except && !slices.Contains(names, st.name) {
				names, t.Columns = append(names, st.name), append(t.Columns, table.Column{Name: words(st.name), Text: true})
			}
		}
	}

	for _, c := range s.cells {
		row := make([]table.Cell, 1+len(names))
		row[0].Text = s.called(c)
		for i, name := range names {
			if st := c.stack(name); st != nil {
				row[1+i].Text = text(c, st)
			}
		}
		t.Add(row...)
	}

	return t
}

// table lists all networks and stacks.
func (s *Study) table() *table.Table {
	const latency = "Response times of writes; the p99 is the median of the runs. " +
		"Elections without a fault are spurious."
	t := format.Table(latency+" Outages are medians, or the range of fewer than six trials.",
		2, "network", "stack", "p50", "p99", "p99 by run", "throughput", "outage, leader killed",
		"outage, host lost", "spurious elections", "valid")
	t.Columns[9].Text = true

	for _, c := range s.cells {
		for _, st := range c.stacks {
			row := []table.Cell{
				{Text: s.called(c), Href: cellsDir + "/" + c.name + "/" + result.SummaryFile}, table.Of(words(st.name)),
			}
			row = append(row, st.steadyCells()...)
			row = append(row, st.outageCell(faultkind.LeaderKill), st.outageCell(faultkind.HostLoss), st.spuriousCell())
			t.Add(append(row, format.BadIf(c.stamp != "", cmp.Or(strings.ToLower(c.stamp), "yes")))...)
		}
	}

	if s.paired() { // no faults, so no outages
		t.Caption, t.Columns = latency, slices.Delete(t.Columns, 6, 8)
		for i := range t.Rows {
			t.Rows[i] = slices.Delete(t.Rows[i], 6, 8)
		}
	}
	return t
}

func (s *stack) steadyCells() []table.Cell {
	if s.Steady == nil {
		return []table.Cell{format.Missing(), format.Missing(), format.Missing(), format.Missing()}
	}

	runs := format.Missing()
	if n := len(s.p99s); n > 0 && !s.short() {
		runs = table.Of(format.Span(format.Duration(s.p99s[0]), " to ", format.Duration(s.p99s[n-1])))
	}

	rate := format.RateCell(analysis.Carried(s.Steady))
	if _, ok := analysis.Committed(s.Steady); ok {
		rate.Text += " committed"
	}
	if !s.sustainsRate() {
		rate.Text = rate.Text + " of " + format.Rate(s.Steady.OfferedPerS) + ": overloaded"
		rate.Tone = table.Bad
	}

	q := s.Steady.ResponseUs
	if q.P99 != nil {
		q.P99 = &s.tail
	}
	return []table.Cell{format.P50(q), format.P99(q), runs, rate}
}

// outageCell returns the median outage for a fault kind, or the range if there are too few trials for a median. It
// returns a placeholder for an overloaded stack.
func (s *stack) outageCell(kind string) table.Cell {
	for _, f := range s.Faults {
		switch q := f.OutageMs; {
		case f.Kind != kind || q.Min == nil || q.Max == nil || !s.sustainsRate():
		case q.P50 != nil:
			return format.Ms(*q.P50)
		default:
			return table.Of(format.Span(format.Milliseconds(*q.Min), " to ", format.Milliseconds(*q.Max)))
		}
	}
	return format.Missing()
}

// spuriousCell returns the number of spurious elections, and the fault-free time in which they were counted.
func (s *stack) spuriousCell() table.Cell {
	seconds := 0.0
	elections := 0
	for _, n := range s.Network {
		seconds += n.CalmS
		elections += n.CalmElections
	}
	if seconds == 0 {
		return format.Missing()
	}
	return table.Ofn("%d in %.0f s", elections, seconds)
}

// ratiosToTCP compares the tail latency of each stack with that of the reference TCP stack, by network.
func (s *Study) ratiosToTCP() *table.Table {
	t := s.byStack(s.plainTCP(), func(c *cell, st *stack) string {
		f := s.compare(st.name, c.payload)
		if k := f.in[c]; k.Ratio > 0 && (st.overloaded || c.stack(s.plainTCP()).overloaded) {
			return string(k.Outcome) + "; no ratio under overload"
		} else if k.Ratio > 0 {
			text := fmt.Sprintf("%s: %.2f %s %s", f.quantile, k.Ratio, k.Bounds(), f.Describe(k, "run"))
			if s.paired() {
				text += k.Wider(c.Summary.Sequential.Precision)
			}
			return strings.TrimPrefix(strings.TrimPrefix(text, "p99: "), tailMean+": ")
		} else if c.stamp != "" {
			return "invalid"
		}
		return "no ratio"
	})

	t.Caption = "p99 latency divided by that of " + words(s.plainTCP()) + ", with uncorrected 95% intervals."
	if s.paired() {
		t.Caption = "Mean latency of the slowest 1% divided by that of " + words(s.plainTCP()) + ", with 95% intervals."
	}
	t.Caption += " An unconfirmed difference may be chance, given the other comparisons."
	return t
}
