package network

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/reports/table"
)

// Finding is what the study says, for use on another page: a title, the ratios that it rests on, and the p99 latency of
// each network by stack.
func (s *Study) Finding() (title, advice string, slowest *table.Table) {
	return s.Title(), s.finding.details, s.byStack(s.stackNames(), (*cell).slowest)
}

// Ratios compares the tail latency of each stack with that of the reference TCP, by network.
func (s *Study) Ratios() *table.Table {
	reference := s.plainTCP()
	names := slices.DeleteFunc(s.stackNames(), func(name string) bool { return name == reference })
	t := s.byStack(names, func(c *cell, st *stack) string {
		if c.stamp != "" {
			return "invalid"
		}
		f := s.compare(st.name, c.payload)
		k, ok := f.in(c)
		if !ok {
			return "no ratio"
		}
		text := ratioText(k.corrected)
		if f.quantile != "p99" {
			text = f.quantile + ": " + text
		}
		if k.faster() {
			text = "faster, " + text
		} else if k.slower() {
			text = "slower, " + text
		}
		return text
	})
	t.Caption = "p99 latency divided by that of " + words(reference) + ", with 95 % confidence intervals corrected for " +
		"the networks of each stack and payload. A ratio without a verdict is inconclusive."
	return t
}

func (s *Study) stackNames() (names []string) {
	for _, c := range s.cells {
		for _, st := range c.stacks {
			if !slices.Contains(names, st.name) {
				names = append(names, st.name)
			}
		}
	}
	return names
}

// byStack is a table with a row per network and a column per stack.
func (s *Study) byStack(names []string, text func(*cell, *stack) string) *table.Table {
	t := &table.Table{Columns: []table.Column{{Name: "network", Text: true}}}
	for _, name := range names {
		t.Columns = append(t.Columns, table.Column{Name: words(name)})
	}
	for _, c := range s.cells {
		row := []table.Cell{table.Of(s.called(c))}
		for _, name := range names {
			if st := c.stack(name); st != nil {
				row = append(row, table.Of(text(c, st)))
			} else {
				row = append(row, table.Of(""))
			}
		}
		t.Add(row...)
	}
	return t
}

// slowest is the p99 of a stack. For an invalid network it is the number of overloaded runs.
func (c *cell) slowest(st *stack) string {
	switch {
	case c.stamp != "":
		return fmt.Sprintf("invalid; %d of %d overloaded", st.behind, len(st.SteadyRuns))
	case !st.carries():
		return "overloaded"
	case st.tail == 0:
		return ""
	}
	return table.Duration(st.tail)
}
